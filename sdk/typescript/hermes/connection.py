"""Serves one connection to an SQLite file, with a line of JSON for each call and each answer.

A test can kill this process, and limit the size of its files for one call. Node has no setrlimit for that.
"""

import json
import resource
import sqlite3
import sys


def run(db: sqlite3.Connection, sql: str, parameters: list[str]) -> list[dict[str, object]]:
    # executescript would commit the open transaction first.
    return [dict(row) for statement in sql.split(";") for row in db.execute(statement, parameters)]


def main(path: str) -> None:
    db = sqlite3.connect(path, timeout=0, isolation_level=None)
    db.row_factory = sqlite3.Row
    db.execute("PRAGMA secure_delete = OFF")  # as in expo-sqlite; Debian's default differs
    _, most = resource.getrlimit(resource.RLIMIT_FSIZE)
    for line in sys.stdin.buffer:
        call = json.loads(line)
        resource.setrlimit(resource.RLIMIT_FSIZE, (call.get("maxFileBytes", most), most))
        try:
            print(json.dumps({"rows": run(db, call["sql"], call["parameters"])}), flush=True)
        except sqlite3.Error as error:
            print(json.dumps({"error": str(error)}), flush=True)
    db.close()


if __name__ == "__main__":
    main(sys.argv[1])
