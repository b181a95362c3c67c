"""Compares a node with nginx and Varnish on an ordinary day of a real site. See README.md in this folder."""

import ctypes
import multiprocessing
import os
import tempfile
import time
import traceback
from concurrent.futures import ProcessPoolExecutor
from pathlib import Path
from threading import BrokenBarrierError

from day import chart, traffic
from day.caches import PORT, NeuroCache, Nginx, Varnish
from day.content import SMALL_CACHE_MIB
from day.gateway import APPLICATION_PORT, Gateway
from day.recording import record
from day.replay import Replay
from day.sites import DjangoMagazine, GhostMagazine, NextJsMagazine, WordPressShop
from node import SITE
from report import Table
from system import DAY, Failure, expect, install_debian_packages, install_npm_project, run

SITES = {site.key: site for site in (WordPressShop, GhostMagazine, NextJsMagazine, DjangoMagazine)}
CACHES = [NeuroCache, Nginx, Varnish]
# Without a delay, the three origins would compete for the CPU by rendering the same page at the same moment.
STAGGER_SECONDS = 0.7
CLONE_NEWNET = 0x40000000


def install_tools():
    install_debian_packages(["brotli", "chromium", "mariadb-server", "nginx", "varnish", "zstd"])
    install_npm_project(DAY / "recorder")


def check(logs_by_site, minutes, cache_mib, chart_file):
    tables, problems = [], []
    for name, logs in logs_by_site.items():
        try:
            with tempfile.TemporaryDirectory() as directory:
                comparison = Comparison(SITES[name], Path(directory), logs, round(minutes * 60), cache_mib)
                table, found = comparison.run()
                tables.append(table)
                problems += [f"{name}: {problem}" for problem in found]
        except Failure as failure:
            problems.append(f"{name} could not finish the day: {failure}")
        except Exception:
            # A broken connection during an event must not cost the results of the remaining sites.
            problems.append(f"{name} could not finish the day:\n{traceback.format_exc()}")
    if tables:
        kind = "A stress test" if cache_mib == SMALL_CACHE_MIB else "An ordinary day"
        chart_file.write_text(chart.draw(tables, f"{kind} with a cache of {cache_mib:,} MiB", time.strftime("%F")))
        print(f"The chart is in {chart_file}")
    expect(not problems, "\n  ".join(["the day did not go well:", *problems]))


class Comparison:
    """One site's day. The caches run at the same time, so other work on the machine affects them equally."""

    def __init__(self, kind, directory, logs, seconds, cache_mib):
        self.kind = kind
        self.directory = directory
        self.logs = logs
        self.seconds = seconds
        self.cache_mib = cache_mib
        self.clicks = traffic.plan(kind, seconds)
        # The servers do not run as root.
        directory.chmod(0o755)

    def run(self):
        """Prints and saves the table, and returns it along with the problems."""
        print(f"== {self.kind.name}: creating the site and recording its pages")
        self._record()
        print(f"== {self.kind.name}: replaying {len(self.clicks)} clicks in {self.seconds} s")
        table, problems = Table(self.kind.name), []
        # Forked processes inherit the password, which is different in every run.
        fork = multiprocessing.get_context("fork")
        with fork.Manager() as manager, ProcessPoolExecutor(len(CACHES), fork) as processes:
            barrier = manager.Barrier(len(CACHES))
            results = [processes.submit(self._replay, cache, barrier) for cache in CACHES]
            for cache, result in zip(CACHES, results):
                # A broken barrier means that another process has failed, and that one has the reason.
                if not isinstance(result.exception(), BrokenBarrierError):
                    column, found = result.result()
                    problems += [f"{cache.name}: {problem}" for problem in found]
                    for title, value in column.items():
                        table.add(cache.name, title, str(value))
        (self.logs / "results.md").write_text(f"{table}\n")
        print(f"\n{table}")
        return table, problems

    def _record(self):
        """Creates the site, and records its pages without a cache in front of it."""
        _enter_new_network()
        (self.directory / "recording/site").mkdir(parents=True)
        with self._site("recording", PORT) as site:
            site.start()
            self.recordings = record(site, self.clicks)

    def _replay(self, cache_kind, barrier):
        """Runs in a separate process for each cache. Returns the cache's column of the table and its problems."""
        def await_others(period):
            barrier.wait()
            time.sleep((CACHES.index(cache_kind) + period) % len(CACHES) * STAGGER_SECONDS)

        try:
            _enter_new_network()
            run("cp", "--archive", "recording", cache_kind.name, cwd=self.directory)
            with self._site(cache_kind.name, APPLICATION_PORT) as site, cache_kind(site, self.cache_mib) as cache:
                site.start()
                site.warm_up()
                gateway = Gateway(site)
                gateway.start()
                replay = Replay(site, gateway, cache, [*self.clicks, *traffic.scan(self.seconds)], self.recordings)
                cache.start()
                column = replay.run(self.seconds, await_others)
                return column, [*replay.problems(), *cache.finish()]
        except BaseException:
            barrier.abort()
            raise

    def _site(self, name, port):
        (self.logs / name).mkdir()
        return self.kind(self.directory / name / "site", self.logs / name, port, SITE)


def _enter_new_network():
    """Moves this process to a network in which all ports are free and the visitors' addresses are local."""
    result = ctypes.CDLL(None, use_errno=True).unshare(CLONE_NEWNET)
    expect(result == 0, f"cannot create a network namespace: {os.strerror(ctypes.get_errno())}")
    run("ip", "link", "set", "lo", "up")
    run("ip", "route", "add", "local", str(traffic.NETWORK), "dev", "lo")
