#!/usr/bin/env python3
"""Times each interface that users call, with small and large inputs, beside the nearest other program.

    bench/interfaces.py [GROUP...] [--rounds N] [--bin DIRECTORY] [--before DIRECTORY]

The table lists the worst ratio first. Each group starts its own servers and warms them up for a single round, so the
figures describe a young node. The builds and the peer take turns, and each figure is the median of the rounds.
"Time" is how long the caller waits for one operation. "CPU" is that of the command, or else that of the server
without its JIT compilers. A missing or outdated AOT cache is created first, unless NEURO_AOT=never.

On Debian: apt install nginx etcd-server etcd-client goaccess nghttp2-client curl openssl iproute2
"""

import argparse
import base64
import ipaddress
import itertools
import json
import os
import random
import resource
import shutil
import socket
import socketserver
import ssl
import statistics
import subprocess
import sys
import tempfile
import threading
import time
from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import ExitStack
from dataclasses import dataclass
from functools import partial
from pathlib import Path

sys.dont_write_bytecode = True
import sites  # noqa: E402
from launcher import Failure, is_listening  # noqa: E402

KB, MB = 1 << 10, 1 << 20
TIME, CPU, MEMORY = "time", "CPU", "anonymous memory"
NOW, BEFORE, PEER = "NeuroCache", "before", "peer"
HOST = "www.bench.test"
ORIGIN = f"http://127.0.0.1:{sites.ORIGIN_PORT}"
ECHO_PORT = sites.ORIGIN_PORT + 1
BROWSER = [field for field in sites.BROWSER if field.startswith(("user-agent", "accept-"))]
NAVIGATION = ["accept: text/html", "sec-fetch-dest: document", "sec-fetch-mode: navigate"]
TIMEOUT_SECONDS = 1800
# A server may still be writing or compressing after its last response.
AFTERMATH_SECONDS = 0.2
# A node's heap shrinks after its first minute.
IDLE_SECONDS = 70
PORTS = itertools.count(10_000, 1000)

Cost = dict[str, float]


class Side(sites.Server):
    """One build of NeuroCache or, if `directory` is None, the peer."""

    def __init__(self, cleanup: ExitStack, work: Path, name: str, directory: Path | None) -> None:
        super().__init__(cleanup, work, next(PORTS), sites.ALL_CORES)
        self.name, self.bin, self.api_port = name, directory, self.port + 200
        self.variables: dict[str, str] = {}

    def start_node(self, *options: str, site: dict[str, object] | None = None) -> None:
        """Starts a node, with one site on HTTPS if its settings are given."""
        if not self.bin:
            raise Failure(f"{self.name} is not a build of NeuroCache")
        files = {"cert": f"{self.work}/cert.pem", "key": f"{self.work}/key.pem"}
        origins = site and {"listen": [{"https": f"127.0.0.1:{self.port}"}], "sites": {HOST: site | files}}
        node = self.node(*options, "--slab-size", "1g", origins=origins, neurod=self.bin / "neurod")
        node.launch(lambda: node.is_ready() and is_listening(self.port))
        self.variables = node.env | {"NEURO_DATA_DIR": f"{node.home}/data", "NEURO_TIMEOUT": "60s"}

    def start_nginx(self, site: str, http: str = "") -> None:
        sites.run_nginx(
            self,
            f"""
            access_log {self.home}/access.log combined buffer=64k flush=1s; sendfile on; gzip on; gzip_comp_level 4;
            types {{ text/html html; image/jpeg jpg; }}
            proxy_cache_path {self.home}/cache keys_zone=all:16m use_temp_path=off;
            proxy_http_version 1.1; proxy_set_header Connection ""; proxy_request_buffering off;
            upstream origin {{ server 127.0.0.1:{sites.ORIGIN_PORT}; keepalive 64; keepalive_requests 1000000; }}
            {http}
            server {{
                listen {self.port} ssl http2; ssl_protocols TLSv1.3;
                ssl_certificate {self.work}/cert.pem; ssl_certificate_key {self.work}/key.pem; {site}
            }}""",
            evicts=True,
        )

    def start_etcd(self) -> None:
        clients, peers = (f"http://127.0.0.1:{port}" for port in (self.api_port, self.api_port + 1))
        self.run(
            "etcd",
            f"--data-dir={self.home}/etcd",
            f"--listen-client-urls={clients}",
            f"--advertise-client-urls={clients}",
            f"--listen-peer-urls={peers}",
            port=self.api_port,
        )
        self.variables = {"ETCDCTL_ENDPOINTS": clients}

    def call(self, *words: object, stdin: bytes = b"", **variables: str) -> bytes:
        """Runs a command to its end and returns its output. This build's programs come first on the PATH."""
        path = {"PATH": f"{self.bin.absolute()}:{os.environ['PATH']}"} if self.bin else {}
        done = subprocess.run(
            [str(word) for word in words],
            input=stdin,
            capture_output=True,
            timeout=TIMEOUT_SECONDS,
            env=os.environ | self.variables | path | variables,
            check=False,
        )
        if done.returncode:
            raise Failure(f"{words[0]} exited with {done.returncode}: {done.stderr[-1000:].decode(errors='replace')}")
        return done.stdout

    def token(self, *options: str) -> str:
        return self.call("neuroctl", "token", "create", *options).decode().strip()


