"""Runs the HTTP caching tests from cache-tests.fyi."""

import json

from results import Result
from servers import ADAPTERS, HTTP_PORT, ORIGIN_PORT, Node, client, server
from sources import DOWNLOADS, Checkout
from system import run

SOURCE = Checkout("http-tests/cache-tests", "b55b8bda3dbb8c927c04e85bd8d496a8caa3e4ba")


def install():
    SOURCE.install()
    if not (DOWNLOADS / "node_modules/undici").exists():
        # The suite's package.json asks for version 7.
        run("npm", "install", "--ignore-scripts", "--no-save", "--prefix", DOWNLOADS, "undici@7.30.4")


def test(logs, settings=None):
    env = {"npm_config_protocol": "http", "npm_config_port": str(ORIGIN_PORT), "npm_config_pidfile": f"{logs}/pid"}
    origin = server(
        "node", "test-engine/server/server.mjs", port=ORIGIN_PORT, log=logs / "origin.log", cwd=SOURCE.path, env=env)
    report = logs / "report.json"
    with origin, Node(logs, settings):
        url = f"http://127.0.0.1:{HTTP_PORT}"
        client("node", ADAPTERS / "cache-tests.mjs", SOURCE.path, url, report, log=logs / "client.log")
    return [Result(*each) for each in json.loads(report.read_text())]
