#!/bin/sh
# Writes root.img and vmlinuz, a small Debian with systemd, into the directory $1. It needs root on amd64.
# DEBIAN_MIRROR names the archive, if the usual one will not do.
set -eu
out=$1
root=$out/root
rm -rf "$root"
mkdir -p "$root"
debootstrap --variant=minbase --include=systemd-sysv,dbus,sudo,curl,openssl bookworm "$root" \
	"${DEBIAN_MIRROR:-http://deb.debian.org/debian}"

# This kernel has NVMe and ext4 built in, so the guest needs no modules, initramfs or udev.
chroot "$root" sh -ec '
	cd /tmp
	apt-get update
	apt-get download $(apt-cache depends linux-image-cloud-amd64 | sed -n "s/^ *Depends: //p")
	dpkg-deb --extract linux-image-*.deb kernel'
mv "$root"/tmp/kernel/boot/vmlinuz-* "$out/vmlinuz"
# The guest has no network, and apt would read these lists at each call.
rm -rf "$root"/tmp/* "$root"/var/lib/apt/lists/* "$root"/var/cache/apt/archives/*.deb
echo guest > "$root/etc/hostname"
echo 127.0.0.1 localhost guest > "$root/etc/hosts"

# The test sends each script as one line of base64 to the second serial port, and gets its status and output back.
cat > "$root/usr/local/bin/serial-shell" <<'END'
#!/bin/bash
exec <>/dev/ttyS1 >&0
stty raw -echo
echo ready
while read -r script; do
	bash -eu -o pipefail -c "$(base64 -d <<<"$script")" </dev/null >/run/output 2>&1
	echo "$? $(base64 -w 0 /run/output)"
done
END
chmod 755 "$root/usr/local/bin/serial-shell"
cat > "$root/etc/systemd/system/serial-shell.service" <<'END'
[Service]
ExecStart=/usr/local/bin/serial-shell
User=root
WorkingDirectory=/root
[Install]
WantedBy=multi-user.target
END
chroot "$root" systemctl enable serial-shell.service
chroot "$root" systemctl mask getty.target apt-daily.timer apt-daily-upgrade.timer

# A node wants several GiB of free space. The file is sparse.
rm -f "$out/root.new"
mke2fs -q -t ext4 -d "$root" "$out/root.new" 16G
rm -rf "$root"
mv "$out/root.new" "$out/root.img"
