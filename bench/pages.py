#!/usr/bin/env python3
"""Loads a page in Chromium over a slow link, from a node and from nginx, and compares when it appears.

The script prints the median times until the first contentful paint, the largest contentful paint and
the load event. A first visit starts with an empty browser profile. For the repeat visit, the browser
is restarted with the same profile. All servers serve the same folder, and take turns in each round.
docs/benchmarks/pages.md describes the pages and the servers' settings.

With --download, the script instead measures the speed of one large download over a fast, long link.

A run takes about twelve minutes. The fonts come from web/node_modules, so run bin/build first.

On Debian: apt install chromium nginx nghttp2-client ngtcp2-client openssl iproute2 imagemagick brotli
                       libjs-bootstrap4 libjs-jquery
"""

import argparse
import base64
import ctypes
import hashlib
import http.server
import itertools
import json
import os
import queue
import random
import re
import shutil
import socket
import statistics
import subprocess
import sys
import tempfile
import threading
import time
import urllib.parse
from contextlib import ExitStack
from dataclasses import dataclass
from functools import partial
from pathlib import Path

sys.dont_write_bytecode = True
import sites  # noqa: E402
from launcher import ROOT, Program  # noqa: E402
from link import DEFAULT_INITIAL_PACKETS, FAR, Link, Shape  # noqa: E402

LIBRARIES, FONTS = Path("/usr/share/javascript"), ROOT / "web/node_modules/@fontsource-variable"
ASSETS = {
    "bootstrap.css": LIBRARIES / "bootstrap4/css/bootstrap.min.css",
    "bootstrap.js": LIBRARIES / "bootstrap4/js/bootstrap.bundle.min.js",
    "jquery.js": LIBRARIES / "jquery/jquery.min.js",
    "text.woff2": FONTS / "geist/files/geist-latin-wght-normal.woff2",
    "title.woff2": FONTS / "geist-mono/files/geist-mono-latin-wght-normal.woff2",
}
THEME = """
    @font-face { font-family: text; src: url(text.woff2); font-display: swap }
    @font-face { font-family: title; src: url(title.woff2); font-display: swap }
    body { font-family: text } h1 { font-family: title } img { max-width: 100%; height: auto }"""
TEXT_TYPES = {"html": "text/html", "css": "text/css", "js": "text/javascript"}
SERVERS = ["debian", "common", "best", "node", "before"]
PAGE_LINKS, DOWNLOAD_LINK, WARM_UP_LINK = [Shape(1.6, 150), Shape(10, 100)], Shape(1000, 100), Shape(1000, 0)
QUEUE_MS = 200
UNSENT_BYTES, UNLIMITED_UNSENT_BYTES = 16 << 10, (1 << 32) - 1
BEST_INITIAL_PACKETS = 32
# Debian's nginx.conf suggests this compression in its comments.
COMMON_GZIP = "gzip on; gzip_vary on; gzip_comp_level 6; gzip_types text/css text/javascript;"
BUFFER_BYTES = 64 << 20
# Python has no names for this system call, which copies another process's file descriptor, and this socket option.
PIDFD_GETFD, SO_RCVBUFFORCE = 438, 33
TIMES = {"first": "first paint", "largest": "largest paint", "load": "full load"}
REPORT_PORT = 9100
BROWSER_START_SECONDS = 2
TIMEOUT_SECONDS = 180
# A browser guesses a file's lifetime from its age if the server states none.
FILE_AGE_SECONDS = 30 * 86400


@dataclass(frozen=True)
class Page:
    thumbnails: int = 20
    has_scripts_in_head: bool = False
    script_attribute: str = ""
    main_attribute: str = "fetchpriority=high"
    thumbnail_attribute: str = ""


PAGES = {
    "gallery": Page(),
    "blocking": Page(has_scripts_in_head=True),
    "deferred": Page(has_scripts_in_head=True, script_attribute="defer"),
    "lazy": Page(thumbnail_attribute="loading=lazy"),
    "unmarked": Page(main_attribute=""),
    "short": Page(thumbnails=4),
}


@dataclass(frozen=True)
class Target:
    """A server, and the ALPN name of the protocol that clients use with it."""
    server: sites.Server
    protocol: str

    def __str__(self):
        return f"{self.server.name}, {self.protocol}"

    def initial_packets(self):
        return BEST_INITIAL_PACKETS if self.server.name == "best" else DEFAULT_INITIAL_PACKETS

    def set_up_host(self):
        """Applies the kernel setting that belongs to the best nginx, or removes it for any other server."""
        sysctl("tcp_notsent_lowat", UNSENT_BYTES if self.server.name == "best" else UNLIMITED_UNSENT_BYTES)


