"""The servers that pages.py and download.py compare, and the rounds in which they take turns on a link."""

import argparse
import shutil
import statistics
import sys
import tempfile
from collections.abc import Callable, Iterable
from contextlib import ExitStack
from dataclasses import dataclass
from functools import partial
from pathlib import Path
from typing import TypeVar

import sites
from link import DEFAULT_INITIAL_PACKETS, Link, Shape

T = TypeVar("T")

TEXT_TYPES = {"html": "text/html", "css": "text/css", "js": "text/javascript", "svg": "image/svg+xml"}
OTHER_TYPES = {"jpg": "image/jpeg", "png": "image/png", "avif": "image/avif", "woff2": "font/woff2"}
TUNED_SERVERS = "best", "avif"
WARM_UP_LINK = Shape(1000, 0)
ORIGIN_PORT = 8400
QUEUE_MS = 200
UNSENT_BYTES, UNLIMITED_UNSENT_BYTES = 16 << 10, (1 << 32) - 1
BEST_INITIAL_PACKETS = 32
# Debian's nginx.conf suggests this compression in its comments.
COMMON_GZIP = "gzip on; gzip_vary on; gzip_comp_level 6; gzip_types text/css text/javascript image/svg+xml;"
# A node may keep the origin's pages, but a browser has to revalidate them, as it does with the best nginx.
ORIGIN_LIFETIMES = (
    'expires 1y; location ~ [.]html$ { expires off; add_header Cache-Control "max-age=0, s-maxage=86400"; }'
)
AVIF_COPIES = """
    set $copy ""; if ($http_accept ~ image/avif) { set $copy .avif; }
    location ~ [.]jpg$ { add_header Vary Accept; try_files $uri$copy $uri =404; }"""


@dataclass(frozen=True)
class Target:
    """A server, and the ALPN name of the protocol that clients use with it."""

    server: sites.Server
    protocol: str

    def __str__(self) -> str:
        return f"{self.server.name}, {self.protocol}"

    def initial_packets(self) -> int:
        return BEST_INITIAL_PACKETS if self.server.name in TUNED_SERVERS else DEFAULT_INITIAL_PACKETS

    def set_up_host(self) -> None:
        """Applies the kernel setting that belongs to the best nginx, or removes it for any other server."""
        sysctl("tcp_notsent_lowat", UNSENT_BYTES if self.server.name in TUNED_SERVERS else UNLIMITED_UNSENT_BYTES)


def sysctl(name: str, value: object) -> None:
    Path("/proc/sys/net/ipv4", name).write_text(str(value))


def serve_folder(server: sites.Server, program: str, folder: Path, settings: str) -> None:
    types = "".join(f"{name} {end};" for end, name in (TEXT_TYPES | OTHER_TYPES).items())
    sites.run_nginx(
        server,
        f"""
        access_log off; sendfile on; tcp_nopush on; types {{ {types} }}
        server {{ root {folder}; {settings} }}""",
        program=program,
    )


def nginx(server: sites.Server, program: str, folder: Path, settings: str) -> None:
    serve_folder(
        server,
        program,
        folder,
        f"""
        listen {server.port} ssl http2;
        ssl_protocols TLSv1.3; ssl_certificate {server.work}/cert.pem; ssl_certificate_key {server.work}/key.pem;
        {settings}""",
    )


def best_transport(server: sites.Server, program: str) -> str:
    """Returns nginx's best directives for TLS and, if the program supports it, for HTTP/3."""
    server.has_h3 = "http_v3" in sites.output(program, "-V")
    quic = f"listen {server.port} quic; quic_gso on; http3_stream_buffer_size 16m;" if server.has_h3 else ""
    return f"ssl_buffer_size 4k; {quic}"


def best_nginx(server: sites.Server, program: str, folder: Path, settings: str = "") -> None:
    # This does the work of the module for brotli_static, which few builds include. Chromium always accepts Brotli.
    copies = "".join(
        f"location ~ [.]{end}$ {{ try_files $uri.br =404; default_type {name};"
        f" add_header Content-Encoding br; expires {'epoch' if end == 'html' else '1y'}; }}"
        for end, name in TEXT_TYPES.items()
    )
    nginx(server, program, folder, f"{best_transport(server, program)} expires 1y; {copies} {settings}")


def neurocache(server: sites.Server, directory: Path, origin: str, **settings: str) -> None:
    server.has_h3 = server.has_jit = True
    site = {"origin": origin, "cert": f"{server.work}/cert.pem", "key": f"{server.work}/key.pem", **settings}
    server.node(
        "--slab-size",
        "1g",
        origins={"sites": {"localhost": site}, "listen": [{"https": f"0.0.0.0:{server.port}"}]},
        neurod=directory / "neurod",
    ).launch()


