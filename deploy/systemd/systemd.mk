# The image is named after its recipe, so a change of that builds a new one.
GUEST = $(CACHE)/systemd/$(firstword $(shell cksum deploy/systemd/image.sh))
# The upgrade begins with the deb of the latest release.
OLDER_RELEASE := $(SDK_RELEASE)
OLDER_DIST = $(CACHE)/systemd/$(OLDER_RELEASE)

.PHONY: test-systemd systemd-programs

test-systemd: export PATH := $(PATH):/usr/sbin
test-systemd: $(GUEST)/root.img $(OLDER_DIST)/SHA256SUMS systemd-programs ## install, upgrade, crash, back up, restore and reboot the deb in Debian under QEMU; needs root
	rm -rf build/systemd
	go run -C deploy ./cmd/dist -platforms linux/amd64 -out ../build/systemd
	TIDEMARK_GUEST=$(abspath $(GUEST)) TIDEMARK_DEB=$$(echo $(CURDIR)/build/systemd/*.deb) \
		TIDEMARK_OLDER_DEB=$$(echo $(abspath $(OLDER_DIST))/*.deb) go test -C deploy -count=1 -v -timeout 3h ./systemd

systemd-programs:
	@for program in debootstrap qemu-system-x86_64 debugfs; do command -v $$program >/dev/null || missing=yes; done; \
	if [ -n "$$missing" ]; then \
		apt-get update && apt-get install --yes --no-install-recommends debootstrap qemu-system-x86 e2fsprogs; \
	fi

$(GUEST)/root.img: | systemd-programs
	deploy/systemd/image.sh $(abspath $(@D))

$(OLDER_DIST)/SHA256SUMS:
	rm -rf $(@D) $(@D).source
	git clone --quiet --no-checkout . $(@D).source
	git -C $(@D).source checkout --quiet --detach $(OLDER_RELEASE)
	go run -C $(@D).source/deploy ./cmd/dist -platforms linux/amd64 -out $(abspath $(@D))
	rm -rf $(@D).source
