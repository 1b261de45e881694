# The targets of the C library for sdk/sdk.mk.

ifeq ($(shell uname),Darwin)
SHARED_LIBRARY := libtidemark.dylib
LIBRARY_LDFLAGS := -s -w
else
SHARED_LIBRARY := libtidemark.so
# Unpacked relocations are a tenth of the file. Functions are aligned as on arm64, which needs less padding.
LIBRARY_LDFLAGS := -s -w -funcalign=16 -extldflags=-Wl,-z,pack-relative-relocs
endif
MAX_LIBRARY_BYTES := 8000000

# build-library builds the file $(1), with the further tags $(2).
build-library = CGO_ENABLED=1 go build -buildmode=c-shared -tags 'tidemark_nogrpc netgo $(2)' \
	-ldflags='$(LIBRARY_LDFLAGS)' -o $(1) ./sdk/c

.PHONY: c-library test-c

##@ Native apps

# The header that Go writes has no comments.
c-library: ## build the device layer as a C library for this machine, into build/sdk/c; needs a C compiler
	$(call build-library,$(SDK_BUILD)/c/$(SHARED_LIBRARY))
	rm -f $(SDK_BUILD)/c/libtidemark.h
	cp sdk/c/tidemark.h $(SDK_BUILD)/c

# Apps include the header with their own compilers and standards.
HEADER_CHECK := -pedantic -Wall -Wextra -Werror -fsyntax-only sdk/c/tidemark.h
test-c: c-library ## check the size and the header of the C library, and call it from C; needs compilers for C23 and C++
	@bytes=$$(wc -c <$(SDK_BUILD)/c/$(SHARED_LIBRARY)); \
		echo "$(SHARED_LIBRARY) has $$bytes bytes, and may have $(MAX_LIBRARY_BYTES)"; test $$bytes -le $(MAX_LIBRARY_BYTES)
	$(CC) -x c -std=c99 $(HEADER_CHECK)
	$(CXX) -x c++ -std=c++11 $(HEADER_CHECK)
	rm -rf $(SDK_BUILD)/c-test
	cp -R $(SDK_BUILD)/c $(SDK_BUILD)/c-test
	cd $(SDK_BUILD)/c-test && $(CC) -std=c23 -Wall -Wextra -Werror -I. $(CURDIR)/sdk/c/test/test.c -L. -ltidemark && \
		LD_LIBRARY_PATH=. ./a.out
