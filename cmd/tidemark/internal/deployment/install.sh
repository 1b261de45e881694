#!/bin/sh
# Installs the files beside this script, and enables their units. Run it as root on a machine with the package. It
# starts and stops nothing. If a server refuses the new files, the earlier ones come back.
set -eu
umask 077
from=$(cd "$(dirname "$0")" && pwd)
cd /
placed=
stale=

undo() {
	for file in $placed; do
		if [ -e "$file.earlier" ]; then mv -f "$file.earlier" "$file"; else rm -f "$file"; fi
	done
	echo "Nothing was installed." >&2
}
trap undo EXIT
trap 'exit 1' HUP INT TERM

# Only root and the server's group, which has the name of the directory, can read a file.
place() {
	for file; do
		dir=${file%/*}
		[ -d "$dir" ] || { echo "$dir is missing: install the package first." >&2; exit 1; }
		install -m 640 -o root -g "${dir##*/}" "$from$file" "$file.next"
		if [ -e "$file" ]; then ln -f "$file" "$file.earlier"; fi
		mv -f "$file.next" "$file"
		placed="$placed $file"
	done
}

check() {
	user=$1 settings=$2
	shift 2
	printf '%s: ' "$settings"
	runuser -u "$user" -- env -i /usr/bin/tidemark "$@" --config "$settings" --check-config
}

# Notes a running unit if one of the files that it reads only at its start has changed.
compare() {
	unit=$1
	shift
	for file; do
		if [ ! -e "$file.earlier" ] || [ "$(cksum <"$file")" != "$(cksum <"$file.earlier")" ]; then
			if systemctl is-active --quiet "$unit"; then stale="$stale $unit"; fi
			return
		fi
	done
}

finish() {
	systemctl enable --quiet "$@"
	trap - EXIT
	for file in $placed; do rm -f "$file.earlier"; done
	sync $placed
	echo "Installed and enabled: $*"
	[ -z "$stale" ] || echo "Restart for the new settings:$stale"
}
