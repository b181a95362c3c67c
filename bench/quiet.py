#!/usr/bin/env python3
"""Compares a freshly started node with nginx under the light traffic of an ordinary site.

    bench/quiet.py                                     the first minutes, at ten requests a second
    bench/quiet.py --rate 200 --minutes 60 --rows 6    memory and pauses during an hour

Each page view opens a new TLS connection, and sends 20 requests over HTTP/2: one for the page, 18 for its files, and
one that cannot be cached. Every fifth page is new, and has five new images. Nothing is warmed up. The servers take
turns, so they never serve at the same time, and all of them may use every core.

The script prints a Markdown table with a row for each part of the run, followed by each server's time to its first
response and each node's longest pause. To measure a package, pass its bin directory as --bin.

On Debian: apt install nginx nghttp2-client openssl iproute2
"""

import argparse
import random
import re
import statistics
import sys
import tempfile
import time
from functools import partial
from pathlib import Path

sys.dont_write_bytecode = True
import sites  # noqa: E402
from launcher import is_listening  # noqa: E402

# The names of the files, with their sizes in KiB.
THEME = {"site.css": 70, "print.css": 3, "blocks.css": 15, "app.js": 100, "vendor.js": 40, "menu.js": 6, "search.js": 9,
         "forms.js": 4, "logo.svg": 4, "text.woff2": 22, "bold.woff2": 22, "icon.png": 2, "badge.png": 3}
IMAGES = {"lead.jpg": 64, "wide.jpg": 32, "left.jpg": 16, "right.jpg": 16, "author.jpg": 6}
REQUESTS_PER_VIEW = len(THEME) + len(IMAGES) + 2
POPULAR_PAGES = 4
MILLIS = {"us": 0.001, "ms": 1, "s": 1000}


def create_site(folder):
    folder.mkdir()
    generator = random.Random(0)
    words = [generator.randbytes(generator.randint(1, 4)).hex() for _ in range(500)]
    for name, kib in (THEME | IMAGES | {"page.html": 48, "cart.json": 1}).items():
        if name.endswith((".jpg", ".png", ".woff2")):
            (folder / name).write_bytes(generator.randbytes(kib << 10))
        else:
            (folder / name).write_text(("<!doctype html>" + " ".join(generator.choices(words, k=kib << 8)))[:kib << 10])


def origin(server):
    sites.run_nginx(server, f"""
        access_log off; gzip on; gzip_vary on; gzip_types text/css text/javascript image/svg+xml;
        types {{
            text/html html; text/css css; text/javascript js; application/json json;
            image/svg+xml svg; image/png png; image/jpeg jpg; font/woff2 woff2;
        }}
        server {{
            listen {sites.ORIGIN_PORT}; root {server.work}/site;
            location = /cart.json {{ add_header Cache-Control no-store; }}
            location ~ /$ {{ expires 10m; try_files /page.html =404; }}
            location ~ (/[^/]+)$ {{ expires 1d; try_files $1 =404; }}
        }}""")


def neurocache(server, name, directory):
    """Starts a node with the default cache size, which logs how long its JVM stops all threads."""
    server.name = name
    node = server.node(origins=sites.origins(server), neurod=directory / "neurod")
    node.env["JDK_JAVA_OPTIONS"] = f"-Xlog:safepoint:file={server.home}/pauses::filecount=0"
    node.launch(partial(is_listening, server.port))


def fetch(server, paths):
    """Requests the paths at once on a new connection, and returns the milliseconds that this took."""
    report = sites.output(
        "h2load", f"-n{len(paths)}", f"-m{len(paths)}", "--groups=X25519", "--tls13-ciphers=TLS_AES_128_GCM_SHA256",
        *(f"--header={field}" for field in sites.BROWSER), *(f"https://127.0.0.1:{server.port}{path}" for path in paths))
    if f" {len(paths)} succeeded" not in report or f" {len(paths)} 2xx" not in report:
        sys.exit(f"{server.name}: requests failed\n{report}")
    amount, unit = re.search(r"finished in ([\d.]+)(\w+)", report).groups()
    return float(amount) * MILLIS[unit]


def view(server, number):
    page = f"/new-{number}/" if number % 5 == 4 else f"/popular-{number % POPULAR_PAGES}/"
    return fetch(server, [page, *(f"/theme/{name}" for name in THEME), *(page + name for name in IMAGES), "/cart.json"])


def send_views(servers, numbers, period):
    """Sends each server a view per period, and returns a list of the times for each server."""
    times, due = [[] for _ in servers], time.monotonic()
    for number in numbers:
        for server, own in zip(servers, times):
            own.append(view(server, number))
            due += period / len(servers)
            time.sleep(max(0, due - time.monotonic()))
    return times


def print_start_and_pauses(servers, starts):
    sites.print_head("", [server.name for server in servers])
    sites.print_row("first response after the start, s", *(f"{seconds:.2f}" for seconds in starts))
    logs = [server.home / "pauses" for server in servers]
    pauses = [re.findall(r"Total: (\d+) ns", log.read_text()) if log.exists() else [] for log in logs]
    sites.print_row("longest pause, ms", *(f"{max(map(int, nanos)) / 1e6:.0f}" if nanos else "" for nanos in pauses))


def run(options, cleanup):
    work = Path(cleanup.enter_context(tempfile.TemporaryDirectory()))
    sites.prepare(work)
    create_site(work / "site")
    origin(sites.Server(cleanup, work, sites.ORIGIN_PORT, sites.ALL_CORES))
    builds = {"NeuroCache": options.bin, "before": options.before}
    setups = [partial(neurocache, name=name, directory=path) for name, path in builds.items() if path]
    servers, starts = [], []
    for port, setup in enumerate([*setups, partial(sites.nginx, cache_size="1g", evicts=True)], 8443):
        servers.append(sites.Server(cleanup, work, port, sites.ALL_CORES))
        began = time.monotonic()
        setup(servers[-1])
        fetch(servers[-1], ["/"])
        starts.append(time.monotonic() - began)

    period, minutes = REQUESTS_PER_VIEW / options.rate, options.minutes / options.rows
    views = max(1, round(minutes * 60 / period))
    sites.print_head("minutes: " + " / ".join(server.name for server in servers),
                     ["median page view, ms", "CPU time per view, ms", "anonymous memory, MiB"])
    for row in range(options.rows):
        before = [server.cpu_seconds() for server in servers]
        times = send_views(servers, range(row * views, (row + 1) * views), period)
        columns = ([statistics.median(each) for each in times],
                   [(server.cpu_seconds() - seconds) * 1000 / views for server, seconds in zip(servers, before)],
                   [server.anonymous_mb() * 1e6 / (1 << 20) for server in servers])
        sites.print_row(f"{row * minutes:g} to {(row + 1) * minutes:g}",
                        *(" / ".join(f"{value:.1f}" for value in column) for column in columns))
    print_start_and_pauses(servers, starts)


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--rate", type=float, default=10, help="requests per second for each server (default: 10)")
    parser.add_argument("--minutes", type=float, default=5, help="the length of the run (default: 5)")
    parser.add_argument("--rows", type=int, default=5, help="the number of equal parts to report (default: 5)")
    options = sites.parse_options(parser)
    if min(options.rate, options.minutes, options.rows) <= 0:
        parser.error("--rate, --minutes and --rows must be positive")
    sites.run_isolated(partial(run, options), [options.bin, options.before])


if __name__ == "__main__":
    main()
