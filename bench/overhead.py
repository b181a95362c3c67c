#!/usr/bin/env python3
"""Measures the share of a node's CPU time that goes to checking hits.

Visitors request HTML pages over TLS at a constant rate. The test runs once with pages that never
change, and once with pages that contain a nonce, which take more work to check.

The share is smaller than the variation between two runs, so the script uses a profile instead of
comparing runs. It counts the JDK Flight Recorder's CPU time samples that belong to the checks.
They are also charged for their part of the origin client's work. The total excludes garbage
collection, JIT compilation and prediction. Build the project first.

On Debian: apt install iproute2
"""

import argparse
import asyncio
import collections
import contextlib
import os
import random
import re
import secrets
import ssl
import string
import subprocess
import sys
import tempfile
import time
from pathlib import Path

sys.dont_write_bytecode = True
from launcher import ROOT, is_listening  # noqa: E402
from sites import ORIGIN_PORT, Server, enter_namespace  # noqa: E402

NEUROCACHE_PORT = 9001
PAGES = 100
PARAGRAPHS = 150  # This makes a page about 50 KB long.
LIFETIME_SECONDS = 60
VISITORS = 64
WARM_UP_RATE = 2_000
# The warm-up uses a separate site, because it would otherwise exhaust the rate limit for the measured site's checks.
WARM_UP_HOST = "warm-up.localhost"

# A sample belongs to the first part whose pattern matches its stack trace.
PARTS = {
    "excluded": r"jdk\.jfr\.|Thread = \"[^\"]*(JFR|Attach|predict)",
    "checks": r"cache\.audit\.|\.(Auditor|AuditLog|CheckBudget|CheckedHit|Observer)\b",
    "origin client": r"neurocache\.edge\.client\.",
    "other": "",
}


class Origin:
    """Serves pages without validators, so that the node has to compare their bodies."""

    def __init__(self, has_nonce):
        rng = random.Random(1)
        words = ["".join(rng.choices(string.ascii_lowercase, k=rng.randint(2, 10))) for _ in range(2000)]
        self.text = "".join(f'<p class="text">{" ".join(rng.choices(words, k=45))}</p>\n' for _ in range(PARAGRAPHS))
        self.has_nonce = has_nonce
        self.requests = 0

    async def serve(self, reader, writer):
        # The connection stays open until the node closes it or the test ends.
        endings = asyncio.IncompleteReadError, ConnectionResetError, asyncio.CancelledError
        with contextlib.closing(writer), contextlib.suppress(*endings):
            while True:
                path = (await reader.readuntil(b"\r\n\r\n")).decode().split()[1]
                self.requests += 1
                nonce = secrets.token_hex(8)
                script = f'<script nonce="{nonce}"></script>' if self.has_nonce else ""
                policy = f"Content-Security-Policy: script-src 'nonce-{nonce}'\r\n" if self.has_nonce else ""
                body = f"<html><title>{path}</title>{script}{self.text}{script}</html>"
                writer.write(
                    f"HTTP/1.1 200 OK\r\nCache-Control: max-age={LIFETIME_SECONDS}\r\nContent-Type: text/html\r\n"
                    f"{policy}Content-Length: {len(body)}\r\n\r\n{body}".encode())


async def visit(host, number, rate, seconds):
    """Sends one visitor's requests on a single connection."""
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context.check_hostname, context.verify_mode = False, ssl.CERT_NONE  # The node uses a development certificate.
    reader, writer = await asyncio.open_connection(
        "127.0.0.1", NEUROCACHE_PORT, ssl=context, server_hostname=host, local_addr=(f"127.0.1.{number + 1}", 0))
    rng = random.Random(number)
    due = start = time.monotonic()
    with contextlib.closing(writer):
        while max(due := due + rng.expovariate(rate), time.monotonic()) < start + seconds:
            await asyncio.sleep(due - time.monotonic())
            writer.write(
                f"GET /{rng.randrange(PAGES)}.html HTTP/1.1\r\nHost: {host}\r\nUser-Agent: Mozilla/5.0\r\n"
                "Accept: text/html\r\nAccept-Encoding: gzip, br\r\n\r\n".encode())
            async with asyncio.timeout(60):
                await read_response(reader)


