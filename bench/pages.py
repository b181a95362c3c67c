#!/usr/bin/env python3
"""Loads pages in Chromium over a slow link, from a node and from nginx, and compares when they appear.

The script prints the median times until the first contentful paint, the largest contentful paint and
the load event, for a first visit to a gallery and for the return to an application after a deployment.
The servers take turns in each round. Every visit starts a new browser, with a window of 500 by 900
pixels. The times include the handshake but no DNS lookup, and KB counts the bodies plus 300 bytes
per response. page_content.py defines the pages. The servers all use TLS 1.3:

  debian   nginx with HTTP/2 and Debian's settings, which compress only HTML and state no lifetimes
  common   the same, with gzip for style sheets and scripts
  best     nginx with Brotli copies, lifetimes of a year, small TLS records, tcp_notsent_lowat and
           a larger initial TCP window, and with HTTP/3 if the program supports it
  avif     the same, with prepared AVIF copies of the node's quality
  node     a node with default settings and a warm cache, whose origin gives the lifetimes of best
  images   the same with images: on
  folder   a node that serves the folder itself

The link has a constant rate and loses packets at random, unlike a mobile network. The browser uses
HTTP/3 from its first request, and the nodes have made their copies beforehand. Repeat visits mostly
compare lifetimes, and only the paints of the lazy page are comparable. The folder gets no delta for
the default application, because the hash in the name of its first script has no digit.

A run takes about five minutes. The fonts come from web/node_modules, so run bin/build first. The
first run downloads the application with npm.

On Debian: apt install chromium nginx nghttp2-client openssl iproute2 libvips-tools brotli
                       libjs-bootstrap4 libjs-jquery mate-backgrounds
"""

import argparse
import itertools
import re
import shutil
import statistics
import sys
import tempfile
import time
from collections.abc import Collection
from contextlib import ExitStack
from dataclasses import dataclass
from functools import partial
from pathlib import Path

sys.dont_write_bytecode = True
import page_content  # noqa: E402
import page_servers  # noqa: E402
import sites  # noqa: E402
from link import Link, Shape  # noqa: E402
from page_browser import Report, Reports  # noqa: E402
from page_content import MAIN_IMAGE, NEW_PAGE, OLD_PAGE, PAGES  # noqa: E402
from page_servers import QUEUE_MS, WARM_UP_LINK, Target, measure, ratio, summary  # noqa: E402

SERVERS = ["debian", "common", "best", "avif", "node", "images", "folder"]
# Each of these differs from another server only in its images.
IMAGE_SERVERS = {"avif": "best", "images": "node"}
TIMES = {"first": "first paint", "largest": "largest paint", "load": "full load"}
SETTLE_SECONDS, MAX_SETTLE_SECONDS = 10, 300


@dataclass(frozen=True)
class Visit:
    """A page, and the page that the browser has loaded before its last restart, if there is one."""
    title: str
    page: str
    earlier_page: str = ""

    def targets(self, all_targets: list[Target]) -> list[Target]:
        """Leaves out the servers that would only repeat another row, because the application has no photographs."""
        names = {each.server.name for each in all_targets}
        return [each for each in all_targets if self.page in PAGES or IMAGE_SERVERS.get(each.server.name) not in names]

    def earlier_profile(self, target: Target) -> Path:
        return target.server.home / f"{self.page}-{target.protocol.replace('/', '')}"


def visits(options: argparse.Namespace) -> list[Visit]:
    kinds = {"first": [Visit(f"{page}, first visit", page) for page in options.pages],
             "repeat": [Visit(f"{page}, repeat visit", page, page) for page in options.pages],
             "deployment": [Visit("return after a deployment", NEW_PAGE, OLD_PAGE)]}
    return [visit for kind in options.visits for visit in kinds[kind]]


def load(reports: Reports, visit: Visit, target: Target) -> Report:
    # The browser's helper processes may still write to the profile after it has exited.
    with tempfile.TemporaryDirectory(dir=target.server.work, ignore_cleanup_errors=True) as profile:
        if visit.earlier_page:
            shutil.copytree(visit.earlier_profile(target), profile, ignore=shutil.ignore_patterns("Singleton*"),
                            dirs_exist_ok=True)
        return reports.visit(target, Path(profile), visit.page)


def time_visit(reports: Reports, visit: Visit, target: Target) -> Report:
    report = load(reports, visit, target)
    if visit.page in PAGES and not report["largestUrl"].endswith(f"/{MAIN_IMAGE}"):
        sys.exit(f"{target}, {visit.page}: the largest paint was not the main image: {report}")
    return report