class Reports(ExitStack):
    """A web server on loopback, which sends a new browser to a page and receives the report of timings.js."""

    def __init__(self):
        super().__init__()
        self.received = received = queue.Queue()

        class Handler(http.server.BaseHTTPRequestHandler):
            def do_GET(self):
                path, _, query = self.path.partition("?")
                self.send_response(200)
                self.send_header("Content-Type", "text/html")
                if path == "/start":  # The delay keeps the browser's own start out of the measurement.
                    self.send_header("Refresh", f"{BROWSER_START_SECONDS}; url={query}")
                self.end_headers()
                if path == "/report":
                    received.put(json.loads(urllib.parse.unquote(query)))

            def log_message(self, *_):
                pass

        server = self.enter_context(http.server.ThreadingHTTPServer(("127.0.0.1", REPORT_PORT), Handler))
        threading.Thread(target=server.serve_forever).start()
        self.callback(server.shutdown)

    @staticmethod
    def script():
        code = re.sub(r"(?m)^\s*(//.*\n)?\s*", "", (ROOT / "bench/timings.js").read_text())
        return f"<script>{code.replace('REPORT_URL', f'http://127.0.0.1:{REPORT_PORT}/report')}</script>"

    def visit(self, command, profile, url):
        """Runs a browser until it has loaded the URL, and returns the page's report."""
        with Program(*command, f"http://127.0.0.1:{REPORT_PORT}/start?{url}", log=profile / "output") as browser:
            browser.spawn()
            try:
                return self.received.get(timeout=TIMEOUT_SECONDS)
            except queue.Empty:
                sys.exit(f"{url} did not load within {TIMEOUT_SECONDS} s:\n{browser.output()}")


def sysctl(name, value):
    Path("/proc/sys/net/ipv4", name).write_text(str(value))


def html(page):
    words, chance = re.findall(r"\w+", (ROOT / "LICENSE").read_text()), random.Random(1)
    scripts = "".join(f"<script {page.script_attribute} src={name}.js></script>" for name in ("jquery", "bootstrap"))
    cards = "".join(f"<div class=col-md-6><img src={number}.jpg width=600 height=400 {page.thumbnail_attribute}>"
                    f"<p>{' '.join(chance.choices(words, k=60))}</div>" for number in range(page.thumbnails))
    return f"""<!doctype html><meta charset=utf-8><meta name=viewport content="width=device-width">
        <link rel=icon href="data:,">{Reports.script()}
        <link rel=stylesheet href=bootstrap.css><link rel=stylesheet href=theme.css>
        {scripts if page.has_scripts_in_head else ""}
        <body class=container><h1>Pictures</h1><p>This is the main image.</p>
        <img src=main.jpg width=1200 height=900 {page.main_attribute}><div class=row>{cards}</div>
        {"" if page.has_scripts_in_head else scripts}"""


def create_image(file, seed, pixels, kilobytes):
    subprocess.run(["convert", "-seed", str(seed), "-size", pixels, "plasma:",
                    "-define", f"jpeg:extent={kilobytes}kb", file], check=True)


def create_site(folder):
    for name, source in ASSETS.items():
        shutil.copy(source, folder / name)
    (folder / "theme.css").write_text(THEME)
    create_image(folder / "main.jpg", 1, "1200x900", 150)
    create_image(folder / "0.jpg", 2, "600x400", 50)
    for number in range(1, Page.thumbnails):
        shutil.copy(folder / "0.jpg", folder / f"{number}.jpg")
    for name, page in PAGES.items():
        (folder / f"{name}.html").write_text(html(page))
    subprocess.run(["brotli", "--best", *(file for end in TEXT_TYPES for file in folder.glob(f"*.{end}"))], check=True)
    for file in folder.iterdir():
        os.utime(file, (time.time() - FILE_AGE_SECONDS,) * 2)


def nginx(server, program, folder, settings):
    types = "".join(f"{name} {end};" for end, name in TEXT_TYPES.items())
    sites.run_nginx(server, f"""
        access_log off; sendfile on; tcp_nopush on; types {{ {types} image/jpeg jpg; font/woff2 woff2; }}
        server {{
            listen {server.port} ssl http2; root {folder};
            ssl_protocols TLSv1.3; ssl_certificate {server.work}/cert.pem; ssl_certificate_key {server.work}/key.pem;
            {settings}
        }}""", program=program)


