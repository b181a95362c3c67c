"""Runs Autobahn's WebSocket tests through a node, with the suite's own echo server as the origin."""

import json
import shutil

from results import Result
from servers import HTTP_PORT, ORIGIN_PORT, Node, client, server
from sources import DOWNLOADS, Checkout
from system import expect, run

SOURCE = Checkout("crossbario/autobahn-testsuite", "b8a5120d905e30470e4475785c48e4cedc35f6cd")
LIBRARIES = [
    Checkout("crossbario/autobahn-python", "cf10233bec6d2e3b2cd4ce14a50ac7f43180617b"),
    Checkout("crossbario/txaio", "9a2fcc0646a37660483542cc01d011b493ae800f"),
]
PYTHON = DOWNLOADS / "python2"

# The node does not parse frames, so one case per group is enough for the slow size and compression tests.
CASES = [*(f"{section}.*" for section in (1, 2, 3, 4, 5, 6, 7, 10)), *(f"9.{group}.1" for group in range(1, 9)),
         *(f"12.{group}.1" for group in range(1, 6)), *(f"13.{group}.1" for group in range(1, 8))]


def install():
    for checkout in SOURCE, *LIBRARIES:
        checkout.install()
    if not (PYTHON / "bin/python").exists():
        expect(shutil.which("micromamba"), "install micromamba, which provides Python 2.7 for this suite")
        run("micromamba", "create", "-y", "-p", PYTHON, "--override-channels", "-c", "conda-forge",
            "python=2.7", "twisted=18.9", "jinja2=2.11", "six=1.16", "setuptools=44", "typing", "unittest2")


def test(logs):
    paths = [SOURCE.path / "autobahntestsuite", *(library.path for library in LIBRARIES)]
    env = {"PYTHONPATH": ":".join(map(str, paths))}
    wstest = [PYTHON / "bin/python", "-c", "from autobahntestsuite import wstest; wstest.run()"]
    servers = [{"agent": "node", "url": f"ws://127.0.0.1:{HTTP_PORT}"}]
    (logs / "spec.json").write_text(json.dumps({"outdir": "report", "servers": servers, "cases": CASES}))
    origin = server(*wstest, "-m", "testeeserver", "-w", f"ws://127.0.0.1:{ORIGIN_PORT}",
                    port=ORIGIN_PORT, log=logs / "origin.log", env=env)
    # The echo server insists that the Host header contains its own port.
    with origin, Node(logs, {"preserve-host": "off"}):
        client(*wstest, "-m", "fuzzingclient", "-s", "spec.json", log=logs / "client.log", cwd=logs, env=env)
    for case, result in json.loads((logs / "report/index.json").read_text())["node"].items():
        yield Result(case, ", ".join({result["behavior"], result["behaviorClose"]} - {"OK", "INFORMATIONAL"}))
