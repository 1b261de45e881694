"""Translates GitHub's Markdown, in which the pages are written, where MkDocs would read it differently."""

import re

ITEM = re.compile(r"(-|\d+\.) ")
FENCE = re.compile(r"`{3,}")
CODE = re.compile(r"`[^`]+`")


def translate(markdown: str) -> str:
    """Indents the content of each list item by four spaces, and unescapes the bars in the code of tables."""
    lines: list[str] = []
    # The columns at which the content of the open list items begins.
    columns = [0]
    fence = ""
    after_block = False
    for line in markdown.split("\n"):
        text = line.lstrip(" ")
        indent = len(line) - len(text)
        if not text:
            lines.append("")
            continue
        while indent < columns[-1]:
            columns.pop()
        translated = "    " * (len(columns) - 1) + line[columns[-1] :]
        if fence:
            fence = "" if text == fence else fence
        elif opening := FENCE.match(text):
            fence = opening[0]
        elif indent == columns[-1] and (item := ITEM.match(text)):
            columns.append(indent + item.end())
            # Without a blank line, MkDocs would continue the paragraph before the item.
            if after_block and lines[-1]:
                lines.append("")
            after_block = False
        elif not lines or not lines[-1]:
            after_block = True
        if not fence and text.startswith("|"):
            translated = CODE.sub(lambda code: code[0].replace("\\|", "|"), translated)
        lines.append(translated)
    return "\n".join(lines)


def on_page_markdown(markdown: str, **_: object) -> str:
    return translate(markdown)
