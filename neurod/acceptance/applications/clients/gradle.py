"""Follows the build cache guide with Gradle and ccache on three nodes, overflows their caches, and stops a node."""

import http.client
import os
import tempfile
from collections import Counter
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing
from pathlib import Path
from urllib.parse import urlsplit

from guide import example
from node import cluster
from system import INSTALLS, expect, install_conda_package, install_debian_packages, run

GUIDE = "build-cache.md"
CACHE_MIB = 64
ENTRIES = 20_000
ENTRY_BYTES = 16 << 10
CONNECTIONS = 24

BUILD_SCRIPT = f"""
plugins {{ id "java" }}
tasks.register("oversized") {{
    def output = file("build/oversized")
    outputs.file(output)
    outputs.cacheIf {{ true }}
    doLast {{ output.bytes = new byte[{CACHE_MIB} << 20].tap {{ new Random().nextBytes(it) }} }}
}}
"""


def install():
    install_conda_package("gradle")
    install_debian_packages(["ccache", "gcc"])


class Builds:
    """Runs each build in a new directory with an empty local cache, as another machine would."""

    def __init__(self, directory, node):
        self.directory = directory
        node.shell(example(GUIDE, "token create"))
        self.ci, self.developer = (Path(node.home, f"{name}-token").read_text().strip() for name in ("ci", "developer"))
        self.trust_store = directory / "trusted.p12"
        self.java = INSTALLS / "gradle/lib/jvm"
        run(self.java / "bin/keytool", "-importcert", "-noprompt", "-file", next(Path(node.home).rglob("ca.pem")),
            "-keystore", self.trust_store, "-storepass", "changeit")

    def gradle(self, node, token, task, wanted):
        project = Path(tempfile.mkdtemp(dir=self.directory))
        settings = example(GUIDE, "buildCache").replace("cache.example.com:8080", urlsplit(node.api_url).netloc)
        (project / "settings.gradle").write_text(settings + "buildCache.local.enabled = false\n")
        (project / "build.gradle").write_text(BUILD_SCRIPT)
        (project / "src/main/java").mkdir(parents=True)
        (project / "src/main/java/Hello.java").write_text("class Hello {}")
        output = run(
            INSTALLS / "gradle/bin/gradle", "--build-cache", "--console=plain", "--no-daemon", task,
            f"-Djavax.net.ssl.trustStore={self.trust_store}", "-Djavax.net.ssl.trustStorePassword=changeit",
            cwd=project, env={
                "JAVA_HOME": str(self.java), "GRADLE_USER_HOME": str(self.directory / "gradle"),
                "CACHE_TOKEN": token, "CI": str(token == self.ci).lower()})
        expect(wanted in output, f"Gradle did not print {wanted!r}:\n{output}")

    def ccache(self, node, token, counter):
        project = Path(tempfile.mkdtemp(dir=self.directory))
        (project / "a.c").write_text("int answer = 42;")
        setting = example(GUIDE, "CCACHE").replace("127.0.0.1:8080", urlsplit(node.api_url).netloc)
        output = run("sh", "-ec", f"{setting}ccache gcc -c a.c; ccache --print-stats",
                     cwd=project, env={"CACHE_TOKEN": token, "CCACHE_DIR": str(project / "cache")})
        counts = dict(line.split("\t") for line in output.splitlines())
        expect(counts[counter] != "0" and counts["remote_storage_error"] == "0", f"ccache reports:\n{output}")

    def request_entries(self, nodes, method, numbers, allowed):
        """Sends one request for each numbered entry, and returns how often each status occurred."""
        body = os.urandom(ENTRY_BYTES)

        def send(share):
            statuses = Counter()
            address = urlsplit(nodes[share % len(nodes)].api_url).netloc
            with closing(http.client.HTTPConnection(address, timeout=30)) as connection:
                for number in numbers[share::CONNECTIONS]:
                    connection.request(method, f"/cache/builds/{number:064x}", body if method == "PUT" else None,
                                       {"Authorization": f"Bearer {self.ci}"})
                    response = connection.getresponse()
                    response.read()
                    statuses[response.status] += 1
            return statuses

        with ThreadPoolExecutor(CONNECTIONS) as threads:
            total = sum(threads.map(send, range(CONNECTIONS)), Counter())
        summary = ", ".join(f"{count} x {status}" for status, count in sorted(total.items()))
        expect(total.keys() <= allowed, f"the {method} requests got {summary}")
        return summary


def expect_no_upload_problems(nodes):
    for node in nodes:
        health = str(node.api("/health"))
        expect("uploads-" not in health, health)


def check(directory, logs, record):
    origins = directory / "origins.yaml"
    origins.write_text(example(GUIDE, "private-uploads"))
    with cluster(3, logs, f"--origins {origins} --slab-size {CACHE_MIB}m") as nodes:
        first, second, third = nodes
        builds = Builds(directory, first)
        ci, developer, send = builds.ci, builds.developer, builds.request_entries
        record("Gradle builds through one node", lambda: builds.gradle(first, ci, "compileJava", "1 executed"))
        record("a second build takes its outputs from another node",
               lambda: builds.gradle(second, developer, "compileJava", ":compileJava FROM-CACHE"))
        record("a wrong password gets 401", lambda: builds.gradle(third, "wrong", "compileJava", "status 401"))
        record("an oversized entry gets 413", lambda: builds.gradle(first, ci, "oversized", "status 413"))
        record("ccache compiles through one node", lambda: builds.ccache(first, ci, "cache_miss"))
        record("ccache gets a hit from another node", lambda: builds.ccache(third, developer, "remote_storage_hit"))

        record("uploads overflow the caches", lambda: send(nodes, "PUT", range(ENTRIES), {201}))
        record("recent entries are kept", lambda: send(nodes, "GET", range(ENTRIES - 500, ENTRIES), {200}))
        record("evicted entries get 404", lambda: send(nodes, "GET", range(0, ENTRIES, 10), {200, 404}))
        record("eviction is not a health problem", lambda: expect_no_upload_problems(nodes))
        third.close()
        record("reads work while a node is down", lambda: send(nodes[:2], "GET", range(1, ENTRIES, 10), {200, 404}))
        record("uploads work while a node is down",
               lambda: send(nodes[:2], "PUT", range(ENTRIES, ENTRIES + 500), {201, 202}))
