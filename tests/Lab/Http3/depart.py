"""depart.py ADDRESS COUNT: posts to https://lab.test/jobs/N.php, and closes each connection at once. Odd numbers are incomplete."""
import asyncio
import ssl
import sys

from aioquic.asyncio import QuicConnectionProtocol, connect
from aioquic.h3.connection import H3Connection
from aioquic.quic.configuration import QuicConfiguration


class Caller(QuicConnectionProtocol):
    def quic_event_received(self, event):
        """Ignores the response."""


async def post(address, job):
    settings = QuicConfiguration(alpn_protocols=["h3"], server_name="lab.test", verify_mode=ssl.CERT_NONE)
    head = {":method": "POST", ":scheme": "https", ":authority": "lab.test", ":path": f"/jobs/{job}.php", "content-length": "2"}
    is_complete = job % 2 == 0
    async with connect(address, 443, configuration=settings, create_protocol=Caller) as client:
        http = H3Connection(client._quic)
        await client.ping()
        http.send_headers(0, [(name.encode(), value.encode()) for name, value in head.items()])
        http.send_data(0, b"ab" if is_complete else b"a", end_stream=is_complete)
        # The pacer could hold the request back until the connection has closed.
        client._quic._loss._pacer.packet_time = None
        client.transmit()
        client.close()


for number in range(int(sys.argv[2])):
    asyncio.run(post(sys.argv[1], number))
