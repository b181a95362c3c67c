"""Sends GraphQL queries over GET to Apollo Server, through a node with default settings."""

from functools import partial

from node import ORIGIN_PORT, SITE, Node
from system import INSTALLS, SUITE, background, eventually, expect, expect_listener, install_npm_project, run

PROJECT = INSTALLS / "apollo"
# A signed-in visitor's first request passes through. A persisted query first gets a private error and is registered
# under a second URL. It then passes through once, like any URL that has just become cacheable.
EXPECTED_RUNS = {"apollo": 1, "signed-in": 2, "persisted": 3, "urql": 1, "axios": 1}


def install():
    install_npm_project(SUITE / "sites/apollo")


def check(_directory, logs, record):
    with background("node", "server.js", str(ORIGIN_PORT), cwd=PROJECT, log=logs / "origin.log"), \
            Node(logs / "node.log") as node:
        eventually(lambda: expect_listener(ORIGIN_PORT))
        node.start_service(f"neurod localhost:{ORIGIN_PORT}")
        for client in EXPECTED_RUNS:
            record(f"GET queries are cached ({client})", partial(query, client))


def query(client):
    runs = int(run("node", "client.js", f"{SITE}/graphql", client, cwd=PROJECT).split()[-1])
    result = f"the origin ran {runs} of 10 queries"
    expect(runs == EXPECTED_RUNS[client], result)
    return result
