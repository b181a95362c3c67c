"""The checks for `neurod --observe`: what it reports, and whether its prediction comes true."""

import time
from urllib.parse import urlsplit

from application import PASSWORD
from browser import Browser
from node import ORIGIN_PORT, SITE
from system import eventually, expect

VISITORS = 40
TOLERANCE = 0.1

# Until a new JVM has compiled its code, it takes much longer to forward a request than to serve a hit.
# That difference would be mistaken for time saved by caching, so waiting times are measured after a warm-up.
WARM_UP_REQUESTS = 12_000
# The warm-up ends early if responses take longer than this, because the node's share of the time is then small.
SLOW_RESPONSE_SECONDS = 0.03
TIMED_ROUNDS = 3

# The ways in which a planted page depends on its visitor. The page "nonce" differs every time, but is not personalized.
PERSONALIZATIONS = ["cookie", "analytics", "language", "address", "device-and-nonce"]


def visitor(number):
    """Returns a visitor with its own address. Every second visitor has an analytics cookie."""
    return Browser(SITE, {"_ga": f"GA1.1.{number}.1"} if number % 2 else {}, address=f"127.0.1.{number + 1}")


class Observation:
    def __init__(self, application):
        self.application = application
        # The same visits without a node are the baseline for the saving. They also warm up the application.
        before = len(self._response_sizes())
        self._browse(f"http://localhost:{ORIGIN_PORT}")
        self.uncached_bytes = sum(self._response_sizes()[before:])

    def raises_no_alarm(self, node):
        # The caching node starts with its preset and the home page, so this one needs both for a fair comparison.
        Browser(SITE).get("/").expect()
        eventually(lambda: node.expect_output(f"Application  {self.application.name}"))
        responses = self._browse()
        expect(not any(response.is_hit for response in responses), "a visitor got a cached response")
        self.predicted = _report(node)["saved"]

        editor = Browser(SITE)
        self.application.sign_in(editor, PASSWORD)
        for page in self.application.personal_pages + self.application.public_pages:
            editor.get(page).expect()

        def await_checks():
            report = _report(node)
            expect(report["checked"] >= self.predicted["requests"] * (1 - TOLERANCE), f"too few checks: {report}")
            node.expect_output("Caching would have saved")
            return report

        report = eventually(await_checks)
        expect(report["wrong"] == 0, f"the unchanged application raised an alarm: {report['groups']}")
        return f"0 of {report['checked']}"

    def finds_planted_pages(self, node):
        urls = {name: SITE + self.application.planted_page.format(name) for name in [*PERSONALIZATIONS, "nonce"]}
        expected = {url: "volatile" if name == "nonce" else "personalized" for name, url in urls.items()}
        # A page counts as personalized once its versions have followed their visitors several times.
        for number in [*range(4)] * 8:
            headers = {"Accept-Language": "de", "User-Agent": "Mozilla/5.0 (iPhone) Mobile"} if number % 2 else {}
            for name, url in urls.items():
                browser = visitor(number)
                if name == "cookie":
                    browser.cookies["customer"] = f"Customer{number}"
                browser.get(url, headers).expect()

        def examine():
            found = {page["url"]: group["result"] for group in _report(node)["groups"] for page in group["pages"]}
            expect(found.items() >= expected.items(), f"expected {expected}, but the report has {found}")

        eventually(examine)
        text = node.shell("neuroctl audit")
        expect(urls["cookie"] in text and "Customer" not in text, f"neuroctl audit printed:\n{text}")
        return f"{len(PERSONALIZATIONS)} of {len(PERSONALIZATIONS)}"

    def predict_waiting_time(self, node):
        """Times visits in observe mode, and notes how much of that time the node expects caching to save."""
        self._warm_up()
        before = _report(node)["saved"]["wait_ms"]
        self.observed_seconds = self._time_public_pages(TIMED_ROUNDS)
        self.predicted_seconds = (_report(node)["saved"]["wait_ms"] - before) / 1000

    def prediction_comes_true(self):
        """Repeats the visits with caching enabled. The times depend on the machine's load, so they are only shown."""
        before = len(self._response_sizes())
        responses = self._browse()
        sizes = self._response_sizes()[before:]
        results = []
        for unit, saved in (("requests", len(responses) - len(sizes)), ("bytes", self.uncached_bytes - sum(sizes))):
            predicted = self.predicted[unit]
            expect(abs(predicted - saved) <= TOLERANCE * saved, f"predicted {predicted} {unit}, but saved {saved}")
            results.append(f"{predicted} / {saved} {unit}")
        self._warm_up()
        saved_seconds = self.observed_seconds - self._time_public_pages(TIMED_ROUNDS)
        results.append(f"{self.predicted_seconds:.2f} / {saved_seconds:.2f} s")
        return ", ".join(results)

    def _warm_up(self):
        per_round = VISITORS * len(self.application.public_pages)
        for _ in range(WARM_UP_REQUESTS // per_round):
            if self._time_public_pages(1) / per_round > SLOW_RESPONSE_SECONDS:
                break

    def _time_public_pages(self, rounds):
        """Lets every visitor read the public pages once per round, and returns the total time in seconds."""
        start = time.monotonic()
        for number in list(range(VISITORS)) * rounds:
            browser = visitor(number)
            for page in self.application.public_pages:
                browser.get(page).expect()
        return time.monotonic() - start

    def _browse(self, server=SITE):
        """Lets visitors read the public pages, and some open the login page. Returns the responses."""
        host = {"Host": urlsplit(SITE).netloc}
        responses = []
        for number in range(VISITORS):
            pages = self.application.public_pages + ([self.application.login_page] if number % 10 == 0 else [])
            browser = visitor(number)
            responses += [browser.send("GET", server + page, headers=host).expect() for page in pages]
        return responses

    def _response_sizes(self):
        return [int(line.split()[-1]) for line in self.application.access_log.read_text().splitlines()]


def _report(node):
    return node.api("/admin/audit")["sites"][0]