@dataclass(frozen=True)
class Row:
    """An operation that is measured on the builds with `ours`, and on the peer with `theirs` if that differs."""

    name: str
    figure: str
    peer: str
    ours: Callable[[Side], Cost]
    theirs: Callable[[Side], Cost] | None = None
    is_long: bool = False  # A long operation is measured once, without a warm-up.

    def measure(self, side: Side) -> float:
        return (self.theirs if self.theirs and not side.bin else self.ours)(side)[self.figure]


def command(*words: object, stdin: bytes = b"", **variables: str) -> Callable[[Side], Cost]:
    def cpu_seconds() -> float:
        return sum(resource.getrusage(resource.RUSAGE_CHILDREN)[:2])

    def measure(side: Side) -> Cost:
        cpu, start = cpu_seconds(), time.monotonic()
        side.call(*words, stdin=stdin, **variables)
        return {TIME: time.monotonic() - start, CPU: cpu_seconds() - cpu}

    return measure


def served(side: Side, count: int, client: Callable[[], object]) -> Cost:
    """Returns the cost of each of the `count` operations that a client asks a server for."""
    micros, start = side.counters()[sites.CPU], time.monotonic()
    client()
    seconds = time.monotonic() - start
    time.sleep(AFTERMATH_SECONDS)
    return {TIME: seconds / count, CPU: (side.counters()[sites.CPU] - micros) / 1e6 / count}


def requests(side: Side, urls: Sequence[str], count: int, *options: object, fields: Sequence[str] = ()) -> Cost:
    """Requests the URLs in turn. A path refers to the site."""
    full = [f"https://{HOST}:{side.port}{url}" if url.startswith("/") else url for url in urls]
    listed = side.file("urls", "\n".join(full))

    def client() -> None:
        report = side.call(
            "h2load",
            f"-n{count}",
            f"-i{listed}",
            "--connect-to=127.0.0.1",
            "-w24",
            "-W24",
            "--tls13-ciphers=TLS_AES_128_GCM_SHA256",
            *options,
            *(f"--header={field}" for field in (*BROWSER, *fields)),
        ).decode()
        if f" {count} succeeded" not in report or f" {count} 2xx" not in report:
            raise Failure(f"{side.name}: requests for {full[0]} failed\n{report}")

    return served(side, count, client)


def repeated(path: str, count: int, *options: object, fields: Sequence[str] = ()) -> Callable[[Side], Cost]:
    return lambda side: requests(side, [path], count, *options, fields=fields)