def best_transport(server, program):
    """Returns nginx's best directives for TLS and, if the program supports it, for HTTP/3."""
    server.has_h3 = "http_v3" in sites.output(program, "-V")
    quic = f"listen {server.port} quic; quic_gso on; http3_stream_buffer_size 16m;" if server.has_h3 else ""
    return f"ssl_buffer_size 4k; {quic}"


def best_nginx(server, program, folder):
    # This does the work of the module for brotli_static, which few builds include. Chromium always accepts Brotli.
    copies = "".join(f"location ~ [.]{end}$ {{ try_files $uri.br =404; default_type {name};"
                     f" add_header Content-Encoding br; expires {'epoch' if end == 'html' else '1y'}; }}"
                     for end, name in TEXT_TYPES.items())
    nginx(server, program, folder, f"{best_transport(server, program)} expires 1y; {copies}")


def neurocache(server, directory, origin, host="localhost"):
    server.has_h3 = server.has_jit = True
    site = {"origin": str(origin), "cert": f"{server.work}/cert.pem", "key": f"{server.work}/key.pem"}
    server.node("--slab-size", "1g", origins={"sites": {host: site}, "listen": [{"https": f"0.0.0.0:{server.port}"}]},
                neurod=directory / "neurod").launch()


def start(options, cleanup, work, folder):
    """Starts the selected servers, and returns a target for each of their protocols."""
    setups = {"debian": partial(nginx, program=options.nginx, folder=folder, settings="gzip on;"),
              "common": partial(nginx, program=options.nginx, folder=folder, settings=COMMON_GZIP),
              "best": partial(best_nginx, program=options.nginx, folder=folder),
              "node": partial(neurocache, directory=options.bin, origin=folder),
              "before": partial(neurocache, directory=options.before, origin=folder)}
    targets = []
    for port, name in enumerate(options.servers, 8443):
        server = sites.Server(cleanup, work, port, sites.ALL_CORES)
        server.name = name
        setups[name](server)
        targets += [Target(server, protocol) for protocol in options.protocols if server.has_h3 or protocol != "h3"]
    return targets


def chromium(target, profile, host="localhost"):
    """Returns the command line of a browser that reaches the target through the link, and no other server."""
    key = subprocess.check_output(["openssl", "pkey", "-in", target.server.work / "key.pem", "-pubout", "-outform", "der"])
    protocol = {"http/1.1": ["--disable-quic", "--disable-http2"], "h2": ["--disable-quic"],
                "h3": [f"--origin-to-force-quic-on={host}:{target.server.port}"]}[target.protocol]
    return ["chromium", "--headless", "--no-sandbox", "--disable-gpu", "--no-first-run", "--no-proxy-server",
            "--disable-background-networking", "--disable-component-update", "--disable-extensions",
            "--window-size=500,900", f"--user-data-dir={profile}", *protocol,
            f"--host-resolver-rules=MAP {host} {FAR}, MAP * ~NOTFOUND, EXCLUDE 127.0.0.1",
            f"--ignore-certificate-errors-spki-list={base64.b64encode(hashlib.sha256(key).digest()).decode()}"]


def load(reports, page, target):
    """Returns the reports of a first visit and a repeat visit."""
    target.set_up_host()
    url = f"https://localhost:{target.server.port}/{page}.html"
    # The browser's helper processes may still write to the profile after it has exited.
    with tempfile.TemporaryDirectory(dir=target.server.work, ignore_cleanup_errors=True) as profile:
        visits = {name: reports.visit(chromium(target, profile), Path(profile), url) for name in ("first", "repeat")}
    for report in visits.values():
        if not report["largestUrl"].endswith("/main.jpg"):
            sys.exit(f"{target}, {page}: the largest paint was not the main image: {report}")
        for name, status, protocol, size in report["files"]:
            if status != 200 or (size and protocol not in (target.protocol, "")):
                sys.exit(f"{target}: {name} arrived with status {status} over {protocol}")
    return visits


