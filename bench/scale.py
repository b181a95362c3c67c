#!/usr/bin/env python3
"""Measures a node's CPU time for `config apply`, a start and a cache hit as its configuration grows.

Every site has the WordPress preset and its own HTTPS certificate. The configuration is applied to an
empty node, which has to create those certificates. It is then applied again with one changed line,
and the node is restarted. The hits are for a file of 1 KB on the last site, in the directory in which
that site's redirects are. They are measured after a warm-up, and exclude the JIT compiler's threads.

The results are printed as a Markdown table, followed by the time that it takes to refuse a file with
too many sites or redirects. A full run takes about five minutes.
"""

import argparse
import os
import re
import socket
import ssl
import statistics
import subprocess
import sys
import threading
import time
from contextlib import ExitStack, suppress
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

sys.dont_write_bytecode = True
from launcher import ROOT, Failure, Node  # noqa: E402

CASES = ["10x0", "100x0", "1000x0", "1x0", "1x1000", "1x10000"]
OVER_LIMITS = [(2001, 0), (1, 10_001)]
BODY = bytes(1024)
CONNECTIONS = 8
HITS_PER_ROUND = 10_000
WARM_UP_ROUNDS = 5
ROUNDS = 5
TIMEOUT_SECONDS = 120


class Origin(BaseHTTPRequestHandler):
    def do_GET(self) -> None:
        self.send_response(200)
        self.send_header("Content-Type", "image/png")
        self.send_header("Cache-Control", "max-age=3600")
        self.send_header("Content-Length", str(len(BODY)))
        self.end_headers()
        self.wfile.write(BODY)

    def log_message(self, format: str, *args: object) -> None:
        """Keeps the requests out of the table."""


def configuration(sites: int, redirects: int, site_port: int, origin_port: int) -> str:
    lines = [f'listen: [{{ https: "127.0.0.1:{site_port}" }}]', "sites:"]
    for site in range(sites):
        lines += [f"  site-{site}.test:", f"    origin: http://127.0.0.1:{origin_port}", "    preset: wordpress"]
        if redirects:
            lines.append("    routes:")
        lines += [
            f'      - {{ path: /blog/an-old-post-{post}, redirect: "/articles/the-same-post-{post} 301" }}'
            for post in range(redirects)
        ]
    return "\n".join(lines) + "\n"


def cpu_seconds(node: Node) -> float:
    """Returns the CPU time that the node's process has used so far."""
    fields = Path(f"/proc/{node.pid}/stat").read_text().rpartition(")")[2].split()
    return (int(fields[11]) + int(fields[12])) / os.sysconf("SC_CLK_TCK")


def nanos_by_thread(node: Node) -> dict[str, int]:
    """Returns the CPU time of each of the node's threads, except for the JIT compiler's."""
    times = {}
    for thread in Path(f"/proc/{node.pid}/task").iterdir():
        with suppress(FileNotFoundError, ProcessLookupError):  # The thread has just ended.
            if "Compiler" not in (thread / "comm").read_text():
                times[thread.name] = int((thread / "schedstat").read_text().split()[0])
    return times


def apply(node: Node, neuroctl: Path, text: str) -> subprocess.CompletedProcess[str]:
    token = next(node.home.rglob("token")).read_text().strip()
    command = [neuroctl, "--endpoints", node.member["raft"], "config", "apply", node.write("sites.yaml", text)]
    return subprocess.run(
        command,
        env=os.environ | node.env | {"NEURO_TOKEN": token},
        stdin=subprocess.DEVNULL,
        capture_output=True,
        text=True,
        timeout=TIMEOUT_SECONDS,
        check=False,
    )


def apply_seconds(node: Node, neuroctl: Path, text: str) -> float:
    before = cpu_seconds(node)
    done = apply(node, neuroctl, text)
    if done.returncode:
        raise Failure(f"config apply exited with {done.returncode}:\n{done.stdout[-500:]}{done.stderr[-2000:]}")
    return cpu_seconds(node) - before