def api(path: str, count: int, *options: object, fields: Sequence[str] = ()) -> Callable[[Side], Cost]:
    return lambda side: requests(
        side, [f"http://127.0.0.1:{side.api_port}{path}"], count, "--h1", *options, fields=fields
    )


def label(size: int) -> str:
    return f"{size // MB} MB" if size >= MB else f"{size // KB} KB" if size >= KB else f"{size} bytes"


def create(work: Path, name: str, size: int) -> Path:
    """Creates a file of about this size at the origin: a page of linked paragraphs, or else random bytes."""
    file, chance = work / "files" / name, random.Random(name)
    file.parent.mkdir(parents=True, exist_ok=True)
    if name.endswith(".html"):
        words = __doc__.lower().split()
        text = "".join(
            f'<p><a href="/post-{number}">{" ".join(chance.choices(words, k=18))}</a></p>\n'
            for number in range(size // 128)
        )
        file.write_text(f"<!doctype html><html><head><title>A page</title></head><body>{text}</body></html>")
    else:
        file.write_bytes(chance.randbytes(size))
    os.utime(file, (0, time.time() - 86_400))
    return file


class Echo(socketserver.StreamRequestHandler):
    """Accepts a WebSocket, and returns every byte that it receives."""

    disable_nagle_algorithm = True

    def handle(self) -> None:
        while self.rfile.readline().strip():
            pass
        self.wfile.write(b"HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n\r\n")
        while data := self.rfile.read1(MB):
            self.wfile.write(data)


def messages(size: int, count: int, side: Side) -> Cost:
    """Sends WebSocket messages, and waits for each to return."""
    frame = bytes([0x82, 0x80 | 126, *size.to_bytes(2)]) + os.urandom(4 + size)

    def client() -> None:
        context = ssl.create_default_context(cafile=side.work / "cert.pem")
        plain = socket.create_connection(("127.0.0.1", side.port), TIMEOUT_SECONDS)
        plain.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, True)
        with context.wrap_socket(plain, server_hostname=HOST) as connection, connection.makefile("rb") as incoming:
            key = base64.b64encode(os.urandom(16)).decode()
            connection.sendall(
                f"GET /echo HTTP/1.1\r\nHost: {HOST}\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n"
                f"Sec-WebSocket-Version: 13\r\nSec-WebSocket-Key: {key}\r\n\r\n".encode()
            )
            while incoming.readline().strip():
                pass
            for _ in range(count):
                connection.sendall(frame)
                if incoming.read(len(frame)) != frame:
                    raise Failure(f"{side.name}: a WebSocket message did not return")

    return served(side, count, client)


def neuroctl(builds: list[Side], peer: Side) -> Iterator[Row]:
    """The command-line client, against a node that was started with only its origin."""
    for side in builds:
        side.start_node(ORIGIN, "--listen", f"127.0.0.1:{side.port}")
    peer.start_etcd()
    peer.start_nginx("location / { proxy_pass http://origin; }")
    path = "/" + create(peer.work, "index.html", 4 * KB).name
    for size in (16, 1000 * KB):
        value = b"v" * size
        yield Row(
            f"`neuroctl put`, {label(size)}",
            CPU,
            "etcdctl",
            command("neuroctl", "put", size, "-", stdin=value),
            command("etcdctl", "put", size, stdin=value),
        )
        yield Row(
            f"`neuroctl get`, {label(size)}",
            CPU,
            "etcdctl",
            command("neuroctl", "get", size),
            command("etcdctl", "get", size),
        )
    tokens = {side: side.token("--scope", "admin") for side in builds}

    def get_with_token(side: Side) -> Cost:
        return command("neuroctl", "get", 16, NEURO_URL=f"127.0.0.1:{side.api_port}", NEURO_TOKEN=tokens[side])(side)

    def purge(side: Side) -> Cost:
        url = f"http://127.0.0.1:{side.port}{path}"
        side.call("curl", "--fail", url)
        return command("neuroctl", "cache", "purge", url)(side)

    lifetimes = itertools.count(60)
    yield Row("`neuroctl get` with a token, over TLS", CPU, "etcdctl", get_with_token, command("etcdctl", "get", 16))
    yield Row(
        "`neuroctl status`", TIME, "etcdctl", command("neuroctl", "status"), command("etcdctl", "endpoint", "status")
    )
    yield Row(
        "`neuroctl explain`",
        TIME,
        "curl",
        command("neuroctl", "explain", path),
        command("curl", "--fail", "--insecure", "--head", f"https://127.0.0.1:{peer.port}{path}"),
    )
    yield Row("`neuroctl cache purge`", TIME, "etcdctl del", purge, command("etcdctl", "del", "page"))
    yield Row(
        "`neuroctl site set`",
        TIME,
        "nginx -s reload",
        lambda side: command("neuroctl", "site", "set", f"ttl={next(lifetimes)}s")(side),
        command("nginx", "-e", "stderr", "-c", peer.home / "nginx.conf", "-s", "reload"),
    )