def create_folder(cleanup: ExitStack) -> Path:
    """Prepares the network namespace and a certificate, and returns the empty folder that the servers will serve."""
    work = Path(cleanup.enter_context(tempfile.TemporaryDirectory()))
    sites.prepare(work)
    sysctl("tcp_no_metrics_save", 1)  # A connection must not learn about the link from earlier ones.
    (work / "site").mkdir()
    return work / "site"


def start_origin(options: argparse.Namespace, cleanup: ExitStack, folder: Path) -> str:
    """Starts an ordinary web server that compresses with gzip, and returns its URL."""
    server = sites.Server(cleanup, folder.parent, ORIGIN_PORT, sites.ALL_CORES)
    serve_folder(server, options.nginx, folder, f"listen 127.0.0.1:{ORIGIN_PORT}; {COMMON_GZIP} {ORIGIN_LIFETIMES}")
    return f"http://127.0.0.1:{ORIGIN_PORT}"


def start(options: argparse.Namespace, cleanup: ExitStack, folder: Path, origin: str) -> list[Target]:
    """Starts the selected servers, and returns a target for each of their protocols."""
    setups = {
        "debian": partial(nginx, program=options.nginx, folder=folder, settings="gzip on;"),
        "common": partial(nginx, program=options.nginx, folder=folder, settings=COMMON_GZIP),
        "best": partial(best_nginx, program=options.nginx, folder=folder),
        "avif": partial(best_nginx, program=options.nginx, folder=folder, settings=AVIF_COPIES),
        "node": partial(neurocache, directory=options.bin, origin=origin),
        "images": partial(neurocache, directory=options.bin, origin=origin, images="on"),
        "folder": partial(neurocache, directory=options.bin, origin=str(folder)),
        "before": partial(neurocache, directory=options.before, origin=origin),
    }
    targets = []
    for port, name in enumerate(options.servers, 8443):
        server = sites.Server(cleanup, folder.parent, port, sites.ALL_CORES)
        server.name = name
        setups[name](server)
        targets += [Target(server, protocol) for protocol in options.protocols if server.has_h3 or protocol != "h3"]
    return targets


def measure(
    options: argparse.Namespace, shape: Shape, targets: list[Target], measurement: Callable[[Target], T]
) -> dict[Target, list[T]]:
    """Returns each target's measurements over a link. The order is reversed in every other round."""
    results: dict[Target, list[T]] = {target: [] for target in targets}
    with Link(shape, QUEUE_MS) as link:
        for number in range(options.rounds):
            for target in targets[:: -1 if number % 2 else 1]:
                link.use_congestion_control(options.congestion, target.initial_packets())
                results[target].append(measurement(target))
    return results


def summary(samples: list[float]) -> str:
    """Formats the median, followed by the range if there are several samples."""
    spread = f" ({min(samples):,.0f}–{max(samples):,.0f})" if len(samples) > 1 else ""
    return f"{statistics.median(samples):,.0f}{spread}"


def ratio(samples: list[float], references: list[list[float]]) -> str:
    """Formats the median divided by the lowest median of the references, if there are any."""
    return f"{statistics.median(samples) / min(map(statistics.median, references)):.2f}" if references else ""


def shape(text: str) -> Shape:
    return Shape(*map(float, text.split(":")))


def parse_options(parser: argparse.ArgumentParser, servers: Iterable[str]) -> argparse.Namespace:
    """Adds the options that both scripts have, and parses the command line. The parser must supply their defaults."""
    parser.add_argument("--rounds", type=int, help="the number of measurements per row (default: %(default)s)")
    parser.add_argument(
        "--links",
        nargs="+",
        type=shape,
        metavar="MBIT:RTT[:LOSS]",
        help=f"the links, with the loss in percent (default: {parser.get_default('links')[0]})".replace("%", "%%"),
    )
    parser.add_argument(
        "--servers",
        nargs="+",
        choices=[*servers, "before"],
        help=f"the servers (default: {' '.join(parser.get_default('servers'))})",
    )
    parser.add_argument(
        "--protocols",
        nargs="+",
        choices=["http/1.1", "h2", "h3"],
        help=f"the protocols (default: {' '.join(parser.get_default('protocols'))})",
    )
    parser.add_argument(
        "--nginx", default="nginx", metavar="PROGRAM", help="the nginx to run (default: the one on the PATH)"
    )
    parser.add_argument(
        "--congestion",
        default="cubic",
        metavar="NAME",
        help="TCP's congestion control for all servers (default: cubic)",
    )
    options: argparse.Namespace = sites.parse_options(parser, min_rounds=1)
    if options.before and "before" not in options.servers:
        options.servers.append("before")
    if "before" in options.servers and not options.before:
        parser.error("the server before requires --before")
    return options


def require(options: argparse.Namespace, *programs: str) -> None:
    """Exits unless the given programs, and those that both scripts need, are installed."""
    for program in "unshare", "taskset", "ip", "openssl", options.nginx, "h2load", *programs:
        if not shutil.which(program):
            sys.exit(f"{program} is not installed; run with --help to see the required packages")
