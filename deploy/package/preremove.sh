#!/bin/sh
# Stops the servers at a removal, and not at an upgrade. dpkg says "remove", and rpm how many versions are left.
case "$1" in
remove | 0)
	if [ -d /run/systemd/system ]; then
		systemctl disable --now tidemark-backup.timer || true
		systemctl stop tidemark-backup.service 'tidemark-hooks@*.service' || true
		systemctl disable tidemark-hooks@.service || true
		systemctl disable --now tidemark-gateway.service tidemark-search.service || true
		systemctl disable --now tidemark.service || true
	fi
	;;
esac
