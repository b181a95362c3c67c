"""Runs other projects' test suites against a node. See README.md in this directory."""

import argparse
import importlib
import os
import shutil
import signal
import subprocess
import sys
import time
from pathlib import Path

from results import compare, read_page
from system import REPOSITORY, Failure, expect, expect_clean_logs, install_debian_packages, run

RESULTS = REPOSITORY / "target/conformance"

# Each suite has a module with two functions. install() may use the network, and test(logs) yields the results.
SUITES = {
    file.stem.replace("_", "-"): importlib.import_module(f"suites.{file.stem}")
    for file in sorted(Path(__file__).parent.glob("suites/*.py"))
}


def main():
    parser = argparse.ArgumentParser(prog=".ci/run conformance", description=__doc__)
    parser.add_argument("names", nargs="*", default=SUITES, metavar="SUITE", help=f"{', '.join(SUITES)} (default: all)")
    parser.add_argument("--isolated", choices=SUITES, help=argparse.SUPPRESS)
    options = parser.parse_args()
    for name in options.names:
        expect(name in SUITES, f"unknown suite {name}; choose from {', '.join(SUITES)}")
    expect(os.geteuid() == 0, "run this command as root, because it installs packages and creates namespaces")
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    if options.isolated:
        test(options.isolated)
        return

    install_debian_packages(["curl", "iproute2", "nginx", "openssl"])
    if os.environ.get("NEURO_BUILD") != "never":
        print("== building NeuroCache")
        run(REPOSITORY / "bin/build")
    failed = [name for name in options.names if not install_and_test(name)]
    expect(not failed, f"these suites failed or could not run: {', '.join(failed)}; see the logs in {RESULTS}")
    print(f"== the results match the documentation: {', '.join(options.names)}")


def install_and_test(name):
    """Returns whether the suite finished and produced the documented results."""
    print(f"== {name}")
    try:
        SUITES[name].install()
    except (Failure, OSError) as failure:
        print(f"error: {name} could not be installed: {failure}")
        return False
    # In the new namespaces, all ports are free, the internet is unreachable, and no process can outlive the suite.
    unshare = ["unshare", "--net", "--pid", "--mount-proc", "--kill-child"]
    return subprocess.call([*unshare, sys.executable, "-Bu", Path(__file__).parent, "--isolated", name]) == 0


def test(name):
    started = time.monotonic()
    run("ip", "link", "set", "lo", "up")
    logs = RESULTS / name
    if logs.exists():
        shutil.rmtree(logs)
    logs.mkdir(parents=True)
    results = list(SUITES[name].test(logs))
    (logs / "results.txt").write_text("".join(f"{result}\n" for result in results))
    passed = sum(not result.problem for result in results)
    print(f"{name}: {passed} of {len(results)} cases passed in {time.monotonic() - started:.0f} s")
    expect_clean_logs(logs / "node.log")
    problems = compare(results, read_page(name))
    expect(not problems, "\n  ".join([f"{name} had unexpected results:", *problems]))


try:
    main()
except Failure as failure:
    sys.exit(f"error: {failure}")
except KeyboardInterrupt:
    sys.exit(130)
