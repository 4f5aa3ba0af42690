"""A stand-in for the zones and DNS records of Cloudflare's API v4, on 127.0.0.1:8787. GET /records lists all records."""
import json
import uuid
from http.server import BaseHTTPRequestHandler, HTTPServer
from urllib.parse import parse_qsl, urlsplit

ZONES = {"example.test": "parent", "sub.example.test": "child"}
records = {}


class Api(BaseHTTPRequestHandler):
    def respond(self, status, text):
        self.send_response(status)
        self.end_headers()
        self.wfile.write(text.encode())

    def succeed(self, result):
        self.respond(200, json.dumps({"success": True, "errors": [], "result": result}))

    def fail(self, status, code, message):
        self.respond(status, json.dumps({"success": False, "errors": [{"code": code, "message": message}], "result": None}))

    def route(self):
        url = urlsplit(self.path)
        query = dict(parse_qsl(url.query))
        match [self.command, *url.path.split("/")[1:]]:
            case ["GET", "records"]:
                self.respond(200, "".join("{zone} {name} {type} {content}\n".format(**each) for each in records.values()))
            case _ if self.headers["Authorization"] != "Bearer good-token":
                self.fail(403, 9109, "Invalid access token")
            case ["GET", "v4", "zones"]:
                self.succeed([{"id": zone, "name": name} for name, zone in ZONES.items() if name == query["name"]])
            case ["GET", "v4", "zones", zone, "dns_records"]:
                self.succeed([
                    {"id": key, **each} for key, each in records.items()
                    if (each["zone"], each["name"]) == (zone, query["name.exact"])
                    and query["content.contains"].lower() in each["content"].lower()])
            case ["POST", "v4", "zones", zone, "dns_records"]:
                self.create({"zone": zone, **json.loads(self.rfile.read(int(self.headers["Content-Length"])))})
            case ["DELETE", "v4", "zones", _, "dns_records", key]:
                del records[key]
                self.succeed({"id": key})
            case _:
                self.respond(502, "<html>Bad gateway</html>")

    def create(self, record):
        if record in records.values():
            self.fail(400, 81058, "An identical record already exists.")
        else:
            records[uuid.uuid4().hex] = record
            self.succeed(record)

    do_GET = do_POST = do_DELETE = route


HTTPServer(("127.0.0.1", 8787), Api).serve_forever()