async def read_response(reader):
    head = (await reader.readuntil(b"\r\n\r\n")).decode()
    if not head.startswith("HTTP/1.1 200"):
        raise RuntimeError(f"unexpected response:\n{head}")
    if length := re.search(r"(?im)^content-length: (\d+)", head):
        await reader.readexactly(int(length[1]))
        return
    while size := int(await reader.readline(), 16):
        await reader.readexactly(size + len(b"\r\n"))
    await reader.readline()


async def load(host, rate, seconds):
    await asyncio.gather(*(visit(host, number, rate / VISITORS, seconds) for number in range(VISITORS)))


def jdk(tool, *arguments):
    home = subprocess.check_output([ROOT / "bin/find-jdk"], text=True).strip()
    return subprocess.check_output([f"{home}/bin/{tool}", *map(str, arguments)], text=True)


def count_samples(recording):
    text = jdk("jfr", "print", "--events", "jdk.CPUTimeSample", "--stack-depth", 64, recording)
    return collections.Counter(
        next(part for part, pattern in PARTS.items() if re.search(pattern, sample))
        for sample in text.split("jdk.CPUTimeSample {") if "stackTrace" in sample)


async def measure(node, origin, options):
    """Warms up the node, profiles it, and returns the cells of one row of the results."""
    pid = node.process.pid
    recording = node.home / "profile.jfr"
    with contextlib.closing(await asyncio.start_server(origin.serve, "127.0.0.1", ORIGIN_PORT)):
        await load(WARM_UP_HOST, WARM_UP_RATE, LIFETIME_SECONDS)
        jdk("jcmd", pid, "JFR.start", "name=cpu", "settings=none", "+jdk.CPUTimeSample#enabled=true",
            "+jdk.CPUTimeSample#stackTrace=true", "+jdk.CPUTimeSample#throttle=4ms")
        before, origin.requests = node.metrics()["cache"], 0
        await load("localhost", options.rate, options.seconds)
        after = node.metrics()["cache"]
        jdk("jcmd", pid, "JFR.stop", "name=cpu", f"filename={recording}")

    hits, check_requests = (after[name] - before[name] for name in ("hits", "check_requests"))
    samples = count_samples(recording)
    total = samples.total() - samples["excluded"]
    checks = (samples["checks"] + samples["origin client"] * check_requests / max(1, origin.requests)) / total
    counts = (hits, origin.requests - check_requests, check_requests, total)
    return [f"{count:,}" for count in counts] + [f"{checks:.2%}"]


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawTextHelpFormatter)
    parser.add_argument("--seconds", type=int, default=120, help="the length of each profile (default: 120)")
    parser.add_argument("--rate", type=int, default=500, help="the requests per second (default: 500)")
    options = parser.parse_args()
    enter_namespace()
    cores = ",".join(map(str, os.sched_getaffinity(0)))
    site = {"origin": f"http://127.0.0.1:{ORIGIN_PORT}", "preset": "none", "stale-while-revalidate": "1m"}
    print("| pages | hits | refetches | requests for checks | CPU samples | checks |")
    print("|---|---|---|---|---|---|")
    for name, has_nonce in (("unchanging", False), ("with a nonce", True)):
        with contextlib.ExitStack() as cleanup:
            work = Path(cleanup.enter_context(tempfile.TemporaryDirectory()))
            server = Server(cleanup, work, NEUROCACHE_PORT, cores)
            node = server.node("--slab-size", "64m", origins={
                "listen": [{"https": f"127.0.0.1:{server.port}"}], "sites": {"localhost": site, WARM_UP_HOST: site}})
            node.launch(lambda: is_listening(server.port))
            cells = asyncio.run(measure(node, Origin(has_nonce), options))
            print(f"| {name} | {' | '.join(cells)} |", flush=True)


if __name__ == "__main__":
    main()
