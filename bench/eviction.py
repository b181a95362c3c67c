#!/usr/bin/env python3
"""Prints the share of the origin cost that the eviction agent saves, as a Markdown table.

    bench/eviction.py TRACE...

Each trace is replayed with three seeds, in caches that hold 1% and 5% of its objects' total size. The table compares
the default policy with the same agent when it does not learn, with its starting rule, and with S3-FIFO and LRU.
"""
import collections
import csv
import os
import pathlib
import statistics
import subprocess
import sys

POLICIES = ("ppo", "frozen", "untrained", "s3fifo", "lru")
NEUROD = pathlib.Path(os.environ.get("NEURO", pathlib.Path(__file__).resolve().parents[1]), "bin/neurod")

if len(sys.argv) < 2:
    sys.exit(__doc__)
saved = collections.defaultdict(lambda: collections.defaultdict(list))
for seed in "123":
    command = [NEUROD, "replay", *sys.argv[1:], "--sizes=1%,5%", "--policies", ",".join(POLICIES), "--seed", seed, "-o=csv"]
    for row in csv.DictReader(subprocess.check_output(command, text=True).splitlines()):
        saved[f"{row['trace']} | {float(row['fraction']):.0%}"][row["policy"]].append(float(row["saved"]))
saved["average |"] = {policy: [value for case in saved.values() for value in case[policy]] for policy in POLICIES}

print("| trace | cache size |", " | ".join(f"`{policy}`" for policy in POLICIES), "|")
print("|---" * (2 + len(POLICIES)) + "|")
for case, results in saved.items():
    print(f"| {case} |", " | ".join(f"{statistics.mean(results[policy]):.3f}" for policy in POLICIES), "|")
