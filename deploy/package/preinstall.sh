#!/bin/sh
# The users must exist before the package's directories can belong to them.
set -e
for user in tidemark tidemark-gateway tidemark-search tidemark-hooks; do
	getent group "$user" >/dev/null || groupadd --system "$user"
	getent passwd "$user" >/dev/null ||
		useradd --system --gid "$user" --home-dir "/var/lib/$user" --no-create-home --shell /usr/sbin/nologin "$user"
done
