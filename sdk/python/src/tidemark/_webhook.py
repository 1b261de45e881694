"""Verifies the requests of a hook server or a gateway, which are signed by the Standard Webhooks specification."""

import base64
import binascii
import json
from collections.abc import Iterable
from typing import Any, Protocol

from standardwebhooks.webhooks import Webhook, WebhookVerificationError

from ._failure import invalid
from .errors import WebhookError


class Headers(Protocol):
    """The headers of a request, as a dict or as any web framework has them."""

    def items(self) -> Iterable[tuple[str, Any]]: ...


class WebhookVerifier:
    """Verifies webhooks. `secrets` is the text of the sender's secret file: one `whsec_…` on each line."""

    def __init__(self, secrets: str) -> None:
        lines = [line.strip() for line in secrets.removeprefix("\ufeff").splitlines()]
        self._keys = [Webhook(_key(line)) for line in lines if line and not line.startswith("#")]
        if not self._keys:
            raise invalid("secrets", "must have at least one secret")

    def verify(self, body: bytes, headers: Headers) -> dict[str, Any]:
        """Returns the JSON object in the body, which must be the bytes as they arrived.

        It raises WebhookError unless one of the secrets has signed the request, within five minutes of now.
        """
        fields = dict(headers.items())
        cause = ""
        for key in self._keys:
            try:
                key.verify(body, fields, json_parse=False)
            except (WebhookVerificationError, UnicodeError) as refused:
                cause = str(refused).lower()
            else:
                content: dict[str, Any] = json.loads(body)
                return content
        raise WebhookError(f"the webhook is not authentic: {cause}")


def _key(secret: str) -> bytes:
    text = secret.removeprefix("whsec_").rstrip("=")
    try:
        key = base64.b64decode(text + "=" * (-len(text) % 4), validate=True)
    except binascii.Error, ValueError:
        key = b""
    if not 24 <= len(key) <= 64:
        raise invalid("secrets", "must each be whsec_ and 24 to 64 bytes in base64")
    return key
