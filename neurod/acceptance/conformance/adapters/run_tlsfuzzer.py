"""Runs the tlsfuzzer script given as the first argument, and prints a RESULT line after each of its cases."""

import copy
import functools
import importlib
import random
import sys

from tlsfuzzer import helpers
from tlsfuzzer.runner import Runner
from tlslite.constants import CipherSuite

run = Runner.run


def run_and_report(runner):
    try:
        run(runner)
    except Exception as failure:
        print(f"RESULT:{str(failure) or repr(failure)}")
        raise
    print("RESULT:")


Runner.run = run_and_report
# Some scripts have no option to choose a cipher suite, and the node does not support their default, which uses CBC.
CipherSuite.TLS_ECDHE_RSA_WITH_AES_128_CBC_SHA = CipherSuite.TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256
# Some scripts prepare thousands of cases, and would spend most of their time generating a new key for each one.
key_share = functools.cache(helpers.key_share_gen)
helpers.key_share_gen = lambda *arguments, **options: copy.deepcopy(key_share(*arguments, **options))
# The scripts run a random sample of their cases, which must be the same in every run.
random.seed(0)
importlib.import_module(f"tlsfuzzer._apps.test_{sys.argv.pop(1)}").main()
