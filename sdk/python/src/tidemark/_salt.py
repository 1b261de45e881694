"""Salts for messages that may be redacted."""

import secrets
from collections.abc import Mapping

from ._checks import checked


@checked
def salted(attributes: Mapping[str, str] | None = None) -> dict[str, str]:
    """Returns the attributes with a new random `tidemark.salt`.

    Once such a message is redacted, nobody can confirm a guess of its content from the hashes that remain. The salt is
    part of the content, so a retry needs the same one.
    """
    return {**(attributes or {}), "tidemark.salt": secrets.token_urlsafe(16)}