def enlarge_receive_buffer(client):
    """Enlarges the receive buffer of a running gtlsclient, which has no option for it.

    The default buffer overflows at a few MB/s, which the server takes for congestion.
    """
    def sockets():
        table = Path("/proc/net/udp").read_text().splitlines()[1:]
        names = {f"socket:[{line.split()[9]}]" for line in table}
        try:
            return [int(file.name) for file in Path(f"/proc/{client.process.pid}/fd").iterdir() if os.readlink(file) in names]
        except FileNotFoundError:  # The client is still starting, and has just closed a file.
            return []

    client.wait_until(sockets)
    process = os.pidfd_open(client.process.pid)
    with socket.socket(fileno=ctypes.CDLL(None).syscall(PIDFD_GETFD, process, sockets()[0], 0)) as copy:
        try:
            copy.setsockopt(socket.SOL_SOCKET, SO_RCVBUFFORCE, BUFFER_BYTES)
        except PermissionError:  # Only root may exceed net.core.rmem_max.
            copy.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, BUFFER_BYTES)
    os.close(process)


def udp_overflows():
    names, values = (line.split() for line in Path("/proc/net/snmp").read_text().splitlines() if line.startswith("Udp:"))
    return int(values[names.index("RcvbufErrors")])


def download_over_quic(file, target):
    overflows = udp_overflows()
    with tempfile.TemporaryDirectory(dir="/dev/shm") as copies, Program(
            "gtlsclient", "--quiet", "--exit-on-all-streams-close", "--max-data=1G", "--max-stream-data-bidi-local=1G",
            f"--download={copies}", FAR, target.server.port, f"https://localhost/{file.name}",
            log=target.server.home / "client") as client:
        client.spawn()
        enlarge_receive_buffer(client)
        client.process.wait(TIMEOUT_SECONDS)
        if [copy.stat().st_size for copy in Path(copies).iterdir()] != [file.stat().st_size]:
            sys.exit(f"{target}: the download is incomplete\n{client.output()}")
    if lost := udp_overflows() - overflows:
        print(f"{target}: full socket buffers dropped {lost} packets, so the speed is too low", file=sys.stderr)


def download_over_tcp(file, target):
    report = sites.output(
        "timeout", str(TIMEOUT_SECONDS), "h2load", "-n1", "--tls13-ciphers=TLS_AES_128_GCM_SHA256",
        *(["--h1"] if target.protocol == "http/1.1" else []), f"--connect-to={FAR}:{target.server.port}",
        f"https://localhost/{file.name}")
    if f"({file.stat().st_size}) data" not in report:
        sys.exit(f"{target}: the download is incomplete\n{report}")


def download(file, target):
    """Returns the speed of a download in MB/s, including the handshake."""
    target.set_up_host()
    began = time.monotonic()
    (download_over_quic if target.protocol == "h3" else download_over_tcp)(file, target)
    return file.stat().st_size / (time.monotonic() - began) / 1e6


def measure(options, shape, targets, measurement):
    """Returns each target's measurements over a link. The order is reversed in every other round."""
    results = {target: [] for target in targets}
    with Link(shape, QUEUE_MS) as link:
        for number in range(options.rounds):
            for target in targets[::-1 if number % 2 else 1]:
                link.use_congestion_control(options.congestion, target.initial_packets())
                results[target].append(measurement(target))
    return results


def summary(samples):
    """Formats the median, followed by the range if there are several samples."""
    spread = f" ({min(samples):,.0f}–{max(samples):,.0f})" if len(samples) > 1 else ""
    return f"{statistics.median(samples):,.0f}{spread}"


def ratio(samples, references):
    """Formats the median divided by the lowest median of the references, if there are any."""
    return f"{statistics.median(samples) / min(map(statistics.median, references)):.2f}" if references else ""


def print_visits(title, reports):
    """Prints each target's times, and compares them with the best nginx over its faster protocol."""
    sites.print_head(title, [*(head for name in TIMES.values() for head in (f"{name}, ms", "÷ best")), "KB"])
    for target, own in reports.items():
        cells = []
        for key in TIMES:
            times = {each: [report[key] for report in reports[each]] for each in reports}
            cells += [summary(times[target]),
                      ratio(times[target], [times[each] for each in times if each.server.name == "best"])]
        received = statistics.median(sum(size for *_, size in report["files"]) for report in own)
        sites.print_row(str(target), *cells, f"{received / 1000:,.0f}")


