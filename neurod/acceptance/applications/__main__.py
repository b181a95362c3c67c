"""Tests NeuroCache in front of real applications. See docs/internals/testing.md."""

import argparse
import importlib
import os
import shutil
import signal
import sys
import tempfile
from contextlib import contextmanager
from functools import partial
from pathlib import Path

import delays
import generic
import hits
import soak
from application import PASSWORD, USER
from apps.astro import Astro
from apps.django import Django
from apps.mediawiki import MediaWiki
from apps.nextjs import NextJs
from apps.unrecognized import DokuWiki, Express, Gitea, Nuxt, Redmine
from apps.wordpress import WordPress
from checks import check_application
from day import comparison
from day.content import DEFAULT_CACHE_MIB, SMALL_CACHE_MIB
from node import ORIGIN_PORT, SITE
from readme import check_readme
from report import Table
from sites import build as build_with_aot_cache
from system import BUILD, REPOSITORY, SUITE, Failure, expect, expect_clean_logs, install_debian_packages, run

APPLICATIONS = {"wordpress": WordPress, "mediawiki": MediaWiki, "django": Django, "nextjs": NextJs, "astro": Astro}
UNRECOGNIZED = {"gitea": Gitea, "redmine": Redmine, "dokuwiki": DokuWiki, "nuxt": Nuxt, "express": Express}
SITES = APPLICATIONS | UNRECOGNIZED
CLIENTS = {path.stem: importlib.import_module(f"clients.{path.stem}") for path in sorted(SUITE.glob("clients/*.py"))}
NAMES = [*SITES, *CLIENTS, "readme"]
RESULTS = REPOSITORY / "target/applications"


def main():
    parser = argparse.ArgumentParser(prog=".ci/run applications", description=__doc__)
    parser.add_argument("names", nargs="*", metavar="NAME", help=f"{', '.join(NAMES)} (default: all)")
    parser.add_argument("--serve", choices=SITES, help="start one application without a node, until Ctrl+C")
    parser.add_argument("--soak", type=int, metavar="MINUTES", help="repeat the ordinary day on three nodes, with kills")
    parser.add_argument(
        "--day", action="store_true",
        help=f"compare a node with nginx and Varnish on an ordinary day of these sites: {', '.join(comparison.SITES)}")
    parser.add_argument(
        "--stress", action="store_true", help=f"run that day with caches of {SMALL_CACHE_MIB} MiB, which overflow")
    parser.add_argument(
        "--delays", action="store_true",
        help=f"measure how late scheduled posts and other changes appear on these sites: {', '.join(delays.SITES)}")
    parser.add_argument(
        "--hits", action="store_true",
        help=f"measure the hits of new guests in Chromium on these sites: {', '.join(hits.SITES)}")
    parser.add_argument("--minutes", type=float, default=7, help="the length of that day's traffic (default: 7)")
    parser.add_argument("--isolated", action="store_true", help=argparse.SUPPRESS)
    options = parser.parse_args()
    modes = [(options.soak, soak), (options.day, comparison), (options.delays, delays), (options.hits, hits)]
    chosen = [module for is_chosen, module in modes if is_chosen]
    expect(len(chosen) <= 1, "choose only one of --day, --delays, --hits and --soak")
    known = chosen[0].SITES if chosen else NAMES
    names = options.names or known
    for name in names:
        expect(name in known, f"unknown name {name}; choose from {', '.join(known)}")
    expect(options.day or not options.stress, "--stress requires --day")
    expect(options.minutes >= 1, "--minutes must be at least 1")
    expect(options.soak is None or options.soak > 0, "--soak requires at least one minute")
    expect(os.geteuid() == 0, "run this command as root, because it installs packages and creates namespaces")
    signal.signal(signal.SIGTERM, signal.default_int_handler)

    if options.serve:
        serve(options.serve)
    elif options.isolated and options.soak:
        soak.check([soak.SITES[name] for name in names], options.soak, new_log_directory("soak"))
    elif options.isolated and options.day:
        test, cache_mib = ("stress", SMALL_CACHE_MIB) if options.stress else ("day", DEFAULT_CACHE_MIB)
        logs = {name: new_log_directory(f"{test}/{name}") for name in names}
        comparison.check(logs, options.minutes, cache_mib, RESULTS / test / f"{test}.svg")
    elif options.isolated and options.delays:
        delays.check({name: new_log_directory(f"delays/{name}") for name in names}, RESULTS / "delays/results.md")
    elif options.isolated and options.hits:
        hits.check({name: new_log_directory(f"hits/{name}") for name in names}, RESULTS / "hits/results.md")
    elif options.isolated:
        check(names)
    else:
        install_debian_packages(["curl", "iproute2"])
        if options.soak:
            comparison.install_tools()
            soak.prepare(soak.SITES[name] for name in names)
        elif options.day:
            comparison.install_tools()
            # The build would create the AOT cache in the background, while the day is already being measured.
            prepare((comparison.SITES[name] for name in names), build_env={"NEURO_AOT": "never"})
            build_with_aot_cache(BUILD / "bin")
        elif options.delays:
            delays.install_tools(names)
            prepare(delays.SITES[name] for name in names)
        elif options.hits:
            hits.install_tools()
            prepare(hits.SITES[name] for name in names)
        else:
            prepare(subject for name, subject in (SITES | CLIENTS).items() if name in names)
        # In the new namespaces, the default ports are free, the internet is unreachable, and no process can
        # outlive the suite.
        unshare = ["unshare", "--net", "--pid", "--mount-proc", "--kill-child"]
        os.execvp("unshare", [*unshare, sys.executable, "-Bu", SUITE, "--isolated", *sys.argv[1:]])