def refusal_seconds(sites: int, redirects: int, programs: Path, port: int) -> float:
    """Returns how long `config apply` runs before a new node has refused a file that exceeds a limit."""
    text = configuration(sites, redirects, port + 2, 9)
    with Node("--slab-size", "64m", ports=(port, port + 1), neurod=programs / "neurod") as node:
        node.launch()
        start = time.monotonic()
        done = apply(node, programs / "neuroctl", text)
        seconds = time.monotonic() - start
    if "but the limit is" not in done.stderr:
        raise Failure(f"the file was not refused:\n{done.stdout[-500:]}{done.stderr[-2000:]}")
    return seconds


def read_response(connection: ssl.SSLSocket) -> None:
    response = b""
    while not response.endswith(BODY):
        part = connection.recv(4096)
        response += part
        if not part or not response.startswith(b"HTTP/1.1 200"):
            raise Failure(f"a request failed: {response[:200]!r}")


def hit_micros(node: Node, host: str, port: int) -> float:
    """Sends one round of requests, and returns the node's CPU time for each."""
    tls = ssl.create_default_context(cafile=next(node.home.rglob("ca.pem")))
    request = f"GET /blog/an-old-post.png HTTP/1.1\r\nHost: {host}:{port}\r\n\r\n".encode()
    with ExitStack() as stack:
        sockets = [socket.create_connection(("127.0.0.1", port), TIMEOUT_SECONDS) for _ in range(CONNECTIONS)]
        connections = [stack.enter_context(tls.wrap_socket(each, server_hostname=host)) for each in sockets]
        before = nanos_by_thread(node)
        for _ in range(HITS_PER_ROUND // CONNECTIONS):
            for connection in connections:
                connection.sendall(request)
            for connection in connections:
                read_response(connection)
        nanos = sum(total - before.get(thread, 0) for thread, total in nanos_by_thread(node).items())
    return nanos / HITS_PER_ROUND / 1000


def measure(sites: int, redirects: int, programs: Path, port: int, origin_port: int) -> str:
    """Returns one row of the table."""
    text = configuration(sites, redirects, port + 2, origin_port)
    with Node("--slab-size", "64m", ports=(port, port + 1), neurod=programs / "neurod") as node:
        node.launch()
        first = apply_seconds(node, programs / "neuroctl", text)
        change = apply_seconds(node, programs / "neuroctl", text + "    connect-timeout: 7s\n")
        node.restart()
        start = cpu_seconds(node)
        rounds = [hit_micros(node, f"site-{sites - 1}.test", port + 2) for _ in range(WARM_UP_ROUNDS + ROUNDS)]
        if node.metrics()["cache"]["hits"] < 0.99 * HITS_PER_ROUND * len(rounds):
            raise Failure("the requests were not served from the cache")
    hit = statistics.median(rounds[WARM_UP_ROUNDS:])
    return f"| {sites:,} | {redirects:,} | {hit:.0f} µs | {start:.1f} s | {first:.1f} s | {change:.1f} s |"


def case(text: str) -> tuple[int, int]:
    numbers = re.fullmatch(r"([1-9]\d*)x(\d+)", text)
    if not numbers:
        raise argparse.ArgumentTypeError(f"{text} is not a number of sites and of redirects per site, such as 10x500")
    return int(numbers[1]), int(numbers[2])


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawTextHelpFormatter)
    parser.add_argument(
        "cases",
        nargs="*",
        type=case,
        metavar="SITESxREDIRECTS",
        default=[*map(case, CASES)],
        help=f"the configurations to measure (default: {' '.join(CASES)})",
    )
    parser.add_argument(
        "--bin",
        type=Path,
        default=ROOT / "bin",
        help="the directory that contains neurod and neuroctl (default: this clone's bin)",
    )
    parser.add_argument("--port", type=int, default=9080, help="the first of three free ports (default: 9080)")
    options = parser.parse_args()
    with ThreadingHTTPServer(("127.0.0.1", 0), Origin) as origin:
        threading.Thread(target=origin.serve_forever, daemon=True).start()
        print("| sites | redirects | hit | start | first apply | apply of one change |\n|---|---|---|---|---|---|")
        for sites, redirects in options.cases:
            print(measure(sites, redirects, options.bin, options.port, origin.server_port), flush=True)
    for sites, redirects in OVER_LIMITS:
        seconds = refusal_seconds(sites, redirects, options.bin, options.port)
        print(f"\nA file with {sites:,} x {redirects:,} redirects is refused after {seconds:.2f} s.")


if __name__ == "__main__":
    main()
