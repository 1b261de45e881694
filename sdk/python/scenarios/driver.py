"""Puts the SDK behind the line protocol of the scenarios in testbed/e2e/sdk. With `async` it uses AsyncClient."""

import asyncio
import base64
import json
import queue
import sys
import threading
import time
import uuid
from datetime import UTC, datetime, timedelta
from pathlib import Path

import grpc

import tidemark
from tidemark import pb
from tidemark.v1.timeline_pb2_grpc import TimelineServiceStub

output = threading.Lock()


def say(line):
    with output:
        print(json.dumps(line), flush=True)


def error_line(error):
    unknown = isinstance(error, tidemark.OutcomeUnknownError)
    message_id = error.message_id if unknown else ""
    line = {"reason": error.reason, "unknown": unknown, "message_id": message_id, "text": str(error)}
    return {"error": {**line, "last_seq_id": error.metadata.get("last_seq_id")}}


def message_line(message):
    return {"seq_id": message.seq_id, "message_id": message.message_id, "payload": message.payload.decode()}


def result_line(future):
    if error := future.exception():
        return error_line(error)
    result = future.result()
    return {"seq_id": result.seq_id, "message_id": result.message_id, "duplicate": result.duplicate}


def stream_lines(item):
    if isinstance(item, pb.Message):
        return [{"message": message_line(item)}]
    return [
        {"message": message_line(change.appended), "position": base64.b64encode(change.position).decode()}
        for change in item.changes
        if change.HasField("appended")
    ]


def open_client(kind, request):
    tls = (
        tidemark.Tls(request["ca"], request.get("cert") or None, request.get("key") or None)
        if request.get("ca")
        else None
    )
    path = request.get("token_file")
    return kind(request["endpoints"], tls=tls, token=(lambda: Path(path).read_text().strip()) if path else None)


def open_stream(client, request):
    if request["op"] == "tail":
        return client.follow(request["timeline"], after=request.get("after_seq_id", 0))
    return client.changes(prefix=request.get("prefix", ""), after=base64.b64decode(request.get("position") or ""))


def bound(request, name):
    if millis := request.get(f"{name}_ms"):
        return datetime.fromtimestamp(0, UTC) + timedelta(milliseconds=millis)
    return request.get(f"{name}_seq_id")


def read_options(request):
    return {
        "start": bound(request, "start"),
        "end": bound(request, "end"),
        "reverse": request.get("reverse", False),
        "messages_only": request.get("messages_only", False),
        "sender": request.get("sender"),
        "consistency": "session" if request.get("session") else "linearizable",
        "timeout": 60,
    }


def open_read(client, request):
    return client.messages(request["timeline"], page_size=request.get("page_size") or 1000, **read_options(request))


def read_page(client, request):
    return client.read(request["timeline"], limit=request["page_size"], **read_options(request))


def page_line(page):
    return {"messages": [message_line(m) for m in page.messages], "more": page.has_more, "next": page.next_seq_id}


def start_of(have):
    if have.get("cursor"):
        return "cursor"
    seq_id = have.get("seq_id", 0)
    return (seq_id, base64.b64decode(have["digest"])) if "digest" in have else seq_id


def sync_options(request):
    have = {timeline: start_of(each) for timeline, each in request["have"].items()} if "have" in request else None
    return {"have": have, "reader": request.get("reader"), "limit": request.get("page_size"), "timeout": 60}


def sync_once(client, request):
    acks = [pb.AckItem(timeline=name, delivered_seq_id=seq_id) for name, seq_id in request.get("acks", {}).items()]
    return client.sync(acks=acks, **sync_options(request))


def news_line(news):
    messages = [message_line(message) for message in news.messages]
    return {"timeline": news.timeline.timeline, "messages": messages, "diverged": news.HasField("diverged")}


def sync_line(reply):
    failed = [each.timeline for each in reply.failed_acks]
    return {"news": [news_line(news) for news in reply.timelines], "more": reply.has_more, "failed_acks": failed}


def acknowledge(client, request):
    return client.ack(request["timeline"], request["reader"], read=request["after_seq_id"], timeout=60)


def submissions(client, request):
    first = request.get("from", 0)
    for number in range(first, first + request["count"]):
        yield client.submit(
            request["timeline"],
            str(number),
            sender="driver",
            timeout=request["timeout_ms"] / 1000,
            message_id=request.get("message_id") or None,
            expected_last_seq_id=request.get("expected_last_seq_id") or None,
        )


def bench_load(request):
    """Yields the timeline and the payload of each append, until the time is over."""
    payload = b"x" * request["payload_bytes"]
    end = time.monotonic() + request["millis"] / 1000
    count = 0
    while time.monotonic() < end:
        yield f"{request['prefix']}{count % 64}", payload
        count += 1


def unary_request(timeline, payload):
    return pb.AppendRequest(timeline=timeline, message_id=str(uuid.uuid4()), payload=payload)