def admin(builds: list[Side], peer: Side) -> Iterator[Row]:
    """The node's API: purges and reports with a site's token, and metrics."""
    for side in builds:
        side.start_node(site={"origin": ORIGIN})
    peer.start_etcd()
    tokens = {side: side.token("--scope", "purge", "--site", HOST) for side in builds}

    def with_token(path: str, count: int, *options: object) -> Callable[[Side], Cost]:
        return lambda side: api(
            path, count, *options, fields=[f"authorization: Bearer {tokens[side]}", "content-type: application/json"]
        )(side)

    for count in (1, 100):
        paths = [f"/post-{number}" for number in range(count)]
        writes = [{"request_put": {"key": base64.b64encode(path.encode()).decode()}} for path in paths]
        yield Row(
            f"a purge with a site's token, {count} URL{'s' * (count > 1)}",
            TIME,
            "etcd, as many puts",
            with_token("/purge", 100, "-d", peer.file("purge", json.dumps({"keys": paths}))),
            api("/v3/kv/txn", 100, "-d", peer.file("puts", json.dumps({"success": writes}))),
        )
    yield Row(
        "`/admin/traffic` with a site's token",
        CPU,
        "etcd's /metrics",
        with_token("/admin/traffic", 100),
        api("/metrics", 100),
    )
    yield Row("`/metrics`", CPU, "etcd", api("/metrics", 100))


def objects(builds: list[Side], peer: Side) -> Iterator[Row]:
    """Uploads to /cache/, and their downloads."""
    for side in builds:
        side.start_node(site={"origin": ORIGIN})
    peer.start_nginx("", f"server {{ listen {peer.api_port}; root {peer.home}; dav_methods PUT; }}")
    for size, count in ((KB, 300), (50 * MB, 2)):
        body = create(peer.work, "object", size)
        yield Row(
            f"`PUT /cache`, {label(size)}",
            TIME,
            "nginx's WebDAV",
            api(f"/cache/{size}", count, "-d", body, fields=[":method: PUT"]),
        )
        yield Row(f"`GET /cache`, {label(size)}", TIME, "nginx", api(f"/cache/{size}", 4 * count))


