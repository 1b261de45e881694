"""Adds the files that the manual links to outside docs/ to the site, below source/.

The repository has no fixed public address that such links could lead to. All paths here are relative to its root.
"""

import posixpath
import re
import subprocess
from pathlib import Path

from mkdocs.config.defaults import MkDocsConfig
from mkdocs.structure.files import File, Files, InclusionLevel

# Code is matched first, because a call of a generic function looks like a link.
CODE_OR_LINK = re.compile(r"(`+).*?\1|\]\((?P<target>[^)\s#:]+)(?=[)#])", re.DOTALL)
SHOWN_AS_CODE = re.compile(r"(\.(go|mod|proto|tsx?|js|py|java|sh|mk|ya?ml|toml|txt|html|css)|^LICENSE|Makefile)$")
# A larger folder only names its files. Links to them would bring most of the repository into the site.
MAX_LINKED_FILES = 12


class Repository:
    """The files that git tracks. Others stay out of the site, because a clone may hold keys and build results."""

    def __init__(self, root: Path, tracked: list[str]) -> None:
        self.root = root
        self.folders: dict[str, set[str]] = {}
        for path in map(Path, tracked):
            for entry in [path, *path.parents[:-1]]:
                self.folders.setdefault(entry.parent.as_posix(), set()).add(entry.name)
        self.known = {*tracked, *self.folders}
        # The paths that need a place below source/. It grows while pages are relinked.
        self.linked: list[str] = []

    def place(self, path: str) -> str:
        """Returns the name that MkDocs knows a file or folder by."""
        if path.startswith("docs/") and path not in self.folders:
            return path.removeprefix("docs/")
        suffix = ".md" if path in self.folders or SHOWN_AS_CODE.search(path) else ""
        # Many web servers hide names that begin with a dot.
        return f"source/{path}{suffix}".replace("/.", "/_")

    def relink(self, markdown: str, path: str) -> str:
        """Points the links of the page at path to places in the site. A dead link stays, and MkDocs reports it."""
        folder = path if path in self.folders else posixpath.dirname(path)

        def replace(match: re.Match[str]) -> str:
            if not match["target"]:
                return match[0]
            target = posixpath.normpath(posixpath.join(folder, match["target"]))
            if target not in self.known and not target.startswith("docs/"):
                return match[0]
            place = self.place(target)
            if place.startswith("source/") and target not in self.linked:
                self.linked.append(target)
            return "](" + posixpath.relpath(place, posixpath.dirname(self.place(path)) or ".")

        return CODE_OR_LINK.sub(replace, markdown)

    def content(self, path: str) -> str | bytes:
        """Returns a page for a folder, for Markdown and for code, and the bytes of any other file."""
        file = self.root / path
        if path in self.folders:
            return self.relink(self._listing(path), path)
        if file.suffix == ".md":
            return self.relink(file.read_text("utf-8"), path)
        if SHOWN_AS_CODE.search(path):
            return f"# {path}\n\n``````{file.suffix[1:]}\n{file.read_text('utf-8')}\n``````\n"
        return file.read_bytes()

    def _listing(self, folder: str) -> str:
        """Returns a folder's README, or else a list of its files without generated code."""
        names = sorted(name for name in self.folders[folder] if not name.endswith(".pb.go"))
        if "README.md" in names:
            return (self.root / folder / "README.md").read_text("utf-8")
        lines = [f"# {folder}", ""]
        for name in names:
            linked = len(names) <= MAX_LINKED_FILES and f"{folder}/{name}" not in self.folders
            lines.append(f"- [`{name}`]({name})" if linked else f"- `{name}`")
        return "\n".join(lines)


def on_files(files: Files, config: MkDocsConfig) -> None:
    root = Path(config.docs_dir).parent
    tracked = subprocess.check_output(["git", "ls-files", "-z"], cwd=root, encoding="utf-8").split("\0")[:-1]
    repository = Repository(root, tracked)
    for file in files.documentation_pages():
        file.content_string = repository.relink(file.content_string, f"docs/{file.src_uri}")
    for path in repository.linked:
        place, content = repository.place(path), repository.content(path)
        files.append(File.generated(config, place, content=content, inclusion=InclusionLevel.NOT_IN_NAV))