def request(server: sites.Server, paths: list[str], count: int) -> int:
    """Requests the paths in turn without a browser, and returns the bytes of the bodies."""
    report = sites.output("h2load", f"-n{count}", "-m10", *(f"--header={field}" for field in sites.BROWSER),
                          *(f"https://127.0.0.1:{server.port}/{path}" for path in paths))
    if f" {count} 2xx" not in report:
        sys.exit(f"{server.name} failed during the warm-up:\n{report}")
    return int(re.findall(r"\((\d+)\) data", report)[0])


def lacks_images(node: sites.Server) -> bool:
    """Returns whether a node should convert images, but has not sent a converted one yet."""
    return node.name == "images" and not any(
        program.metrics()["cache"]["saved_bytes"]["images"] for program in node.programs)


def await_copies(nodes: Collection[sites.Server], paths: list[str]) -> None:
    """Waits until the nodes' responses have stopped shrinking, since they make their copies in the background."""
    began = changed = time.monotonic()
    sizes: list[int] = []
    while time.monotonic() - changed < SETTLE_SECONDS or any(map(lacks_images, nodes)):
        if time.monotonic() - began > MAX_SETTLE_SECONDS:
            sys.exit(f"the nodes have not made their copies in {MAX_SETTLE_SECONDS} s; is the machine idle?")
        if (latest := [request(node, paths, len(paths)) for node in nodes]) != sizes:
            sizes, changed = latest, time.monotonic()
        time.sleep(1)


def warm_up(reports: Reports, targets: list[Target], all_visits: list[Visit], paths: list[str]) -> None:
    """Makes the earlier visits, and lets the nodes store their copies and compile their code."""
    nodes = {each.server for each in targets if each.server.has_jit}
    with Link(WARM_UP_LINK, QUEUE_MS):
        for visit in all_visits:
            for target in visit.targets(targets):
                if visit.earlier_page:
                    reports.visit(target, visit.earlier_profile(target), visit.earlier_page)
                if target.server.has_jit:
                    load(reports, visit, target)
    for node in nodes:
        request(node, paths, 2000)
    if nodes:
        await_copies(nodes, paths)


def print_visits(title: str, reports: dict[Target, list[Report]]) -> None:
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


def compare_pages(options: argparse.Namespace, cleanup: ExitStack) -> None:
    folder = page_servers.create_folder(cleanup)
    page_content.create_site(folder, options.photos, options.releases)
    paths = [str(file.relative_to(folder)) for file in folder.rglob("*") if file.suffix in (".css", ".js", ".jpg")]
    targets = page_servers.start(options, cleanup, folder, page_servers.start_origin(options, cleanup, folder))
    reports = cleanup.enter_context(Reports())
    warm_up(reports, targets, visits(options), paths)
    for shape, visit in itertools.product(options.links, visits(options)):
        print_visits(f"{visit.title}, {shape}", measure(options, shape, visit.targets(targets), partial(time_visit, reports, visit)))


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawTextHelpFormatter)
    parser.set_defaults(rounds=3, links=[Shape(1.6, 150)], servers=["common", "best", "avif", "node", "images"],
                        protocols=["h2", "h3"])
    parser.add_argument("--visits", nargs="+", choices=["first", "repeat", "deployment"], default=["first", "deployment"],
                        help="the kinds of visit (default: first deployment)")
    parser.add_argument("--pages", nargs="+", choices=PAGES, default=["gallery"],
                        help="the variants of the gallery (default: gallery)")
    parser.add_argument("--photos", type=Path, default=page_content.PHOTOS, metavar="FOLDER",
                        help="the JPEG or PNG files for the gallery (default: %(default)s)")
    parser.add_argument("--releases", nargs=2, type=Path, metavar=("OLD", "NEW"),
                        help="the folders of two builds of an application, each with an index.html (default: from npm)")
    options = page_servers.parse_options(parser, SERVERS)
    needs_download = "deployment" in options.visits and not options.releases
    page_servers.require(options, "chromium", "vips", "brotli", *(["npm"] if needs_download else []))
    # The download has to happen here, because the benchmark's namespace has no network.
    options.releases = page_content.download_releases() if needs_download else options.releases or []
    sites.run_isolated(partial(compare_pages, options), [options.bin, options.before])


if __name__ == "__main__":
    main()