class Synchronous:
    def open(self, request):
        self.client = open_client(tidemark.Client, request)
        return {}

    def append(self, request):
        futures = submissions(self.client, request)
        return {"results": [result_line(future) for future in (list(futures) if request.get("pipelined") else futures)]}

    def read(self, request):
        return {"messages": [message_line(message) for message in open_read(self.client, request)]}

    def page(self, request):
        return page_line(read_page(self.client, request))

    def sync(self, request):
        return sync_line(sync_once(self.client, request))

    def sync_all(self, request):
        return {"news": [news_line(news) for news in self.client.sync_all(**sync_options(request))]}

    def ack(self, request):
        return {"read_seq_id": acknowledge(self.client, request).read_seq_id}

    def join(self, request):
        self.client.set_participants(request["timeline"], add=request["users"], timeout=60)
        listed = self.client.participants(request["timeline"], page_size=request["page_size"], timeout=60)
        return {"users": [participant.user for participant in listed]}

    def tail(self, request):
        def forward():
            try:
                for item in open_stream(self.client, request):
                    for line in stream_lines(item):
                        say({"stream": request["stream"], **line})
            except tidemark.TidemarkError as error:
                say({"stream": request["stream"], **error_line(error)})

        threading.Thread(target=forward, daemon=True).start()
        return {}

    changes = tail

    def bench(self, request):
        if not request.get("unary"):
            return self.measure(request, self.client.submit)
        with grpc.insecure_channel(request["endpoint"]) as channel:
            stub = TimelineServiceStub(channel)
            return self.measure(request, lambda *append: stub.Append.future(unary_request(*append)))

    def measure(self, request, start):
        done = queue.SimpleQueue()
        # gRPC cancels a call whose future is dropped.
        flying = set()
        began = time.monotonic()
        count = 0
        for timeline, payload in bench_load(request):
            if len(flying) == request["in_flight"]:
                flying.remove(future := done.get())
                future.result()
            flying.add(future := start(timeline, payload))
            future.add_done_callback(done.put)
            count += 1
        for future in flying:
            future.result()
        return {"count": count, "seconds": time.monotonic() - began}


class Asynchronous:
    def __init__(self):
        self.streams = []

    async def open(self, request):
        self.client = open_client(tidemark.AsyncClient, request)
        return {}

    async def append(self, request):
        futures = submissions(self.client, request)
        results = []
        for future in list(futures) if request.get("pipelined") else futures:
            await asyncio.wait([future])
            results.append(result_line(future))
        return {"results": results}

    async def read(self, request):
        return {"messages": [message_line(message) async for message in open_read(self.client, request)]}

    async def page(self, request):
        return page_line(await read_page(self.client, request))

    async def sync(self, request):
        return sync_line(await sync_once(self.client, request))

    async def sync_all(self, request):
        return {"news": [news_line(news) async for news in self.client.sync_all(**sync_options(request))]}

    async def ack(self, request):
        return {"read_seq_id": (await acknowledge(self.client, request)).read_seq_id}

    async def join(self, request):
        await self.client.set_participants(request["timeline"], add=request["users"], timeout=60)
        listed = self.client.participants(request["timeline"], page_size=request["page_size"], timeout=60)
        return {"users": [participant.user async for participant in listed]}

    async def tail(self, request):
        async def forward():
            try:
                async for item in open_stream(self.client, request):
                    for line in stream_lines(item):
                        say({"stream": request["stream"], **line})
            except tidemark.TidemarkError as error:
                say({"stream": request["stream"], **error_line(error)})

        self.streams.append(asyncio.create_task(forward()))
        return {}

    changes = tail

    async def bench(self, request):
        if not request.get("unary"):
            return await self.measure(request, self.client.append)
        async with grpc.aio.insecure_channel(request["endpoint"]) as channel:
            stub = TimelineServiceStub(channel)
            return await self.measure(request, lambda *append: stub.Append(unary_request(*append)))

    async def measure(self, request, start):
        load = bench_load(request)

        async def work():
            count = 0
            for timeline, payload in load:
                await start(timeline, payload)
                count += 1
            return count

        began = time.monotonic()
        counts = await asyncio.gather(*(work() for _ in range(request["in_flight"])))
        return {"count": sum(counts), "seconds": time.monotonic() - began}


def main():
    driver = Synchronous()
    for line in sys.stdin:
        request = json.loads(line)
        try:
            say(getattr(driver, request["op"])(request))
        except tidemark.TidemarkError as error:
            say(error_line(error))


async def main_async():
    driver = Asynchronous()
    while line := await asyncio.to_thread(sys.stdin.readline):
        request = json.loads(line)
        try:
            say(await getattr(driver, request["op"])(request))
        except tidemark.TidemarkError as error:
            say(error_line(error))


if sys.argv[1:] == ["async"]:
    asyncio.run(main_async())
else:
    main()
