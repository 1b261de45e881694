#!/bin/sh
# The user must exist before the package's directories can belong to it.
set -e
getent group tidemark >/dev/null || groupadd --system tidemark
getent passwd tidemark >/dev/null ||
	useradd --system --gid tidemark --home-dir /var/lib/tidemark --no-create-home --shell /usr/sbin/nologin tidemark
