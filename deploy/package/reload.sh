#!/bin/sh
# Runs after an installation, an upgrade and a removal. It never starts or restarts a server: an upgrade of all
# machines at once would take the cluster down. It never deletes data.
if [ -d /run/systemd/system ]; then
	systemctl daemon-reload || true
fi