def print_speeds(title, speeds):
    """Prints each target's speed, and compares it with the best nginx and the other build over the same protocol."""
    names = [name for name in ("best", "before") if any(each.server.name == name for each in speeds)]
    sites.print_head(title, ["MB/s", *(f"÷ {name}" for name in names)])
    for target, own in speeds.items():
        rivals = [each for each in speeds if each.protocol == target.protocol]
        sites.print_row(str(target), summary(own),
                        *(ratio(own, [speeds[each] for each in rivals if each.server.name == name]) for name in names))


def compare_pages(options, cleanup, work, folder):
    create_site(folder)
    targets, reports = start(options, cleanup, work, folder), cleanup.enter_context(Reports())
    with Link(WARM_UP_LINK, QUEUE_MS):
        # These requests let a node store its compressed copies and compile its code.
        for target in [each for each in targets if each.server.has_jit]:
            sites.output("h2load", "-n3000", "-m10", *(f"--header={field}" for field in sites.BROWSER),
                         *(f"https://{FAR}:{target.server.port}/{file.name}" for file in folder.iterdir()))
            load(reports, options.pages[0], target)
    for page, shape in itertools.product(options.pages, options.links or PAGE_LINKS):
        results = measure(options, shape, targets, partial(load, reports, page))
        for visit in "first", "repeat":
            print_visits(f"{page}, {visit} visit, {shape}",
                         {target: [visits[visit] for visits in each] for target, each in results.items()})


def compare_downloads(options, cleanup, work, folder):
    file = folder / "large.bin"
    with open(file, "wb") as output:
        output.writelines([os.urandom(1_000_000)] * options.megabytes)
    os.sync()
    # Linux's default of 4 MiB would hold every server to the same low speed, and hide their differences.
    for buffer in "tcp_wmem", "tcp_rmem":
        sysctl(buffer, f"4096 131072 {BUFFER_BYTES}")
    targets = start(options, cleanup, work, folder)
    with Link(WARM_UP_LINK, QUEUE_MS):
        for target in [each for each in targets if each.server.has_jit]:
            download(file, target)
    for shape in options.links or [DOWNLOAD_LINK]:
        print_speeds(f"{options.megabytes:,} MB, {shape}", measure(options, shape, targets, partial(download, file)))


def run(options, cleanup):
    work = Path(cleanup.enter_context(tempfile.TemporaryDirectory()))
    sites.prepare(work)
    sysctl("tcp_no_metrics_save", 1)  # A connection must not learn about the link from earlier ones.
    (work / "site").mkdir()
    (compare_downloads if options.download else compare_pages)(options, cleanup, work, work / "site")


def shape(text):
    return Shape(*map(float, text.split(":")))


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawTextHelpFormatter)
    parser.add_argument("--rounds", type=int, default=5, help="the number of measurements per row (default: 5)")
    parser.add_argument("--links", nargs="+", type=shape, metavar="MBIT:RTT[:LOSS]",
                        help="the links, with the loss in percent (default: 1.6:150 10:100; for --download, 1000:100)")
    parser.add_argument("--pages", nargs="+", choices=PAGES, default=["gallery"], help="the pages (default: gallery)")
    parser.add_argument("--servers", nargs="+", choices=SERVERS, help="the servers (default: all)")
    parser.add_argument("--protocols", nargs="+", choices=["http/1.1", "h2", "h3"],
                        help="the protocols (default: h2 h3; with --download, all)")
    parser.add_argument("--nginx", default="nginx", metavar="PROGRAM", help="the nginx to run (default: the one on the PATH)")
    parser.add_argument("--congestion", default="cubic", metavar="NAME",
                        help="TCP's congestion control for all servers (default: cubic)")
    parser.add_argument("--download", action="store_true", help="measure a large download instead")
    parser.add_argument("--megabytes", type=int, default=500, help="the size of that download (default: 500)")
    options = sites.parse_options(parser, min_rounds=1)
    options.servers = options.servers or [name for name in SERVERS if options.before or name != "before"]
    options.protocols = options.protocols or (["http/1.1", "h2", "h3"] if options.download else ["h2", "h3"])
    if "before" in options.servers and not options.before:
        parser.error("the server before requires --before")
    for program in ["unshare", "taskset", "ip", "openssl", options.nginx, "h2load",
                    *(["gtlsclient"] if options.download else ["chromium", "convert", "brotli"])]:
        if not shutil.which(program):
            sys.exit(f"{program} is not installed; run with --help to see the required packages")
    sites.run_isolated(partial(run, options), [options.bin, options.before])


if __name__ == "__main__":
    main()
