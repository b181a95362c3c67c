"""Checks that the headers of cloud SDKs, package managers and players do not make them count as signed in."""

import json
import threading
from collections import Counter
from functools import partial
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

from node import ORIGIN_PORT, SITE, Node
from system import expect, install_debian_packages, run

REPEATS = 3
BOTO = f"""
import boto3, botocore.config
config = botocore.config.Config(signature_version=botocore.UNSIGNED)
boto3.client("s3", endpoint_url="{SITE}", config=config).get_object(Bucket="boto3", Key="data")
"""
# Each client requests a path that starts with its name.
COMMANDS = {
    "boto3": ["/usr/bin/python3", "-c", BOTO],
    "pip": ["/usr/bin/python3", "-m", "pip", "--isolated", "--no-cache-dir", "--disable-pip-version-check",
            "index", "versions", "--index-url", f"{SITE}/pip", "demo"],
    "npm": ["npm", "view", "--no-update-notifier", "--cache", "cache", "--registry", f"{SITE}/npm", "demo"],
    "apt": ["/usr/lib/apt/apt-helper", "-o", "Acquire::http::Proxy=DIRECT", "download-file", f"{SITE}/apt/Release", "file"],
    "ffmpeg": ["ffmpeg", "-f", "u8", "-i", f"{SITE}/ffmpeg/audio", "-f", "null", "-"],
}
PACKAGE = {"name": "demo", "dist-tags": {"latest": "1.0.0"}, "versions": {"1.0.0": {"version": "1.0.0", "dist": {}}}}


class Origin(BaseHTTPRequestHandler):
    """Sends responses that are neither static files nor `public`, so that only anonymous visitors get hits."""

    requests = Counter()

    def do_GET(self):
        client = self.path.split("/")[1]
        self.requests[client] += 1
        body = json.dumps(PACKAGE) if client == "npm" else '<a href="demo-1.0.tar.gz">demo</a>'
        self.send_response(200)
        self.send_header("Cache-Control", "max-age=600")
        self.send_header("Content-Type", "application/json" if client == "npm" else "text/html")
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body.encode())

    def log_message(self, *_):
        """Keeps the access log out of the report."""


def install():
    install_debian_packages(["ffmpeg", "python3-boto3", "python3-pip"])


def check(directory, logs, record):
    with ThreadingHTTPServer(("127.0.0.1", ORIGIN_PORT), Origin) as origin, Node(logs / "node.log") as node:
        threading.Thread(target=origin.serve_forever, daemon=True).start()
        node.start_service(f"neurod localhost:{ORIGIN_PORT}")
        for client in COMMANDS:
            record(f"{client} gets hits", partial(fetch, client, directory))
        origin.shutdown()


def fetch(client, directory):
    for repeat in range(REPEATS):
        empty = directory / f"{client}{repeat}"
        empty.mkdir()
        run(*COMMANDS[client], cwd=empty)
    result = f"{Origin.requests[client]} of {REPEATS} requests reached the origin"
    expect(Origin.requests[client] == 1, result)
    return result