def prepare(subjects, build_env=None):
    for subject in subjects:
        subject.install()
    if BUILD == REPOSITORY and os.environ.get("NEURO_BUILD") != "never":
        print("== building NeuroCache")
        run(REPOSITORY / "bin/build", env=build_env)


def check(names):
    run("ip", "link", "set", "lo", "up")
    applications, unrecognized, clients, readme = Table(), Table("with --preset generic"), [], Table()
    for name in names:
        if name == "readme":
            check_readme(new_log_directory(name), partial(readme.record, "README"))
            continue
        if name in CLIENTS:
            clients.append(check_client(name))
            continue
        table, check_site = (unrecognized, generic.check) if name in UNRECOGNIZED else (applications, check_application)
        with new_site(name) as application:
            try:
                check_site(application, partial(table.record, application.name))
            except Failure as failure:
                table.fail(application.name, "start", failure)
    tables = [applications, unrecognized, *clients, readme]
    results = "\n".join(str(table) for table in tables if table.columns)
    (RESULTS / "results.md").write_text(results)
    print("\n" + results)
    expect(not any(table.has_failures() for table in tables), f"a check failed; see the logs in {RESULTS}")


def check_client(name):
    table, logs = Table(), new_log_directory(name)
    with tempfile.TemporaryDirectory() as directory:
        try:
            CLIENTS[name].check(Path(directory), logs, partial(table.record, name))
            table.record(name, "no errors in the log", lambda: expect_clean_logs(*logs.glob("node*.log")))
        except Failure as failure:
            table.fail(name, "start", failure)
    return table


def serve(name):
    SITES[name].install()
    with new_site(name) as application:
        application.start()
        print(f"{application.name} is running. In another terminal, run: bin/neurod localhost:{ORIGIN_PORT}")
        print(f"Then sign in at {SITE}{application.login_page} as {USER} with the password {PASSWORD}")
        signal.pause()


@contextmanager
def new_site(name):
    with tempfile.TemporaryDirectory() as directory:
        with SITES[name](Path(directory), new_log_directory(name), ORIGIN_PORT, SITE) as application:
            yield application


def new_log_directory(name):
    directory = RESULTS / name
    if directory.exists():
        shutil.rmtree(directory)
    directory.mkdir(parents=True)
    return directory


try:
    main()
except Failure as failure:
    sys.exit(f"error: {failure}")
except KeyboardInterrupt:
    sys.exit(130)
