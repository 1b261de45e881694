#!/bin/sh
# Runs after an installation, an upgrade and a removal. It never starts or restarts a server: an upgrade of all
# machines at once would take the cluster down. It never deletes data.
set -e
# A deb does not own the settings. Otherwise dpkg would stop an upgrade to offer the new example in place of a cluster's
# own file. Only dpkg passes these two words; rpm owns the files, and never asks.
for file in tidemark/tidemark.yaml tidemark/backup.env tidemark-gateway/gateway.yaml tidemark-search/search.env \
	tidemark-hooks/backend.env; do
	case "$1:$2" in # $2 is the version before an upgrade
	configure:) [ -e "/etc/$file" ] || [ -L "/etc/$file" ] ||
		install -m 644 "/usr/share/tidemark/deploy/package/${file#*/}" "/etc/$file" ;;
	purge:*) rm -f "/etc/$file" ;;
	esac
done
if [ -d /run/systemd/system ]; then
	systemctl daemon-reload || true
fi
