"""Upgrades three nodes from a released build to this checkout, one at a time, while visitors request pages.

    PYTHONPATH=bench python3 neurod/acceptance/upgrade CHECKOUT [--port FIRST]

CHECKOUT is a built checkout of the release. The test uses seven ports of 127.0.0.1.
"""

import argparse
import http.client
import itertools
import threading
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager
from pathlib import Path
from typing import Self

from launcher import NEUROD, ROOT, Failure, Node, form_cluster
from release import Origin, neuroctl

HOST = "shop.example"
PAGES = 50
PAUSE_SECONDS = 0.02


def expect(actual: object, expected: object, what: str) -> None:
    if actual != expected:
        raise Failure(f"{what}: expected {expected!r}, but got {actual!r}")


class Visitors:
    """Requests pages from all nodes in turn, without retries, like a load balancer that is told about restarts."""

    def __init__(self, nodes: list[Node]) -> None:
        self.nodes = nodes
        self.in_service = set(nodes)
        self.lock = threading.Lock()
        self.is_over = threading.Event()
        self.count = 0
        self.errors: list[str] = []
        self.thread = threading.Thread(target=self.visit)

    def visit(self) -> None:
        for node in itertools.cycle(self.nodes):
            if self.is_over.wait(PAUSE_SECONDS):
                return
            with self.lock:
                if node in self.in_service:
                    self.count += 1
                    path = f"/page/{self.count % PAGES}"
                    try:
                        status, text = page(node, path)
                        expect((status, text.partition(" ")[0]), (200, path), "the response")
                    except (Failure, OSError, http.client.HTTPException) as error:
                        self.errors.append(f"{node.api_url}{path}: {error}")

    @contextmanager
    def avoiding(self, node: Node) -> Iterator[None]:
        with self.lock:
            self.in_service.remove(node)
        yield
        with self.lock:
            self.in_service.add(node)

    def __enter__(self) -> Self:
        self.thread.start()
        return self

    def __exit__(self, *_: object) -> None:
        self.is_over.set()
        self.thread.join()


def page(node: Node, path: str) -> tuple[int, str]:
    return get(node, path, {"Host": HOST})


def get(node: Node, path: str, headers: dict[str, str]) -> tuple[int, str]:
    connection = http.client.HTTPConnection(node.address, node.api_port, timeout=30)
    try:
        connection.request("GET", path, headers=headers)
        response = connection.getresponse()
        return response.status, response.read().decode()
    finally:
        connection.close()


def await_member(node: Node) -> None:
    node.wait_until(lambda: node.is_ready() and '"raft":"ok"' in get(node, "/health", {})[1])


def control(checkout: Path, node: Node, *arguments: object) -> str:
    return neuroctl(checkout, node, *arguments, "--secret-file", node.home / "secret", "--timeout", "30s")


def change_all(nodes: list[Node], checkout: Path, asked: Node, origin: Origin) -> None:
    """Changes the configuration and a page through one node, and checks that every node follows."""
    edition = origin.edition + 1
    route = {"path": "/edition", "respond": f"200 {edition}"}
    site = {"origin": f"127.0.0.1:{origin.server_port}", "http": "serve", "preset": "generic", "routes": [route]}
    file = asked.write("shared.yaml", {"listen": [], "sites": {HOST: site}})
    control(checkout, asked, "config", "apply", file, "--yes")
    for node in nodes:
        expect(page(node, "/edition")[1].strip(), str(edition), f"the configuration of {node.api_url}")
        expect(page(node, "/news"), (200, f"/news {origin.edition}"), f"the page of {node.api_url} before the purge")
    origin.edition = edition
    control(checkout, asked, "cache", "purge", f"http://{HOST}/news")
    for node in nodes:
        expect(page(node, "/news"), (200, f"/news {origin.edition}"), f"the purged page of {node.api_url}")


def upgrade(nodes: list[Node], release: Path, origin: Origin) -> None:
    change_all(nodes, release, nodes[0], origin)
    control(release, nodes[0], "put", "kept", "value")
    token = control(release, nodes[0], "token", "create", "--scope", "read").strip()
    for node in nodes:
        expect(page(node, "/kept"), (200, "/kept 1"), "a page that stays cached")
    with Visitors(nodes) as visitors:
        for number, node in enumerate(nodes):
            with visitors.avoiding(node):
                expect(node.stop(), 0, "the release's exit status")
                node.command[0] = NEUROD
                node.launch()
                await_member(node)
            # An old node gets the first change, and a new node the others.
            change_all(nodes, *((release, nodes[-1]) if number == 0 else (ROOT, node)), origin)
        control(ROOT, nodes[0], "cluster", "finalize")
        change_all(nodes, ROOT, nodes[0], origin)
    expect(visitors.errors, [], "the visitors' errors")
    expect(visitors.count > PAGES, True, "whether the visitors requested every page")
    expect(control(ROOT, nodes[1], "get", "kept").strip(), "value", "the stored key")
    for node in nodes:
        expect(page(node, "/kept"), (200, "/kept 1"), f"the cached page of {node.api_url}")
        session = get(node, "/admin/session", {"Authorization": f"Bearer {token}"})
        expect(session[0], 200, f"the answer to the token from {node.api_url}")
        expect([line for line in node.output().splitlines() if " ERROR " in line], [], f"the log of {node.api_url}")
    print(f"three nodes were upgraded, and none of {visitors.count} requests failed")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawTextHelpFormatter)
    parser.add_argument("checkout", type=Path)
    parser.add_argument("--port", type=int, default=9470)
    options = parser.parse_args()
    release, port = options.checkout.absolute(), options.port
    with ExitStack() as stack:
        origin = stack.enter_context(Origin(port + 6))
        nodes = [
            stack.enter_context(
                Node(
                    "--slab-size", "32m", "--drain-delay", "0s", ports=(first, first + 1), neurod=release / "bin/neurod"
                )
            )
            for first in range(port, port + 6, 2)
        ]
        form_cluster(nodes)
        for node in nodes:
            node.spawn()
        for node in nodes:
            await_member(node)
        upgrade(nodes, release, origin)


if __name__ == "__main__":
    main()
