"""Runs the three caches. Each one listens on the node's default port and has the same amount of space."""

import json
import os
import re
import shutil
from abc import ABC, abstractmethod
from contextlib import ExitStack
from pathlib import Path
from urllib.parse import urlsplit

from browser import Browser
from day.content import SMALL_CACHE_MIB
from launcher import Program, is_listening
from node import ORIGIN_PORT, SITE, Node
from system import DAY, Failure, expect_clean_logs

PORT = urlsplit(SITE).port
# A photo averages 0.5 MiB, so displacing this many means that about three times the small cache's size was fetched.
MIN_DISPLACED = 4 * SMALL_CACHE_MIB


class Cache(ExitStack, ABC):
    """A cache in front of a site. It stops when the context ends."""

    name: str

    def __init__(self, site, size_mib):
        super().__init__()
        self.site = site
        self.size_mib = size_mib
        self.directory = site.directory.parent / "cache"
        self.log = site.logs / "cache.log"

    @abstractmethod
    def start(self):
        """Starts `program`, and waits until it is ready."""

    @abstractmethod
    def purge(self, path):
        """Sends the request that a purge plugin would send for a page that an edit has changed."""

    def restart(self):
        self.program.stop()
        self.start()

    def finish(self):
        """Stops the cache, and returns the problems that only the cache itself can reveal."""
        self.program.stop()
        return []

    def cpu_seconds(self):
        # The four fields after the first eleven are the times of the process and of its finished children.
        fields = [stat.rpartition(")")[2].split()[11:15] for stat in _read_process_tree(self.program.process.pid, "stat")]
        return sum(int(ticks) for times in fields for ticks in times) / os.sysconf("SC_CLK_TCK")

    def memory_mib(self):
        """Returns the anonymous and the mapped memory of the cache's processes. Shared pages count only once."""
        files = "".join(_read_process_tree(self.program.process.pid, "smaps_rollup"))
        return [sum(map(int, re.findall(rf"Pss_(?:{kinds}): +(\d+)", files))) / 1024 for kinds in ("Anon", "File|Shmem")]

    def _configure(self, suffix):
        """Copies the common configuration and the site's own part to a directory that the cache's user can read."""
        source = DAY / self.name.lower()
        self.directory.mkdir(exist_ok=True)
        common = (source / f"common{suffix}").read_text()
        (self.directory / f"common{suffix}").write_text(common.replace("CACHE_SIZE", f"{self.size_mib}m"))
        shutil.copy(source / f"{self.site.key}{suffix}", self.directory / f"site{suffix}")
        return self.directory / f"common{suffix}"

    def _serve(self, *command):
        self.program = self.enter_context(Program(*command, log=self.log))
        self.program.launch(lambda: is_listening(PORT))


class NeuroCache(Cache):
    name = "NeuroCache"

    def __init__(self, site, size_mib):
        super().__init__(site, size_mib)
        self.program = self.enter_context(Node(self.log))
        self.displaced = 0

    def start(self):
        self.program.start_service(f"neurod localhost:{ORIGIN_PORT} --slab-size {self.size_mib}m")

    def purge(self, path):
        """Sends nothing, because the node has to notice an edit by itself."""

    def restart(self):
        self._read_metrics("metrics-before-restart.json")
        super().restart()

    def finish(self):
        self._read_metrics("metrics.json")
        problems = [] if self._still_stores() else ["at the end of the day, a new file did not become a hit"]
        super().finish()
        if self.size_mib == SMALL_CACHE_MIB and self.displaced < MIN_DISPLACED:
            problems.append(f"the cache evicted or rejected {self.displaced} objects, not {MIN_DISPLACED} or more")
        try:
            expect_clean_logs(self.log)
        except Failure as failure:
            problems.append(f"the node logged errors: {failure}")
        return problems

    def _still_stores(self):
        return any(Browser(SITE).get(f"{self.site.media_url}/photo-1.png?v=2").is_hit for _ in range(30))

    def _read_metrics(self, file):
        """Saves the metrics with the logs, and adds up the objects for which the cache had no room."""
        metrics = self.program.metrics()
        (self.site.logs / file).write_text(json.dumps(metrics, indent=2))
        self.displaced += metrics["storage"]["evictions"] + metrics["cache"]["not_admitted"]


class Nginx(Cache):
    name = "nginx"

    def start(self):
        self._serve("/usr/sbin/nginx", "-p", self.directory, "-c", self._configure(".conf"), "-e", "stderr")

    def purge(self, path):
        Browser(SITE).get(path, {"X-Purge": "1"}).expect()


class Varnish(Cache):
    name = "Varnish"

    def start(self):
        # By default, Varnish aborts a large download if it has to evict more than 50 objects to make room.
        self._serve(
            "/usr/sbin/varnishd", "-F", "-a", f"127.0.0.1:{PORT}", "-f", self._configure(".vcl"),
            "-n", self.directory / "state", "-s", f"malloc,{self.size_mib}m", "-p", "nuke_limit=1000")

    def purge(self, path):
        Browser(SITE).send("PURGE", path).expect()


def _read_process_tree(pid, name):
    """Yields a file in /proc for a process and for each of its descendants that is still running."""
    try:
        yield Path(f"/proc/{pid}/{name}").read_text()
        children = Path(f"/proc/{pid}/task/{pid}/children").read_text().split()
    except (FileNotFoundError, ProcessLookupError):
        return
    for child in children:
        yield from _read_process_tree(child, name)
