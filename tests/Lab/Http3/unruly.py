"""unruly.py stall COUNT | odd | order: HTTP/3 clients that test a node on 127.0.0.1:443, and its server on port 8080.

The server responds to /large with 10 MB, to those of TYPES with 100 kB, never to /silent, and otherwise with the request as it arrived.
"""
import asyncio
import itertools
import random
import re
import resource
import select
import socket
import ssl
import sys
import threading
import time

from aioquic import tls
from aioquic.buffer import encode_uint_var
from aioquic.h3.connection import H3Connection, encode_frame
from aioquic.h3.events import DataReceived, HeadersReceived
from aioquic.quic.configuration import QuicConfiguration
from aioquic.quic.connection import QuicConnection
from aioquic.quic.events import HandshakeCompleted, StreamReset

NODE = ("127.0.0.1", 443)
CANCELLED, EXCESSIVE_LOAD, MALFORMED, ALERT = 0x10C, 0x107, 0x10E, 0x100
CONTROL_STREAM, PRIORITY_UPDATE = 2, 0xF0700
waiting = set()
TYPES = {b" /photo ": b"image/gif", b" /events ": b"text/event-stream", b" /data ": b"application/json"}


async def respond(reader, writer):
    try:
        request = await reader.readuntil(b"\r\n\r\n")
        if b" /silent " in request:
            waiting.add(writer)
            await reader.read()
        elif b" /large " in request:
            writer.write(b"HTTP/1.1 200 OK\r\nContent-Length: 10000000\r\n\r\n")
            for _ in range(200):
                writer.write(bytes(50_000))
                await writer.drain()
        elif kind := next((kind for path, kind in TYPES.items() if path in request), None):
            writer.write(b"HTTP/1.1 200 OK\r\nConnection: close\r\nContent-Type: " + kind + b"\r\n\r\n" + bytes(100_000))
        else:
            if b"chunked" in request:
                request += await reader.readuntil(b"\r\n\r\n")
            writer.write(b"HTTP/1.1 200 OK\r\nConnection: close\r\n\r\n" + request)
    except (OSError, EOFError):
        pass
    waiting.discard(writer)
    writer.close()


class Client:
    def __init__(self, protocol="h3", **options):
        settings = QuicConfiguration(alpn_protocols=[protocol], verify_mode=ssl.CERT_NONE, server_name="localhost", **options)
        self.socket = socket.socket(type=socket.SOCK_DGRAM)
        self.quic = QuicConnection(configuration=settings)
        self.quic.connect(NODE, time.monotonic())
        self.http = H3Connection(self.quic)
        self.events = []
        self.until(lambda: self.find(HandshakeCompleted) or self.error)

    @property
    def error(self):
        """The public event follows only after a draining period."""
        return self.quic._close_event and self.quic._close_event.error_code

    def find(self, kind, stream=None):
        return [each for each in self.events if isinstance(each, kind) and getattr(each, "stream_id", None) == stream]

    def flush(self):
        for datagram, _ in self.quic.datagrams_to_send(time.monotonic()):
            self.socket.sendto(datagram, NODE)

    def step(self):
        self.flush()
        poll = select.poll()
        poll.register(self.socket, select.POLLIN)
        if poll.poll(5):
            self.quic.receive_datagram(self.socket.recv(2000), NODE, time.monotonic())
        elif self.quic.get_timer():
            self.quic.handle_timer(time.monotonic())
        while event := self.quic.next_event():
            self.events += [event, *self.http.handle_event(event)]

    def until(self, condition):
        deadline = time.monotonic() + 30
        while not (result := condition()):
            assert not self.error and time.monotonic() < deadline, f"timed out or closed: {self.quic._close_event}"
            self.step()
        return result

    def request(self, path=b"/", method=b"GET", fields=(), end=True):
        stream = self.quic.get_next_available_stream_id()
        start = [(b":method", method), (b":scheme", b"https"), (b":authority", b"localhost"), (b":path", path)]
        self.http.send_headers(stream, [*start, *fields], end)
        return stream

    def read(self, stream):
        self.until(lambda: any(each.stream_ended for each in self.find((DataReceived, HeadersReceived), stream)))
        return b"".join(each.data for each in self.find(DataReceived, stream))

    def update(self, stream, priority):
        self.quic.send_stream_data(CONTROL_STREAM, encode_frame(PRIORITY_UPDATE, encode_uint_var(stream) + priority))

    def refusal(self, stream):
        self.until(lambda: self.error or self.find(StreamReset, stream))
        return self.error or self.find(StreamReset, stream)[0].error_code


