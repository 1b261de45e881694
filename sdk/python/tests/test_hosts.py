"""The synchronous client in the programs that host it. Each test runs one in a process of its own."""

import os
import socket
import subprocess
import sys
import textwrap
import urllib.request
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any

import grpc
import pytest
from conftest import LONG, Fake, abort, hang

import tidemark
from tidemark import pb

HEAD = """
import atexit, gc, os, sys, threading, time
import tidemark

def new(kind=tidemark.Client, token=lambda: "key", timeout=60):
    tls = tidemark.Tls(ca=os.environ["CA"])
    return kind(os.environ["NODE"], tls=tls, token=token, timeout=timeout, stall_timeout=60)

def in_child(work):
    if os.fork() == 0:
        work()
        sys.exit()
    assert os.wait()[1] == 0

def append(payload):
    with new() as client:
        client.append("conv/1", payload)
"""
GEVENT = "from gevent import monkey; monkey.patch_all(); import gevent\n"


class Host:
    """Runs programs against a node that stores each append, but for those to the timeline "refused"."""

    def __init__(self, fake: Fake) -> None:
        self.stored: list[str] = []
        source = str(Path(tidemark.__file__).parents[1])
        self.env = {**os.environ, "PYTHONPATH": source, "NODE": fake.endpoints[0], "CA": fake.ca.decode()}
        self._fake = fake
        fake.script(self._serve)

    def _serve(self, request: Any, context: grpc.ServicerContext) -> Any:
        if isinstance(request, pb.GetRequest):
            abort(context, "MESSAGE_NOT_FOUND", grpc.StatusCode.NOT_FOUND)
        return self._stream(request, context)

    def _stream(self, requests: Iterator[Any], context: grpc.ServicerContext) -> Iterator[Any]:
        context.send_initial_metadata(())
        for request in requests:
            if isinstance(request, pb.TailRequest):
                yield pb.TailResponse(events=[{"tag": 1, "messages": {"messages": [{"seq_id": 1}]}}])
                hang(request, context)
            elif request.append.timeline == "refused":
                yield pb.AppendStreamResponse(tag=request.tag, error=pb.Error(code=7, reason="PERMISSION_DENIED"))
            else:
                self.stored.append(request.append.payload.decode())
                yield pb.AppendStreamResponse(tag=request.tag, response=pb.AppendResponse(seq_id=len(self.stored)))

    def run(self, program: str, first: str = "") -> str:
        """Returns the output of a program that must succeed, without the lines that the core of gRPC logs."""
        done = subprocess.run(
            [sys.executable, "-u", "-X", "faulthandler", "-c", first + HEAD + textwrap.dedent(program)],
            env={**self.env, "GRPC_VERBOSITY": "NONE"},
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            text=True,
            timeout=2 * LONG,
        )
        assert done.returncode == 0, done.stdout
        return done.stdout


@pytest.fixture
def host(secure_fake: Fake) -> Host:
    return Host(secure_fake)


@pytest.mark.parametrize("first", ["", GEVENT], ids=["threads", "gevent"])
def test_a_child_works_after_the_parent_has_closed_its_client(host: Host, first: str) -> None:
    program = """
        unused = new()
        with new() as client:
            client.append("conv/1", "parent")
            # What a program may keep must not keep gRPC running.
            idle, waiting = client.follow("conv/1"), client.follow("conv/1")
            next(idle), next(waiting)
            kept = []
            for fail in lambda: client.get("conv/1", 1), lambda: waiting.next(0.01):
                try:
                    fail()
                except (tidemark.MessageNotFoundError, TimeoutError) as error:
                    kept.append(error)
        assert len(kept) == 2
        in_child(lambda: unused.append("conv/1", "child"))
        append("parent again")
        in_child(lambda: append("second child"))
    """
    assert host.run(program, first) == ""
    assert host.stored == ["parent", "child", "parent again", "second child"]


def test_a_fork_waits_for_the_threads_of_a_closed_async_client(host: Host) -> None:
    program = """
        import asyncio

        async def use():
            async with new(tidemark.AsyncClient) as client:
                await client.append("conv/1", "parent")

        asyncio.run(use())
        in_child(lambda: append("child"))
    """
    assert host.run(program) == ""  # Python warns of a fork beside other threads
    assert host.stored == ["parent", "child"]


def test_a_child_of_a_parent_with_an_open_client_fails_at_once_and_leaves_the_parent_alone(host: Host) -> None:
    program = """
        import asyncio

        async def with_asyncio():
            await new(tidemark.AsyncClient).append("conv/1", "child")

        def child():
            for use in lambda: client.append("conv/1", "x"), lambda: append("x"), lambda: asyncio.run(with_asyncio()):
                try:
                    use()
                except RuntimeError as error:
                    print(error)
            client.close()

        with new() as client:
            client.append("conv/1", "before")
            in_child(child)
            client.append("conv/1", "after")
    """
    # Otherwise the core of gRPC restarts its threads in the child, which crashes now and then.
    host.env["GRPC_ENABLE_FORK_SUPPORT"] = "0"
    host.env["PYTHONWARNINGS"] = "ignore:This process:DeprecationWarning"  # Python warns of this fork too
    warning, *failures = host.run(program).splitlines()
    assert "forks while a client is open" in warning
    assert ["close each client that was used before the fork" in line for line in failures] == [True] * 3
    assert host.stored == ["before", "after"]