def proxy(builds: list[Side], peer: Side) -> Iterator[Row]:
    """What visitors send to a site. See sites.py for more kinds of hits, after a full warm-up."""
    echo = peer.cleanup.enter_context(socketserver.ThreadingTCPServer(("127.0.0.1", ECHO_PORT), Echo))
    echo.daemon_threads = True
    threading.Thread(target=echo.serve_forever, daemon=True).start()
    peer.cleanup.callback(echo.shutdown)
    for side in builds:
        side.start_node(
            site={"origin": ORIGIN, "routes": [{"path": "/echo", "origin": f"http://127.0.0.1:{ECHO_PORT}"}]}
        )
    peer.start_nginx(f"""
        location / {{ proxy_pass http://origin; proxy_cache all; }}
        location /echo {{
            proxy_pass http://127.0.0.1:{ECHO_PORT};
            proxy_set_header Connection Upgrade; proxy_set_header Upgrade websocket;
        }}""")
    for size, count in ((KB, 3000), (20 * MB, 4)):
        file = create(peer.work, f"{size}.jpg", size)
        yield Row(f"a hit, {label(size)}", CPU, "nginx", repeated(f"/{file.name}", count))
        yield Row(
            f"an upload to the origin, {label(size)}",
            TIME,
            "nginx",
            repeated("/uploads/file", count // 4, "-d", file, fields=[":method: PUT"]),
        )
    yield Row(
        "64 KB from a cached file of 20 MB",
        CPU,
        "nginx",
        repeated(f"/{20 * MB}.jpg", 1000, fields=[f"range: bytes={MB}-{MB + 64 * KB - 1}"]),
    )
    yield Row(
        "a TLS handshake and a hit", CPU, "nginx", repeated(f"/{KB}.jpg", 100, "-c100", "-r5", "--rate-period=20ms")
    )
    for size, count in ((4 * KB, 1000), (200 * KB, 100)):
        file = create(peer.work, f"{size}.html", size)
        yield Row(
            f"a private page, {label(size)}", CPU, "nginx", repeated(f"/private/{file.stem}/", count, fields=NAVIGATION)
        )
    for size, count in ((128, 2000), (60 * KB, 300)):
        yield Row(f"a WebSocket message, {label(size)}", CPU, "nginx", partial(messages, size, count))


def pages(builds: list[Side], peer: Side) -> Iterator[Row]:
    """New pages under the generic preset, which the node compares with a second response before it shares them."""
    for side in builds:
        side.start_node(site={"origin": ORIGIN, "preset": "generic"})
    peer.start_nginx("""
        location / {
            proxy_pass http://origin; proxy_cache all; proxy_cache_valid 1h; proxy_ignore_headers Cache-Control;
        }""")
    posts = itertools.count()

    def first_views(size: int, count: int, side: Side) -> Cost:
        paths = [f"/private/{size}/post-{next(posts)}" for _ in range(count)]
        cost = requests(side, paths, 3 * count, fields=NAVIGATION)
        if side.bin and not side.programs[0].metrics()["cache"]["hits"]:
            raise Failure(f"{side.name} has shared none of the pages")
        return cost

    for size, count in ((4 * KB, 50), (500 * KB, 10)):
        create(peer.work, f"{size}.html", size)
        yield Row(
            f"the first three views of a compared page, {label(size)}",
            CPU,
            "nginx, which compares nothing",
            partial(first_views, size, count),
        )


def addresses(builds: list[Side], peer: Side) -> Iterator[Row]:
    """A site that denies the address ranges in a file."""
    path = "/" + create(peer.work, "logo.jpg", KB).name
    for count in (100, 500_000):
        networks = [
            f"{ipaddress.IPv4Address(number << 8)}/24"
            for number in random.Random(0).sample(range(1 << 16, 127 << 16), count)
        ]
        listed = peer.file("denied", "\n".join(networks))
        table = peer.file("geo", "".join(f"{network} 1;\n" for network in networks))

        def restart(side: Side, listed: Path = listed, table: Path = table) -> Cost:
            while side.programs:
                side.programs.pop().close()
            start = time.monotonic()
            if side.bin:
                side.start_node(site={"origin": ORIGIN, "deny": [str(listed)]})
            else:
                side.start_nginx(
                    "if ($denied) { return 403; } location / { proxy_pass http://origin; proxy_cache all; }",
                    f"geo $denied {{ include {table}; }}",
                )
            side.call(
                "curl", "--fail", "--insecure", "--connect-to", "::127.0.0.1:", f"https://{HOST}:{side.port}{path}"
            )
            return {TIME: time.monotonic() - start}

        yield Row(f"a first start with {count:,} denied ranges", TIME, "nginx's geo", restart, is_long=True)
        yield Row(f"a hit with {count:,} denied ranges", CPU, "nginx's geo", repeated(path, 3000))


def folder(builds: list[Side], peer: Side) -> Iterator[Row]:
    """A folder of files. See folder.py for a node after a full warm-up."""
    for side in builds:
        side.start_node(site={"origin": f"{peer.work}/files"})
    peer.start_nginx(f"root {peer.work}/files;")
    for kind, suffix, size, count in (("image", "jpg", 4 * KB, 10_000), ("page", "html", 8 * KB, 2000)):
        paths = [f"/{kind}s/{number % 100}/{number}.{suffix}" for number in range(count)]
        for path in paths:
            create(peer.work, path[1:], size)
        # The warm-up requests every file. Each round then takes the fifth that was requested the longest ago.
        fifths = [paths[first::5] for first in range(5)]
        batches = {side: itertools.chain([paths], itertools.cycle(fifths)) for side in (*builds, peer)}

        def next_batch(side: Side, batches: Mapping[Side, Iterator[list[str]]] = batches) -> Cost:
            time.sleep(1)  # A node trusts its copy of a file for this long.
            batch = next(batches[side])
            return requests(side, batch, len(batch))

        yield Row(f"a rarely requested {kind} in a folder, {label(size)}", CPU, "nginx", next_batch)
    # The rows above warm up different code in each build, and leave pages to compress.
    for side in builds:
        side.programs.pop().close()
        side.start_node(site={"origin": f"{peer.work}/files"})
    for size, count in ((4 * KB, 5000), (50 * MB, 4)):
        file = create(peer.work, f"{size}.jpg", size)
        yield Row(f"a popular file in a folder, {label(size)}", CPU, "nginx", repeated(f"/{file.name}", count))


def replay(_: list[Side], peer: Side) -> Iterator[Row]:
    """The analysis of a day's access log, in which a URL's popularity is inversely proportional to its rank."""
    for lines, urls in ((10_000, 2000), (1_000_000, 100_000)):
        chance = random.Random(0)
        ranks = chance.choices(range(1, urls + 1), [1 / rank for rank in range(1, urls + 1)], k=lines)
        sizes = [chance.randrange(2000, 62_000) for _ in range(urls + 1)]
        agent = BROWSER[0].removeprefix("user-agent: ")
        log = peer.file(
            "access.log",
            "".join(
                f"{ipaddress.IPv4Address((10 << 24) + chance.randrange(10_000))} - - "
                f"[{time.strftime('%d/%b/%Y:%T +0000', time.gmtime(1_800_000_000 + 86_400 * line // lines))}] "
                f'"GET /post-{rank} HTTP/1.1" 200 {sizes[rank]} "-" "{agent}"\n'
                for line, rank in enumerate(ranks)
            ),
        )
        yield Row(
            f"`neurod replay`, {lines:,} lines",
            TIME,
            "GoAccess",
            command("neurod", "replay", log),
            command("goaccess", log, "--no-global-config", "--no-progress", "--log-format=COMBINED", "--output=json"),
            is_long=lines > 100_000,
        )


def idle(builds: list[Side], peer: Side) -> Iterator[Row]:
    """A restarted node with one site, a minute after its first hit. See footprint.py for the details."""
    for side in builds:
        side.start_node(site={"origin": ORIGIN})
        side.programs[0].restart()
    peer.start_nginx("location / { proxy_pass http://origin; proxy_cache all; }")
    path = "/" + create(peer.work, "logo.jpg", KB).name
    for side in (*builds, peer):
        requests(side, [path], 2)
    time.sleep(IDLE_SECONDS)
    yield Row("an idle node with a site", MEMORY, "nginx", lambda side: {MEMORY: side.anonymous_mb()}, is_long=True)


# Each group, and the programs that it needs.
GROUPS = {
    neuroctl: "etcd etcdctl curl",
    admin: "etcd h2load",
    objects: "h2load",
    proxy: "h2load",
    pages: "h2load",
    addresses: "h2load curl",
    folder: "h2load",
    replay: "goaccess",
    idle: "h2load",
}


def medians(row: Row, sides: list[Side], rounds: int) -> dict[str, float]:
    if not row.is_long:
        sites.alternate(sides, 1, row.measure)
    results = sites.alternate(sides, 1 if row.is_long else rounds, row.measure)
    return {name: statistics.median(values) for name, values in results.items()}


def cells(row: Row, result: dict[str, float]) -> list[str]:
    def text(value: float) -> str:
        if row.figure == MEMORY:
            return f"{value:,.1f} MB"
        return (
            f"{value:,.2f} s" if value >= 1 else f"{value * 1e3:,.1f} ms" if value >= 1e-3 else f"{value * 1e6:.0f} µs"
        )

    change = [text(result[BEFORE]), f"{result[NOW] / result[BEFORE]:.2f}"] if BEFORE in result else []
    return [
        row.name,
        row.figure,
        text(result[NOW]),
        *change,
        f"{text(result[PEER])} ({row.peer})",
        f"{result[NOW] / result[PEER]:.2f}",
    ]


def run(options: argparse.Namespace, cleanup: ExitStack) -> None:
    work = Path(cleanup.enter_context(tempfile.TemporaryDirectory()))
    sites.prepare(work, HOST)
    sites.run_nginx(
        sites.Server(cleanup, work, sites.ORIGIN_PORT, sites.ALL_CORES),
        f"""
        access_log off; sendfile on; types {{ text/html html; image/jpeg jpg; }}
        server {{
            listen {sites.ORIGIN_PORT}; root {work}/files;
            location / {{ expires 1d; }}
            location /uploads/ {{ dav_methods PUT; create_full_put_path on; }}
            location ~ ^/private/([0-9]+)/ {{ add_header Cache-Control private; etag off; try_files /$1.html =404; }}
        }}""",
    )
    results = []
    for group in options.groups:
        with ExitStack() as servers:
            chosen = {NOW: options.bin, BEFORE: options.before}
            builds = [Side(servers, work, name, directory) for name, directory in chosen.items() if directory]
            peer = Side(servers, work, PEER, None)
            for row in group(builds, peer):
                results.append((row, medians(row, [*builds, peer], options.rounds)))
                print(*cells(*results[-1]), sep=" | ", file=sys.stderr)
    change = [BEFORE, f"{NOW} ÷ {BEFORE}"] if options.before else []
    sites.print_head("work", ["figure", NOW, *change, PEER, f"{NOW} ÷ {PEER}"])
    for row, result in sorted(results, key=lambda each: each[1][PEER] / each[1][NOW]):
        sites.print_row(*cells(row, result))


def main() -> None:
    names = {group.__name__: group for group in GROUPS}
    parser = argparse.ArgumentParser(
        description=__doc__,
        formatter_class=argparse.RawDescriptionHelpFormatter,
        epilog="groups:\n" + "\n".join(f"  {name:<10} {group.__doc__}" for name, group in names.items()),
    )
    parser.add_argument("groups", nargs="*", metavar="GROUP", help="the groups to measure (default: all)")
    parser.add_argument("--rounds", type=int, default=5, help="the number of measurements per row (default: 5)")
    options = sites.parse_options(parser, min_rounds=1)
    if unknown := set(options.groups) - set(names):
        parser.error(f"unknown group {min(unknown)}; choose from {', '.join(names)}")
    options.groups = [names[name] for name in options.groups or names]
    needed = {"nginx", "openssl", "ip", *(program for group in options.groups for program in GROUPS[group].split())}
    if missing := sorted(program for program in needed if not shutil.which(program)):
        sys.exit(f"please install {', '.join(missing)}")
    commands = ["neurod", "neuroctl", *["neurod replay"] * (replay in options.groups)]
    sites.run_isolated(partial(run, options), [options.bin, options.before], commands)


if __name__ == "__main__":
    main()