def stall(count):
    """Each client falls silent: in a download, within a head, or in an upload."""
    for number in range(count):
        client = Client()
        if number % 4 < 2:
            stream = client.request(b"/large")
            client.until(lambda: client.find(HeadersReceived, stream))
        elif number % 4 == 2:
            client.quic.send_stream_data(0, b"\x01\x7f\xff\x00\x00")
        else:
            client.http.send_data(client.request(b"/silent", b"POST", end=False), bytes(2000), False)
        client.flush()
        client.socket.close()
    began = time.monotonic()
    client = Client()
    assert client.read(client.request()).startswith(b"GET / ")
    print(f"served in {1000 * (time.monotonic() - began):.0f} ms")


def unusual_requests():
    client = Client()
    stream = client.request(fields=[(b"cookie", b"a=1"), (b"cookie", b"b=2")], end=False)
    client.read(client.request())
    client.quic.send_stream_data(stream, b"", end_stream=True)
    seen = client.read(stream)
    assert b"a=1; b=2" in seen and b"chunked" not in seen, seen

    stream = client.request(method=b"POST", end=False)
    client.http.send_data(stream, b"body", False)
    client.http.send_headers(stream, [(b"x-end", b"1")], True)
    assert client.read(stream).endswith(b"4\r\nbody\r\n0\r\nx-end: 1\r\n\r\n")
    assert client.read(client.request(method=b"HEAD")) == b""
    assert client.refusal(client.request(fields=[(b"host", b"other")])) == MALFORMED

    for cancel, method in (client.quic.stop_stream, b"GET"), (client.quic.reset_stream, b"POST"):
        stream = client.request(b"/silent", method, end=method == b"GET")
        client.until(lambda: waiting)
        cancel(stream, CANCELLED)
        client.until(lambda: not waiting)
    # More than may be open at once, so each must return its place.
    for _ in range(120):
        stream = client.request(b"/large")
        client.until(lambda: client.find(DataReceived, stream))
        client.quic.stop_stream(stream, CANCELLED)
        client.events.clear()


def violations():
    assert Client(protocol="h2").error == ALERT + 120
    for field in (b"transfer-encoding", b"chunked"), (b"content-length", b"5"), (b"Upper", b"case"):
        client = Client()
        assert client.refusal(client.request(fields=[field])) == MALFORMED, field
    client = Client()
    stream = client.request(fields=[(b"x", b"a\r\ninjected: 1")])
    client.until(lambda: client.error or client.find((StreamReset, HeadersReceived), stream))
    assert not client.find(HeadersReceived, stream) or b"injected" not in client.read(stream)

    client = Client()
    key_update = b"\x18\x00\x00\x01\x00"
    client.quic._crypto_streams[tls.Epoch.ONE_RTT].sender.write(key_update)
    assert client.until(lambda: client.error) == ALERT + 10

    client = Client()
    for _ in range(3000):
        streams = [client.request(b"/silent", b"POST", end=False) for _ in range(20)]
        client.step()
        for stream in streams:
            client.quic.reset_stream(stream, CANCELLED)
        client.until(lambda: client.error or (client.find(StreamReset, stream) and client.quic._remote_max_streams_bidi > stream / 4 + 21))
        client.events.clear()
        if client.error:
            break
    assert client.error == EXCESSIVE_LOAD, client.error


