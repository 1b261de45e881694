#!/bin/sh
# Stops the node at a removal, and not at an upgrade. dpkg says "remove", and rpm how many versions are left.
case "$1" in
remove | 0)
	if [ -d /run/systemd/system ]; then
		systemctl disable --now tidemark.service || true
	fi
	;;
esac
