#!/usr/bin/env python3
"""Measures scattered ranges and sequential downloads with curl, through one or more builds of neurod.

The builds take turns, and each round uses a new URL and a new client address. The origin counts its requests and the
bytes that it writes, including those of responses that the node cancels. The medians are printed as a Markdown table.
Build the project first, and use an idle Linux machine.
"""

import argparse
import contextlib
import http.server
import itertools
import os
import random
import statistics
import subprocess
import sys
import threading
import time

sys.dont_write_bytecode = True
from launcher import NEUROD, Node  # noqa: E402

MIB = 1 << 20
BODY = memoryview(os.urandom(64 * MIB))


def in_order(size):
    return [f"{at}-{at + size - 1}" for at in range(0, len(BODY), size)]


READERS = {
    "50 scattered ranges of 30 KB": [f"{at}-{at + 29_999}" for at in random.Random(1).sample(range(63 * MIB), 50)],
    "One download": [None],
    "Consecutive ranges of 8 MiB": in_order(8 * MIB),
    "Consecutive ranges of 1 MiB": in_order(MIB),
    "Consecutive ranges of 64 KiB": in_order(64 << 10),
}


class Origin(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True

    def do_GET(self):
        writes = []
        self.server.responses.append(writes)
        time.sleep(self.server.delay_millis / 1000)
        asked = self.headers["Range"]
        first, last = map(int, asked.removeprefix("bytes=").split("-")) if asked else (0, len(BODY) - 1)
        self.send_response(206 if asked else 200)
        if asked:
            self.send_header("Content-Range", f"bytes {first}-{last}/{len(BODY)}")
        self.send_header("Content-Length", str(last + 1 - first))
        self.send_header("Cache-Control", "max-age=3600")
        self.send_header("Accept-Ranges", "bytes")
        self.send_header("ETag", '"1"')
        self.end_headers()
        while first <= last:
            writes.append(self.connection.send(BODY[first:last + 1]))
            first += writes[-1]

    def handle(self):
        # A node closes the connection once it knows that it will fetch a file in slices.
        with contextlib.suppress(ConnectionError):
            super().handle()

    def log_message(self, *_):
        pass


def start_node(cleanup, neurod, port, origin_port):
    origins = {"origins": [{"pattern": "**", "origin": f"http://127.0.0.1:{origin_port}"}]}
    # LRU admits every slice, so the files of earlier rounds do not affect the result.
    node = Node("--slab-size", "256m", "--eviction", "lru", origins=origins, ports=(port, port + 1), neurod=neurod)
    cleanup.enter_context(node).launch()


def read(port, number, ranges):
    """Reads the ranges of one file over one connection, and returns the time in seconds."""
    request = f"fail\ninterface 127.1.{number // 250}.{number % 250 + 1}\nurl http://127.0.0.1:{port}/{number}.zip\n"
    config = "next\n".join(request + (f"range {each}\n" if each else "") for each in ranges)
    began = time.monotonic()
    subprocess.run(["curl", "-sS", "--fail-early", "-K", "-"], input=config.encode(), check=True, stdout=subprocess.DEVNULL)
    return time.monotonic() - began


def measure(origin, port, number, ranges):
    origin.responses = []
    times = [read(port, number, ranges) for _ in range(2)]
    return *times, len(origin.responses), sum(map(sum, origin.responses))


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("neurod", nargs="*", default=[NEUROD])
    parser.add_argument("--rounds", type=int, default=5, help="the number of rounds after one for warming up")
    parser.add_argument("--delays", type=int, nargs="+", default=[0, 30], help="the origin's delays in milliseconds")
    parser.add_argument("--port", type=int, default=9000, help="the origin's port; each build takes the next two")
    options = parser.parse_args()
    origin = http.server.ThreadingHTTPServer(("127.0.0.1", options.port), Origin)
    origin.responses, origin.delay_millis = [], 0
    threading.Thread(target=origin.serve_forever, daemon=True).start()
    builds, numbers = dict(zip(itertools.count(options.port + 1, 2), options.neurod)), itertools.count()
    with contextlib.ExitStack() as cleanup:
        for port, neurod in builds.items():
            start_node(cleanup, neurod, port, options.port)
        print("| Reader | Origin delay | Build | First pass | Second pass | Origin requests | Origin traffic |")
        print("|---|--:|---|--:|--:|--:|--:|")
        for delay, (name, ranges) in itertools.product(options.delays, READERS.items()):
            origin.delay_millis = delay
            results = {port: [] for port in builds}
            for turn in range(options.rounds + 1):
                for port in sorted(builds, reverse=turn % 2 == 1):
                    results[port].append(measure(origin, port, next(numbers), ranges))
            for port, neurod in builds.items():
                cold, warm, requests, sent = map(statistics.median, zip(*results[port][1:]))
                print(f"| {name} | {delay} ms | {neurod} | {cold:.2f} s | {warm:.2f} s | {requests:.0f}"
                      f" | {sent / 1e6:.1f} MB |", flush=True)


if __name__ == "__main__":
    main()
