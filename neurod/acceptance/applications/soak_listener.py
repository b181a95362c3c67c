"""The soak's site that keeps moving to another port, while the other sites' visitors must notice nothing."""

import http.client
import itertools
import socket
import threading
import time
from contextlib import closing
from functools import partial
from http.server import BaseHTTPRequestHandler
from typing import TYPE_CHECKING, Any

from browser import NETWORK_ERRORS
from launcher import Failure
from system import expect

if TYPE_CHECKING:
    from soak import Server, Soak

HOST = "moving.localhost"
PORTS = 8091, 8092
TIMEOUT_SECONDS = 60
FIRST_HALF, SECOND_HALF = b"before the change, ", b"and after it"
BODY = FIRST_HALF + SECOND_HALF


class HalvesOrigin(BaseHTTPRequestHandler):
    """Sends the second half of /held only once the listener has changed."""

    def __init__(self, site: "MovingSite", *arguments: Any) -> None:
        self.has_moved = site.has_moved
        super().__init__(*arguments)

    def do_GET(self) -> None:
        self.send_response_only(200)
        self.send_header("Content-Length", str(len(BODY)))
        self.end_headers()
        self.wfile.write(FIRST_HALF)
        if self.path != "/held" or self.has_moved.wait(TIMEOUT_SECONDS):
            self.wfile.write(SECOND_HALF)


class MovingSite:
    """A site with a listener of its own, whose port changes on one node after another."""

    def __init__(self, soak: "Soak", origin_port: int, other_host: str) -> None:
        """`other_host` is a site that must not be served on this site's port."""
        self.soak, self.origin_port, self.other_host = soak, origin_port, other_host
        self.ports = dict.fromkeys((server.id for server in soak.servers), PORTS)
        self.turns = itertools.cycle(soak.servers)
        self.has_moved = threading.Event()
        soak.serve(origin_port, partial(HalvesOrigin, self))

    def settings(self, server: "Server") -> dict[str, object]:
        return {
            "hosts": HOST,
            "origin": f"http://127.0.0.1:{self.origin_port}",
            "http": "serve",
            "cache": "off",
            "listen": [{"http": f"{server.address}:{self.ports[server.id][0]}"}],
        }

    def move(self) -> None:
        """Changes the next node's port. The attempt may fail only if that node is down for a part of it."""
        server, start = next(self.turns), time.monotonic()
        if server.was_down_since(start):
            return
        self.has_moved = threading.Event()
        try:
            self._move_during_a_response(server)
            self.soak.count("listener changes")
        except (Failure, *NETWORK_ERRORS) as failure:
            if not server.was_down_since(start):
                raise
            self.soak.count("listener changes that a kill or a restart interrupted", f"n{server.id}: {failure!r}")
        finally:
            self.has_moved.set()

    def _move_during_a_response(self, server: "Server") -> None:
        old, new = self.ports[server.id]
        with closing(http.client.HTTPConnection(server.address, old, TIMEOUT_SECONDS)) as connection:
            connection.request("GET", "/held", headers={"Host": HOST})
            held = connection.getresponse()

            self.ports[server.id] = new, old
            self.soak.configure(server)
            status, text = server.request("POST", "/admin/reload")
            expect(status < 300, f"the reload of n{server.id} got status {status}: {text}")
            expect(get(server, new, HOST) == (200, BODY), f"n{server.id} does not serve the site on its new port")
            expect(get(server, new, self.other_host)[0] == 421, f"n{server.id} serves another site on the new port")
            with socket.socket() as probe:
                expect(probe.connect_ex((server.address, old)), f"n{server.id} still listens on the old port")

            self.has_moved.set()
            expect((held.status, held.read()) == (200, BODY), f"n{server.id} broke a response on the old port")


def get(server: "Server", port: int, host: str) -> tuple[int, bytes]:
    with closing(http.client.HTTPConnection(server.address, port, TIMEOUT_SECONDS)) as connection:
        connection.request("GET", "/", headers={"Host": host})
        response = connection.getresponse()
        return response.status, response.read()
