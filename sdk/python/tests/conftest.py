"""A fake node whose answers each test scripts."""

import threading
from concurrent.futures import ThreadPoolExecutor

import grpc
import pytest
import trustme
from google.protobuf import any_pb2
from google.rpc import error_details_pb2, status_pb2

import tidemark
from tidemark import pb
from tidemark.v1 import (
    access_pb2_grpc,
    archive_pb2_grpc,
    cluster_pb2_grpc,
    search_pb2_grpc,
    sessions_pb2_grpc,
    timeline_pb2_grpc,
)

# Bounds a wait against a hang. No test depends on it.
LONG = 60


class Fake:
    """Serves on two ports. The n-th call gets the n-th handler of `script`, and later calls the last one."""

    def __init__(self, credentials=None):
        self.handlers = []
        self.requests = []
        self.methods = []
        self._lock = threading.Lock()
        self.server = grpc.server(ThreadPoolExecutor(16))
        self.endpoints = [f"127.0.0.1:{self._listen(credentials)}" for _ in range(2)]
        timeline_pb2_grpc.add_TimelineServiceServicer_to_server(self, self.server)
        access_pb2_grpc.add_AccessServiceServicer_to_server(self, self.server)
        archive_pb2_grpc.add_ArchiveServiceServicer_to_server(self, self.server)
        cluster_pb2_grpc.add_ClusterServiceServicer_to_server(self, self.server)
        search_pb2_grpc.add_SearchServiceServicer_to_server(self, self.server)
        sessions_pb2_grpc.add_SessionServiceServicer_to_server(self, self.server)
        self.serves = True
        self.health_checks = 0
        health = {"Check": grpc.unary_unary_rpc_method_handler(self._check_health)}
        self.server.add_generic_rpc_handlers([grpc.method_handlers_generic_handler("grpc.health.v1.Health", health)])
        self.server.start()

    def _listen(self, credentials):
        if credentials is None:
            return self.server.add_insecure_port("127.0.0.1:0")
        return self.server.add_secure_port("127.0.0.1:0", credentials)

    def _check_health(self, *_):
        self.health_checks += 1
        return b"\x08\x01" if self.serves else b"\x08\x02"

    def script(self, *handlers):
        self.handlers = list(handlers)

    def __getattr__(self, method):
        def serve(request, context):
            with self._lock:
                handler = self.handlers[min(len(self.methods), len(self.handlers) - 1)]
                self.methods.append(method)
                self.requests.append(request)
            return handler(request, context)

        return serve


def abort(context, reason, code=grpc.StatusCode.UNAVAILABLE, retry_millis=0, **metadata):
    retry = error_details_pb2.RetryInfo()
    retry.retry_delay.FromMilliseconds(retry_millis)
    details = [any_pb2.Any(), any_pb2.Any()]
    details[0].Pack(error_details_pb2.ErrorInfo(domain="tidemark", reason=reason, metadata=metadata))
    details[1].Pack(retry)
    context.set_trailing_metadata([("grpc-status-details-bin", status_pb2.Status(details=details).SerializeToString())])
    context.abort(code, reason.lower())


def refuse(reason, **options):
    return lambda _, context: abort(context, reason, **options)


def answer(reply):
    return lambda *_: reply


def hang(_, context):
    ended = threading.Event()
    if context.add_callback(ended.set):
        ended.wait(LONG)
    context.abort(grpc.StatusCode.CANCELLED, "the client has left")


def position(index, cluster=1, epoch=1):
    return b"\x02" + bytes([cluster]) * 16 + epoch.to_bytes(4) + index.to_bytes(8)


def message(seq_id):
    return pb.Message(seq_id=seq_id, digest=bytes([seq_id]) * 16)


@pytest.fixture
def fake():
    node = Fake()
    yield node
    node.server.stop(0).wait()


@pytest.fixture
def secure_fake():
    """A fake with TLS. `ca` is the PEM of its authority."""
    authority = trustme.CA()
    issued = authority.issue_cert("127.0.0.1")
    node = Fake(grpc.ssl_server_credentials([(issued.private_key_pem.bytes(), issued.cert_chain_pems[0].bytes())]))
    node.ca = authority.cert_pem.bytes()
    yield node
    node.server.stop(0).wait()


@pytest.fixture
def client(fake):
    with tidemark.Client(fake.endpoints, timeout=LONG, stall_timeout=LONG) as opened:
        yield opened