def order(*requests, early=(), late=(), size=None):
    """Returns the runs of data as (stream letter, bytes). The connection's window is closed until the responses wait in the node."""
    client = Client(max_data=1, max_stream_data=1 << 24)
    raise_limits, client.quic._write_connection_limits = client.quic._write_connection_limits, lambda **_: None
    for update in early:
        client.update(*update)
    for path, priority in requests:
        client.request(path, fields=[(b"priority", priority)] if priority else [])
    ready = time.monotonic() + 0.7
    client.until(lambda: time.monotonic() > ready)
    for update in late:
        client.update(*update)
    client.flush()
    parts = []

    def is_complete():
        parts.extend(("abc"[each.stream_id // 4], len(each.data)) for each in client.events if isinstance(each, DataReceived) and each.data)
        client.events.clear()
        # A small window keeps the socket from overflowing, so no packet is lost and repeated out of order.
        window = client.quic._local_max_data
        window.value = max(window.value, window.used + 20_000)
        return sum(length for _, length in parts) >= (size or 100_000 * len(requests))

    def write_limits(**arguments):
        window = client.quic._local_max_data
        used, window.used = window.used, 0
        raise_limits(**arguments)
        window.used = used

    client.quic._write_connection_limits = write_limits
    client.until(is_complete)
    return [(name, sum(length for _, length in run)) for name, run in itertools.groupby(parts, lambda part: part[0])]


def priorities():
    def expect(pattern, *requests, **options):
        names = "".join(name for name, _ in order(*requests, **options))
        assert re.fullmatch(pattern, names), (requests, options, names)

    def photos(*values):
        return [(b"/photo", value) for value in values]

    order(*photos(None))
    turns = "[ab]{10,}"
    expect("cba", *photos(b"u=5", None, b"u=1"))
    expect("abc", *photos(b"u=2", b"u=2", b"u=2"))
    expect(turns, *photos(None, None))
    expect(turns, (b"/data", b"i"), (b"/data", b"u=0,,"))
    expect("ab", *photos(b"i", b"i"))
    expect("bca", *photos(b"u=2", b"u=7", b"u=7"), early=[(4, b"u=0")], late=[(8, b"u=1")])
    expect("b", (b"/silent", b"u=0"), (b"/photo", b"u=7"), size=100_000)
    expect(turns, (b"/photo", b"u=0"), (b"/events", b"u=7"))
    runs = order((b"/large", b"u=0"), (b"/photo", b"u=7"), size=1_300_000)
    assert sum(length for name, length in runs if name == "b") == 100_000, runs

    # An update whose bytes arrive one by one, and then a flood.
    client = Client()
    for byte in encode_frame(PRIORITY_UPDATE, b"\0u=1"):
        client.quic.send_stream_data(CONTROL_STREAM, bytes([byte]))
        client.read(client.request())
    for _ in range(5000):
        client.update(0, b"u=1")
    assert client.until(lambda: client.error) == EXCESSIVE_LOAD


def noise(chance):
    client = Client(max_stream_data=chance.choice([10, 100_000]))
    client.http.handle_event = lambda _: []
    streams = [client.request(chance.choice([b"/", b"/large", b"/silent"]), b"POST", end=False) for _ in range(6)]
    actions = [
        lambda stream: client.http.send_data(stream, bytes(chance.randrange(3000)), chance.random() < 0.5),
        lambda stream: client.http.send_headers(stream, [(b"x-end", b"1")], chance.random() < 0.5),
        lambda stream: client.quic.reset_stream(stream, CANCELLED),
        lambda stream: client.quic.stop_stream(stream, CANCELLED),
        lambda stream: client.quic.send_stream_data(stream, bytes(chance.choices(range(8), k=chance.randrange(5))), chance.random() < 0.3),
    ]
    control_streams, unopened = [2, 3, 6, 7, 14], [40]
    for _ in range(20):
        try:
            chance.choice(actions)(chance.choice(5 * streams + control_streams + unopened))
        except Exception:
            continue  # aioquic refuses the action in this state.
        if chance.random() < 0.5 and not client.error:
            client.step()
    client.quic.close()
    client.flush()


resource.setrlimit(resource.RLIMIT_NOFILE, (resource.getrlimit(resource.RLIMIT_NOFILE)[1],) * 2)
loop = asyncio.new_event_loop()
server = loop.run_until_complete(asyncio.start_server(respond, "127.0.0.1", 8080, backlog=4096))
threading.Thread(target=loop.run_forever, daemon=True).start()
if sys.argv[1] == "stall":
    stall(int(sys.argv[2]))
elif sys.argv[1] == "order":
    priorities()
else:
    unusual_requests()
    violations()
    for seed in range(200):
        noise(random.Random(seed))
    stall(0)
