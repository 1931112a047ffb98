"""Stands in for three services that the guide names, on port 443: Docker Hub, the directory of Let's Encrypt, and healthchecks.io.

usage: internet.py ADDRESS CERTIFICATE KEY IMAGES PEBBLE_URL
IMAGES has an OCI layout for each official image. Each request is printed with its host.
"""
import http.server
import json
import pathlib
import re
import ssl
import sys
import urllib.request

address, certificate, key, images, pebble_url = sys.argv[1:]


def read_image(path):
    """Returns the body and the headers for a manifest or a blob, or None."""
    match = re.fullmatch(r"/v2/library/(\w+)/(manifests|blobs)/([\w:.]+)", path)
    if not match:
        return None
    name, kind, reference = match.groups()
    layout = pathlib.Path(images, name)
    headers = {}
    if kind == "manifests":
        manifest = json.loads((layout / "index.json").read_text())["manifests"][0]
        if reference not in (manifest["digest"], manifest["annotations"]["org.opencontainers.image.ref.name"]):
            return None
        reference = manifest["digest"]
        headers["Content-Type"] = manifest["mediaType"]
    headers["Docker-Content-Digest"] = reference
    return (layout / "blobs" / reference.replace(":", "/")).read_bytes(), headers


def read_directory():
    """Pebble has its directory at another path. The URLs in it take the client to Pebble itself."""
    opener = urllib.request.build_opener(
        urllib.request.ProxyHandler({}), urllib.request.HTTPSHandler(context=ssl.create_default_context(cafile=certificate)))
    with opener.open(pebble_url) as response:
        return response.read(), {"Content-Type": "application/json"}


class Handler(http.server.BaseHTTPRequestHandler):
    def find(self):
        host = self.headers["Host"]
        if host == "registry-1.docker.io":
            return (b"{}", {}) if self.path == "/v2/" else read_image(self.path)
        if (host, self.path) == ("acme-v02.api.letsencrypt.org", "/directory"):
            return read_directory()
        return (b"OK", {}) if host == "hc-ping.com" else None

    def do_GET(self):
        found = self.find()
        body, headers = found or (b"", {})
        self.send_response(200 if found else 404)
        for name, value in {**headers, "Content-Length": len(body)}.items():
            self.send_header(name, value)
        self.end_headers()
        if self.command == "GET":
            self.wfile.write(body)

    do_HEAD = do_GET

    def log_request(self, code="-", size="-"):
        print(self.command, self.headers["Host"] + self.path, code, flush=True)


server = http.server.ThreadingHTTPServer((address, 443), Handler)
tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
tls.load_cert_chain(certificate, key)
server.socket = tls.wrap_socket(server.socket, server_side=True, do_handshake_on_connect=False)
server.serve_forever()
