"""Passes HTTP/2 connections on as HTTP/3, stream by stream, to the loopback port in :authority. Prints its port; ends with its input."""
import asyncio
import ssl
import sys

import aioquic.asyncio
import h2.config
import h2.connection
import h2.events
import h2.exceptions
import h2.settings
from aioquic.h3.connection import FrameType, H3Connection
from aioquic.h3.events import HeadersReceived
from aioquic.quic.configuration import QuicConfiguration
from aioquic.quic.events import ConnectionTerminated, StopSendingReceived, StreamReset

CANCELLED = 0x10C


class Http(H3Connection):
    """aioquic itself ignores GOAWAY."""
    is_going_away = False

    def _handle_control_frame(self, frame_type, frame_data):
        self.is_going_away |= frame_type == FrameType.GOAWAY
        super()._handle_control_frame(frame_type, frame_data)


class Upstream(aioquic.asyncio.QuicConnectionProtocol):
    def __init__(self, quic, client, writer):
        super().__init__(quic)
        self.http = Http(quic)
        self.client = client
        self.writer = writer
        self.streams = {}
        self.client_streams = {}
        self.responded = set()
        self.stopped = set()
        self.finished = set()
        self.trailers = {}

    def forward(self, event):
        stream = self.streams.get(getattr(event, "stream_id", None))
        if isinstance(event, h2.events.DataReceived):
            self.client.acknowledge_received_data(event.flow_controlled_length, event.stream_id)
        if isinstance(event, h2.events.RequestReceived):
            stream = self.streams[event.stream_id] = self._quic.get_next_available_stream_id()
            self.client_streams[stream] = event.stream_id
            self.http.send_headers(stream, [tuple(field) for field in event.headers])
        elif stream in self.stopped:
            pass
        elif isinstance(event, h2.events.DataReceived):
            self.http.send_data(stream, event.data, end_stream=False)
        elif isinstance(event, h2.events.StreamEnded):
            self._quic.send_stream_data(stream, b"", end_stream=True)
            self.stopped.add(stream)
        elif isinstance(event, h2.events.StreamReset):
            self._quic.reset_stream(stream, CANCELLED)

    def quic_event_received(self, event):
        try:
            if isinstance(event, StopSendingReceived):
                self.stopped.add(event.stream_id)
            elif isinstance(event, StreamReset):
                self.finished.add(event.stream_id)
                self.client.reset_stream(self.client_streams[event.stream_id], error_code=2)
            for part in self.http.handle_event(event):
                if part.stream_ended:
                    self.finished.add(part.stream_id)
                self.respond(self.client_streams[part.stream_id], part)
        except h2.exceptions.StreamClosedError:
            pass
        self.writer.write(self.client.data_to_send())
        if isinstance(event, ConnectionTerminated):
            self.writer.close()
        elif self.http.is_going_away and self.finished.issuperset(self.client_streams):
            # The proxy leaves the close to the client, because only the client knows when it has read everything.
            self.close()

    def respond(self, stream, part):
        if not isinstance(part, HeadersReceived):
            for start in range(0, len(part.data), 16384):
                self.client.send_data(stream, part.data[start:start + 16384])
        elif stream in self.responded:
            self.trailers[stream] = part.headers
        else:
            self.responded.add(stream)
            self.client.send_headers(stream, part.headers)
        if part.stream_ended and stream in self.trailers:
            self.client.send_headers(stream, self.trailers[stream], end_stream=True)
        elif part.stream_ended:
            self.client.end_stream(stream)


async def serve(reader, writer):
    client = h2.connection.H2Connection(h2.config.H2Configuration(client_side=False))
    client.local_settings = h2.settings.Settings(False, {h2.settings.SettingCodes.ENABLE_CONNECT_PROTOCOL: 1})
    client.initiate_connection()

    async def read_events():
        while data := await reader.read(65536):
            for event in client.receive_data(data):
                yield event
            writer.write(client.data_to_send())

    events = read_events()
    while not isinstance(first := await anext(events), h2.events.RequestReceived):
        pass
    port = int(dict(first.headers)[b":authority"].split(b":")[1])
    settings = QuicConfiguration(alpn_protocols=["h3"], verify_mode=ssl.CERT_NONE)
    async with aioquic.asyncio.connect(
            "127.0.0.1", port, configuration=settings, create_protocol=lambda quic, **_: Upstream(quic, client, writer)) as upstream:
        upstream.forward(first)
        upstream.transmit()
        async for event in events:
            upstream.forward(event)
            upstream.transmit()


async def main():
    server = await asyncio.start_server(serve, "127.0.0.1", 0)
    print(server.sockets[0].getsockname()[1], flush=True)
    await asyncio.to_thread(sys.stdin.read)


asyncio.run(main())
