"""Runs the origin's web server, which limits the rate of each address and serves files that can be replaced."""

import os
import random
import zlib

from day.content import ARCHIVES, LAST_MODIFIED, MIB
from node import ORIGIN_PORT
from system import DAY, eventually, expect_listener

APPLICATION_PORT = ORIGIN_PORT + 1
SMALL_RELEASE, LARGE_RELEASE = f"{ARCHIVES}/small.zip", f"{ARCHIVES}/large.zip"
# The sizes are on both sides of a quarter of the small cache, which is the most that a node stores in one piece.
RELEASES = {SMALL_RELEASE: 7 * MIB, LARGE_RELEASE: 12 * MIB}


class Gateway:
    """An nginx without a cache, between the cache and a site that listens on APPLICATION_PORT."""

    def __init__(self, site):
        self.site = site
        self.directory = site.directory.parent / "gateway"
        self.access_log = site.logs / "gateway-access.log"
        # The CRC-32 of each version of a release, by path.
        self.checksums = {path: [] for path in RELEASES}

    def start(self):
        """Starts the server, which stops together with the site."""
        (self.directory / ARCHIVES[1:]).mkdir(parents=True)
        for path in RELEASES:
            self.publish(path)
        text = (DAY / "gateway.conf").read_text()
        values = {"GATEWAY_PORT": ORIGIN_PORT, "APPLICATION_PORT": APPLICATION_PORT, "ACCESS_LOG": self.access_log}
        for name, value in values.items():
            text = text.replace(name, str(value))
        (self.directory / "nginx.conf").write_text(text)
        self.site.spawn("/usr/sbin/nginx", "-p", self.directory, "-c", "nginx.conf", "-e", "stderr")
        eventually(lambda: expect_listener(ORIGIN_PORT))

    def publish(self, path):
        """Replaces a release as a deployment would, by renaming a file of the same size and a later date."""
        version = len(self.checksums[path])
        content, staged = random.Random(version).randbytes(RELEASES[path]), self.directory / "staged"
        staged.write_bytes(content)
        os.utime(staged, (LAST_MODIFIED + version, LAST_MODIFIED + version))
        staged.rename(self.directory / path[1:])
        self.checksums[path].append(zlib.crc32(content))

    def rejected_addresses(self):
        """Returns the address of each request that the rate limit has rejected."""
        return [line.split()[0] for line in self.access_log.read_text().splitlines() if line.endswith(" REJECTED")]
