import base64
import hmac
import time

import pytest

import tidemark

KEYS = [b"o" * 32, b"n" * 32]
SECRETS = "\ufeff# rotated\r\n" + "".join(f"whsec_{base64.b64encode(key).decode()}\r\n\r\n" for key in KEYS)
BODY = '{"hook":"push","events":[{"body":"héllo"}]}'.encode()


def signed(*keys, age=0):
    moment = str(int(time.time()) - age)
    digests = [hmac.digest(key, f"id1.{moment}.".encode() + BODY, "sha256") for key in keys]
    signatures = " ".join(f"v1,{base64.b64encode(digest).decode()}" for digest in digests)
    return {"Webhook-Id": "id1", "Webhook-Timestamp": moment, "Webhook-Signature": signatures}


@pytest.mark.parametrize("keys", [KEYS[:1], KEYS[1:], [b"x" * 32, KEYS[1]]])
def test_any_secret_may_have_signed(keys):
    assert tidemark.WebhookVerifier(SECRETS).verify(BODY, signed(*keys))["events"] == [{"body": "héllo"}]


def test_other_requests_are_refused():
    for body, headers in [
        (BODY + b" ", signed(*KEYS)),
        (BODY, signed(b"x" * 32)),
        (BODY, signed(*KEYS, age=3600)),
        (BODY, signed(*KEYS, age=-3600)),
        (BODY, {**signed(*KEYS), "Webhook-Id": "id2"}),
        (BODY, {**signed(*KEYS), "Webhook-Timestamp": "soon"}),
        (BODY, {**signed(*KEYS), "Webhook-Signature": "v1,\udcff"}),
        (BODY, {}),
    ]:
        with pytest.raises(tidemark.WebhookError):
            tidemark.WebhookVerifier(SECRETS).verify(body, headers)


@pytest.mark.parametrize("secrets", ["", "# none", "whsec_c2hvcnQ=", "hooks.secret", "whsec_" + "é" * 44])
def test_bad_secrets_are_refused(secrets):
    with pytest.raises(tidemark.InvalidArgumentError, match="secret"):
        tidemark.WebhookVerifier(secrets)
