"""A stand-in for the zones of PowerDNS's HTTP API, on 127.0.0.1:8787. GET /records lists all records."""
import json
from http.server import BaseHTTPRequestHandler, HTTPServer

zones = {"example.com.": {}, "sub.example.test.": {}}


class Api(BaseHTTPRequestHandler):
    def respond(self, status, text="", reason=None):
        self.send_response(status, reason)
        self.end_headers()
        self.wfile.write(text.encode())

    def route(self):
        key = self.headers["X-API-Key"]
        match [self.command, *self.path.split("/")[1:]]:
            case ["GET", "records"]:
                self.respond(200, "".join(
                    f"{zone} {name} {each['ttl']} {record['content']}\n"
                    for zone, sets in zones.items() for name, each in sets.items() for record in each["records"]))
            case _ if key != "good-token":
                # PowerDNS does not repeat the key, but the errors of hosters that take it in the URL do.
                self.respond(401, reason=f"Unauthorized {key}")
            case ["GET", "api", "v1", "servers", "localhost", "zones", zone] if zone in zones:
                self.respond(200, json.dumps({"name": zone, "kind": "Native", "rrsets": list(zones[zone].values())}))
            case ["PATCH", "api", "v1", "servers", "localhost", "zones", zone] if zone in zones:
                for each in json.loads(self.rfile.read(int(self.headers["Content-Length"])))["rrsets"]:
                    zones[zone].pop(each["name"], None)
                    if each.pop("changetype") == "REPLACE" and each["records"]:
                        zones[zone][each["name"]] = each
                self.respond(204)
            case _:
                self.respond(404, "Not Found")

    do_GET = do_PATCH = route


HTTPServer(("127.0.0.1", 8787), Api).serve_forever()
