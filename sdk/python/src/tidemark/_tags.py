"""The tags of messages, which are an attribute; see docs/reference/tags.md."""

from collections.abc import Iterable, Mapping

from ._checks import checked, wrong_type
from ._failure import invalid
from .v1 import timeline_pb2 as pb

_TAGS = "tidemark.tags"


def tagged(attributes: Mapping[str, str] | None, tags: Iterable[str] | None) -> Mapping[str, str] | None:
    """Returns the attributes with exactly these tags, each once. Nodes check all that survives the joining."""
    if tags is None:
        return attributes
    given = list(tags)
    for tag in given:
        if not isinstance(tag, str):
            raise wrong_type("tags", f"must have only str, not this {type(tag).__name__}")
        if not tag or "\n" in tag:
            raise invalid("tags", "must not have an empty tag, or one with a line feed")
    result = {key: value for key, value in (attributes or {}).items() if key != _TAGS}
    if given:
        result[_TAGS] = "\n".join(dict.fromkeys(given))
    if any(tag.startswith(("react/", "unreact/")) for tag in given):
        result.setdefault("tidemark.silent", "")
    return result


def retagged(attributes: Mapping[str, str] | None, tags: Iterable[str] | None) -> Mapping[str, str] | None:
    """Is `tagged` for an edit, in which an empty attribute removes the tags."""
    return attributes if tags is None else {_TAGS: "", **(tagged(attributes, tags) or {})}


@checked
def tags_of(message: pb.Message) -> list[str]:
    """Returns the tags of a message, in the sender's order."""
    text = message.attributes.get(_TAGS)
    return text.split("\n") if text else []
