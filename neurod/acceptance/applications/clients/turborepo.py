"""Follows the build cache guide with Turborepo."""

import json
import tempfile
from pathlib import Path

from guide import example
from node import Node
from system import INSTALLS, SUITE, expect, install_npm_project, run

GUIDE = "build-cache.md"
PROJECT = {
    "package.json": {"name": "app", "packageManager": "npm@10.0.0", "scripts": {"build": "echo built > output"}},
    "turbo.json": {"tasks": {"build": {"outputs": ["output"]}}},
}


def install():
    install_npm_project(SUITE / "sites/turborepo")


def check(directory, logs, record):
    def build(user, wanted, preparation=""):
        """Builds in a new directory with an empty local cache, as another machine would."""
        project = Path(tempfile.mkdtemp(dir=directory))
        for name, content in PROJECT.items():
            (project / name).write_text(json.dumps(content))
        variables = example(GUIDE, "export TURBO_API").replace("https://cache.example.com:8080", node.api_url)
        token = (node.home / f"{user}-token").read_text().strip()
        output = run("sh", "-ec", f"{variables}{preparation}{INSTALLS}/turborepo/node_modules/.bin/turbo run build",
                     cwd=project, env={"CACHE_TOKEN": token, "TURBO_TELEMETRY_DISABLED": "1"})
        expect(wanted in output and (project / "output").exists(), f"expected {wanted!r} and an output:\n{output}")

    with Node(logs / "node.log") as node:
        node.write("origins.yaml", example(GUIDE, "private-uploads"))
        node.start_service("neurod --origins origins.yaml", ready="ready on")
        node.shell(example(GUIDE, "token create"))
        record("CI builds and uploads", lambda: build("ci", "cache miss"))
        record("a developer downloads the outputs", lambda: build("developer", "cache hit"))
        record("an uploaded status removes the warning",
               lambda: build("ci", "Remote caching enabled", example(GUIDE, "artifacts/status")))
