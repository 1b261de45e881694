"""Tests what a strict build cannot notice: pages that are wrong although all their links work."""

import unittest
from pathlib import Path

from dialect import translate
from navigation import sections
from sources import Repository


class DialectTest(unittest.TestCase):
    def test_blocks_stay_in_their_list_item(self) -> None:
        self.assertEqual(
            translate("1. Run:\n\n       cp a b\n\n   Wait.\n2. Then:\n   - stop\n\nDone."),
            "1. Run:\n\n        cp a b\n\n    Wait.\n\n2. Then:\n    - stop\n\nDone.",
        )

    def test_fenced_code_is_unchanged(self) -> None:
        page = "```yaml\n- a: 1\n  b: 2\n| `\\|`\n```\n"
        self.assertEqual(translate(page), page)

    def test_bars_are_unescaped_only_in_code(self) -> None:
        self.assertEqual(translate(r"| `a \| b` | c \| d |"), r"| `a | b` | c \| d |")


class NavigationTest(unittest.TestCase):
    def test_lists_of_pages_become_sections(self) -> None:
        index = "# Manual\n## Parts\nSee [it](a.md).\n## Start\n- [B](start/b.md): or [C](c.md)\n- [Up](../D.md)\n"
        self.assertEqual(sections(index), [{"Start": [{"B": "start/b.md"}]}])


class SourcesTest(unittest.TestCase):
    def setUp(self) -> None:
        self.repository = Repository(Path(), ["docs/a.md", "examples/main.go", "NOTES.md"])

    def test_links_leave_the_manual_and_return(self) -> None:
        self.assertEqual(self.repository.relink("[x](../NOTES.md#y)", "docs/a.md"), "[x](source/NOTES.md#y)")
        self.assertEqual(self.repository.relink("[x](docs/a.md)", "NOTES.md"), "[x](../a.md)")
        self.assertEqual(self.repository.content("examples"), "# examples\n\n- [`main.go`](examples/main.go.md)")
        self.assertEqual(self.repository.linked, ["NOTES.md", "examples/main.go"])

    def test_code_and_untracked_files_stay_out(self) -> None:
        page = "`f[T](../examples)` [key](../admin.token)"
        self.assertEqual(self.repository.relink(page, "docs/a.md"), page)
        self.assertEqual(self.repository.linked, [])
