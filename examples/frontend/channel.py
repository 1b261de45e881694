"""A channel to all nodes of a secure cluster. docs/reference/clients.md explains its settings."""

import os
from pathlib import Path

import grpc


def connect() -> grpc.Channel:
    trust = grpc.ssl_channel_credentials(Path(os.environ["TIDEMARK_CA"]).read_bytes())
    key = grpc.access_token_call_credentials(Path(os.environ["TIDEMARK_TOKEN_FILE"]).read_text().strip())
    options = [
        ("grpc.default_authority", os.environ["NODES_NAME"]),
        ("grpc.service_config", Path("tidemark.json").read_text()),
        ("grpc.keepalive_time_ms", 10_000),
        ("grpc.keepalive_timeout_ms", 3_000),
        ("grpc.http2.ping_timeout_ms", 3_000),
        ("grpc.http2.max_pings_without_data", 0),
        ("grpc.max_reconnect_backoff_ms", 1_000),
        ("grpc.per_rpc_retry_buffer_size", 8 << 20),
    ]
    target = "ipv4:" + os.environ["TIDEMARK_ENDPOINTS"]
    return grpc.secure_channel(target, grpc.composite_channel_credentials(trust, key), options)
