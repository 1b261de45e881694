"""Takes the navigation from the index in docs/README.md, so that the order of the pages stands in one place."""

import re
from pathlib import Path

from mkdocs.config.defaults import MkDocsConfig

INDEX = "README.md"
ENTRY = re.compile(r"^- \[([^]]+)\]\((\w[\w./-]*\.md)\)", re.MULTILINE)


def sections(index: str) -> list[dict[str, list[dict[str, str]]]]:
    """Returns a section for each heading of the index that has a list of pages below it."""
    found = []
    for part in index.split("\n## ")[1:]:
        heading, _, body = part.partition("\n")
        if pages := [{title: path} for title, path in ENTRY.findall(body)]:
            found.append({heading: pages})
    return found


def on_config(config: MkDocsConfig) -> None:
    config.nav = [{"Overview": INDEX}, *sections(Path(config.docs_dir, INDEX).read_text("utf-8"))]
