#!/usr/bin/env python3
"""Measures the waits that prefetching avoids and the extra origin requests that it causes.

Each log is replayed with and without prefetching, in a cache that holds every object.
Build the project first.
"""

import argparse
import csv
import subprocess
import sys

sys.dont_write_bytecode = True
from launcher import NEUROD  # noqa: E402


def replay(args, log, *options):
    """Returns the share of waits and the origin's requests."""
    command = [args.neurod, "replay", log, "--ttl", args.ttl, "--model", args.model,
               "--sizes", "100%", "--policies", "lru", "-o", "csv", *options]
    row = next(csv.DictReader(subprocess.check_output(command, text=True).splitlines()))
    return 1 - float(row["object_hit"]), int(row["origin_requests"])


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("logs", nargs="+", help="access logs or CSV traces")
    parser.add_argument("--ttl", default="10m", help="the lifetime of every response")
    parser.add_argument("--model", default="shipped", help="shipped, rate or a model file")
    parser.add_argument("--neurod", default=NEUROD)
    args = parser.parse_args()
    for log in args.logs:
        waits, fetches = replay(args, log, "--prefetch-time", "0")
        waits_left, all_fetches = replay(args, log)
        # Without prefetching, each wait causes one fetch.
        requests = fetches / waits
        avoided = round((waits - waits_left) * requests)
        extra = all_fetches - fetches
        print(f"{log}: {extra} extra requests avoid {avoided} of {waits * requests:.0f} waits")


if __name__ == "__main__":
    main()