def test_a_thread_works_after_the_main_thread_has_returned(host: Host) -> None:
    program = """
        def work():
            threading.main_thread().join()
            append("late")

        threading.Thread(target=work).start()
    """
    assert host.run(program) == ""
    assert host.stored == ["late"]


@pytest.mark.parametrize("first", ["", GEVENT], ids=["threads", "gevent"])
def test_the_exit_waits_for_appends_and_reports_failures_that_nobody_has_seen(host: Host, first: str) -> None:
    program = """
        client = new()
        assert isinstance(client.submit("refused", "seen").exception(), tidemark.PermissionDeniedError)
        kept = client.submit("refused", "kept")
        client.submit("refused", "dropped")
        for n in range(100):
            client.submit("conv/1", str(n))
    """
    late = "import atexit; atexit.register(lambda: client.submit('conv/1', 'late'))\n"
    lines = host.run(program, first + late).splitlines()
    assert ["'refused' failed" in line and "PermissionDeniedError" in line for line in lines] == [True, True]
    assert host.stored == [*map(str, range(100)), "late"]


def test_a_child_of_multiprocessing_waits_for_its_appends(host: Host) -> None:
    program = """
        import multiprocessing

        client = new()
        child = multiprocessing.get_context("fork").Process(target=client.submit, args=("conv/1", "child"))
        child.start()
        child.join()
    """
    assert host.run(program) == ""
    assert host.stored == ["child"]


def test_a_dropped_client_sends_its_appends_and_leaves_no_thread(host: Host) -> None:
    program = """
        assert new().submit("conv/1", "dropped").result().seq_id == 1
        assert next(new().follow("conv/1")).seq_id == 1
        while threading.active_count() > 1:
            gc.collect()
            time.sleep(0.01)
    """
    assert host.run(program) == ""


@pytest.mark.parametrize(
    "first",
    [GEVENT, "import tidemark\n" + GEVENT, GEVENT + "import grpc.experimental.gevent as g; g.init_gevent()\n"],
    ids=["patched first", "imported first", "init_gevent"],
)
def test_under_gevent_calls_yield_and_the_code_of_the_program_stays_on_its_thread(host: Host, first: str) -> None:
    program = """
        import asyncio

        hub = gevent.get_hub()
        hubs = set()

        def token():
            hubs.add(gevent.get_hub())
            gevent.sleep(0)
            return "key"

        with new(token=token) as client, client.follow("conv/1") as messages:
            next(messages)
            waiting = gevent.spawn(next, messages, "closed")
            appends = gevent.joinall([gevent.spawn(client.append, "conv/1", "x") for _ in range(50)], raise_error=True)
            assert sorted(each.value.seq_id for each in appends) == list(range(1, 51))
            called = gevent.event.AsyncResult()
            client.submit("conv/1", "x").add_done_callback(lambda _: called.set(gevent.get_hub()))
            assert hubs | {called.get()} == {hub}
            # Django refuses queries on a thread that runs an event loop.
            assert asyncio._get_running_loop() is None
            messages.close()
            assert waiting.get() == "closed"
    """
    assert host.run(program, "import warnings; warnings.filterwarnings('ignore', 'Monkey-patching')\n" + first) == ""


def test_gunicorn_with_gevent_after_a_check_in_the_parent(host: Host, tmp_path: Path) -> None:
    application = """
        append("check")
        client = new()

        def application(environ, start_response):
            start_response("200 OK", [])
            return [b"%d" % client.append("conv/1", "x").seq_id]
    """
    (tmp_path / "backend.py").write_text(HEAD + textwrap.dedent(application))
    with socket.create_server(("127.0.0.1", 0)) as listener:
        options = ["-k", "gevent", "-w", "2", "--preload", "-t", str(LONG), "-b", f"fd://{listener.fileno()}"]
        server = subprocess.Popen(
            [sys.executable, "-m", "gunicorn", *options, "backend"],
            cwd=tmp_path,
            env={**host.env, "HOME": str(tmp_path), "XDG_RUNTIME_DIR": str(tmp_path)},
            pass_fds=[listener.fileno()],
        )
        url = f"http://127.0.0.1:{listener.getsockname()[1]}"
    opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))

    def request(_: int) -> int:
        with opener.open(url, timeout=LONG) as response:
            return int(response.read())

    try:
        with ThreadPoolExecutor(8) as pool:
            assert len(set(pool.map(request, range(40)))) > 1
    finally:
        server.terminate()
    assert server.wait(LONG) == 0
    assert host.stored == ["check"] + ["x"] * 40
