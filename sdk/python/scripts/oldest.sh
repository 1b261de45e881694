#!/bin/sh
# Makes .venv-oldest, with Python $1 and the lower bounds of pyproject.toml. If that Python is not in PATH, micromamba
# installs it below the directory $2. Run it in sdk/python.
set -eu
python=python$1
if ! "$python" -c '' 2>/dev/null; then
	python=$2/python-$1/bin/python
	if [ ! -x "$python" ]; then
		command -v micromamba >/dev/null || { echo "install python$1 or micromamba" >&2; exit 1; }
		micromamba create --yes --quiet --prefix "$2/python-$1" --override-channels --channel conda-forge "python=$1"
	fi
fi
"$python" -m venv --clear --without-pip .venv-oldest
sed -n '/^dependencies = \[/,/^]/s/^ *"\(.*\)>=\([0-9.]*\).*/\1==\2/p' pyproject.toml >.venv-oldest/bounds.txt
.venv/bin/pip --python .venv-oldest/bin/python install --quiet --disable-pip-version-check --no-compile \
	-r .venv-oldest/bounds.txt -r requirements-oldest.txt
