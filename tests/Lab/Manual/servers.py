"""Stand-ins for the servers of the how-to pages. The server at 10.0.0.2N is named sN.

The arguments are the path of a Unix socket, a self-signed certificate, and the mail servers' certificate. Each key is in FILE.key.
"""
import socket
import socketserver
import ssl
import sys
import threading
from concurrent.futures import ThreadPoolExecutor
from http.server import BaseHTTPRequestHandler

import grpc

LMTP_PORT = 24
MAIL_TLS_PORTS = (10993, 10995)


def read_proxy_header(stream):
    """Returns the client's IPv4 address from a PROXY header of version 2, or None for a health check."""
    header = stream.read(16)
    if not header.startswith(b"\r\n\r\n\0\r\nQUIT\n"):
        raise ConnectionError("no PROXY header")
    addresses = stream.read(int.from_bytes(header[14:], "big"))
    return socket.inet_ntoa(addresses[:4]) if addresses else None


class Web(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"

    def do_GET(self):
        name = "s1" if self.connection.family == socket.AF_UNIX else "s" + self.connection.getsockname()[0][-1]
        if self.headers["Upgrade"]:
            self.respond(101, Connection="Upgrade", Upgrade="websocket")
            self.close_connection = True
        elif self.path == "/api/authz/forward-auth":
            self.respond(302, Location="https://auth.example.com/")
        elif self.path.startswith("/news/"):
            self.respond(200, name + "\n", **{"Cache-Control": "max-age=600"})
        elif self.path.split("?")[0].endswith("/headers"):
            self.respond(200, f"{self.requestline}\n{self.headers}")
        else:
            self.respond(503 if name == "s1" and self.path.startswith("/report") else 200, name + "\n")

    def do_POST(self):
        self.rfile.read(int(self.headers["Content-Length"] or 0))
        self.do_GET()

    def log_message(self, *_):
        pass

    def respond(self, status, body="", **headers):
        self.send_response(status)
        for name, value in headers.items():
            self.send_header(name, value)
        if status != 101:
            self.send_header("Content-Length", len(body))
        self.end_headers()
        self.wfile.write(body.encode())


class ProxiedWeb(Web):
    def handle(self):
        self.client = read_proxy_header(self.rfile)
        super().handle()

    def do_GET(self):
        self.respond(200, f"{self.client}\n")


class Mail(socketserver.BaseRequestHandler):
    def handle(self):
        connection = self.request
        port = connection.getsockname()[1]
        if port != LMTP_PORT:
            # Unbuffered, because a TLS handshake may follow.
            read_proxy_header(connection.makefile("rb", 0))
        if port in MAIL_TLS_PORTS:
            connection = mail_context.wrap_socket(connection, server_side=True)
        connection.sendall(self.greeting + b"\r\n")
        for line in connection.makefile("rb"):
            connection.sendall(self.reply(line.split()) + b"\r\n")


class Smtp(Mail):
    greeting = b"220 mail.example.com ESMTP"

    def reply(self, words):
        return b"221 Bye" if words[0] == b"QUIT" else b"250 2.0.0 Ok"


class Imap(Mail):
    greeting = b"* OK ready"

    def reply(self, words):
        return (b"* BYE" if words[1] == b"LOGOUT" else b"* CAPABILITY IMAP4rev1") + b"\r\n" + words[0] + b" OK done"


class Pop3(Mail):
    greeting = b"+OK ready"

    def reply(self, words):
        return b"+OK\r\n." if words[0] == b"CAPA" else b"+OK"


SERVING = b"\x08\x01"
health = grpc.method_handlers_generic_handler("grpc.health.v1.Health", {"Check": grpc.unary_unary_rpc_method_handler(lambda *_: SERVING)})
rpc = grpc.server(ThreadPoolExecutor(), [health])
rpc.add_insecure_port("0.0.0.0:50051")
rpc.start()

socketserver.TCPServer.request_queue_size = 128
mail_context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
mail_context.load_cert_chain(sys.argv[3], sys.argv[3] + ".key")
web = {8080: Web, 8081: ProxiedWeb, 9091: Web}
mail = {LMTP_PORT: Smtp, 10025: Smtp, 10587: Smtp, 10143: Imap, 10993: Imap, 10110: Pop3, 10995: Pop3}
for port, handler in (web | mail).items():
    threading.Thread(target=socketserver.ThreadingTCPServer(("", port), handler).serve_forever).start()
context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
context.load_cert_chain(sys.argv[2], sys.argv[2] + ".key")
secure = socketserver.ThreadingTCPServer(("", 8443), Web)
secure.socket = context.wrap_socket(secure.socket, server_side=True, do_handshake_on_connect=False)
threading.Thread(target=secure.serve_forever).start()
socketserver.ThreadingUnixStreamServer(sys.argv[1], Web).serve_forever()
