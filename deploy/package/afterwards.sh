#!/bin/sh
# Runs after an installation, an upgrade and a removal. It never starts or restarts a server: an upgrade of all
# machines at once would take the cluster down. It never deletes data.
set -e
# A deb does not own the settings. Otherwise dpkg would stop an upgrade to offer the new example in place of a cluster's
# own file. Only dpkg passes these two words; rpm owns the files, and never asks.
# Each file has the first version that shipped it. If the version before an upgrade had a file, an admin has deleted it.
for entry in tidemark/tidemark.yaml=0 tidemark/backup.env=0.0.0.20261231153225 \
	tidemark-gateway/gateway.yaml=0.0.0.20261229113911 tidemark-search/search.env=0.0.0.20261229113911 \
	tidemark-hooks/backend.env=0.0.0.20261229113911; do
	file=${entry%=*}
	case "$1" in # $2 is the version before an upgrade. For dpkg an empty one precedes all others.
	configure) dpkg --compare-versions "$2" ge "${entry#*=}" || [ -e "/etc/$file" ] || [ -L "/etc/$file" ] ||
		install -m 644 "/usr/share/tidemark/deploy/package/${file#*/}" "/etc/$file" ;;
	purge) rm -f "/etc/$file" ;;
	esac
done
if [ -d /run/systemd/system ]; then
	systemctl daemon-reload || true
fi
