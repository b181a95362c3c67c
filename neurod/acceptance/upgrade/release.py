"""What the scripts in this directory share: an origin server, and the command-line client of any build."""

import os
import subprocess
import threading
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

from launcher import API_TIMEOUT_SECONDS, Failure, Node


class Pages(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    server: "Origin"

    def do_GET(self) -> None:
        body = f"{self.path} {self.server.edition}".encode()
        self.send_response(200)
        self.send_header("Cache-Control", "max-age=3600")
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def log_message(self, *_: object) -> None:
        """Keeps the requests out of the output."""


class Origin(ThreadingHTTPServer):
    """Answers every request with its path and the current `edition`, until the context ends."""

    def __init__(self, port: int) -> None:
        super().__init__(("127.0.0.1", port), Pages)
        self.edition = 0
        threading.Thread(target=self.serve_forever, daemon=True).start()

    def __exit__(self, *_: object) -> None:
        self.shutdown()
        self.server_close()


def neuroctl(checkout: Path, node: Node, *arguments: object, tolerated: str | None = None) -> str:
    """Runs a checkout's neuroctl against a node, and returns what it prints. It may fail with the `tolerated` text."""
    variables = os.environ | node.env | {"NEURO_DATA_DIR": str(node.home / "data")}
    result = subprocess.run(
        [checkout / "bin/neuroctl", *map(str, arguments)],
        env=variables,
        capture_output=True,
        text=True,
        timeout=API_TIMEOUT_SECONDS,
        stdin=subprocess.DEVNULL,
        check=False,
    )
    if result.returncode != 0 and not (tolerated and tolerated in result.stdout + result.stderr):
        raise Failure(f"neuroctl {arguments[0]} failed:\n{result.stdout}{result.stderr}\n{node.output()}")
    return result.stdout
