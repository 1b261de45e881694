"""Takes the navigation from the index in docs/README.md, so that the order of the pages stands in one place."""

import re
from pathlib import Path

from mkdocs.config.defaults import MkDocsConfig
from mkdocs.structure.files import Files, InclusionLevel
from mkdocs.structure.pages import Page

INDEX = "README.md"
ENTRY = re.compile(r"^- \[([^]]+)\]\((\w[\w./-]*\.md)\)", re.MULTILINE)
FORWARDING_TITLE = "# This page has moved\n"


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


def on_files(files: Files, **_: object) -> None:
    for file in files.documentation_pages():
        if file.content_string.startswith(FORWARDING_TITLE):
            file.inclusion = InclusionLevel.NOT_IN_NAV


def on_page_markdown(markdown: str, page: Page, **_: object) -> None:
    """Keeps the pages that are outside the navigation out of the search too."""
    if page.file.inclusion is InclusionLevel.NOT_IN_NAV:
        page.meta["search"] = {"exclude": True}
