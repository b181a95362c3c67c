"""Runs the HTTP caching tests from cache-tests.fyi against a site with `sharing: as-stated`."""

from suites import cache_tests

install = cache_tests.install


def test(logs):
    return cache_tests.test(logs, {"sharing": "as-stated"})
