"""The checks that every application must pass. A check may return a measurement to show in the results."""

import re
import secrets
import time
from functools import partial
from urllib.parse import urlencode

from application import NEW_TEXT, PASSWORD, USER
from browser import Browser, Image
from node import ORIGIN_PORT, SITE, Node
from observation import Observation
from system import REPOSITORY, eventually, expect, expect_clean_logs

# The node reports a finding only after 30 similar requests have reached the origin.
VISITS = 40
MIN_HIT_RATIO = 0.9


def check_application(application, record):
    """Starts the application and a node, and passes each check to `record`, which runs it."""
    application.start()
    observation = Observation(application)
    with Node(application.logs / "neurod-observe.log") as node:
        node.start(f"neurod localhost:{ORIGIN_PORT} --observe")
        record("false alarms while observing", lambda: observation.raises_no_alarm(node))
        if application.planted_page:
            record("planted personalizations found", lambda: observation.finds_planted_pages(node))
        observation.predict_waiting_time(node)
    earlier_requests = len(application.access_log.read_text().splitlines())
    with Node(application.logs / "neurod.log") as node:
        node.start(f"neurod localhost:{ORIGIN_PORT}")
        checks = Checks(application, node)
        record("recognized", checks.is_recognized)
        record("predicted / measured saving", observation.prediction_comes_true)
        record("personal pages stay private", checks.personal_pages_stay_private)
        record("anonymous hit ratio", lambda: checks.hit_ratio(anonymous_visitor))
        record("with analytics cookies", lambda: checks.hit_ratio(tracked_visitor))
        record("explain", checks.explain_matches_responses)
        record("strangers cannot purge", checks.strangers_cannot_purge)
        record("time from edit to new page", checks.edit_appears)
        if application.withdrawals:
            record("withdrawn pages disappear", checks.withdrawn_pages_disappear)
        record("form", checks.form_works)
        record("upload", checks.upload_works)
        record("findings", checks.findings_are_right)
        record("origin requests match its log", lambda: checks.counts_match_log(earlier_requests))
    record("no errors in the log", lambda: expect_clean_logs(*application.logs.glob("neurod*.log")))


def anonymous_visitor():
    return Browser(SITE)


def tracked_visitor():
    number = secrets.randbelow(10**9)
    analytics = {"_ga": f"GA1.1.{number}.1", "_ga_X1Y2Z3": f"GS2.1.s{number}", "_fbp": f"fb.1.1.{number}"}
    return Browser(SITE, analytics | {"cmplz_banner-status": "dismissed", "twk_idm_key": f"{number:x}"})


def expect_hit(page):
    response = anonymous_visitor().get(page).expect()
    expect(response.is_hit, f"{response} is not a hit")
    return response


def expect_unchecked(page):
    """Fails if the node picked this request to check its copy, because the response then comes from the origin."""
    response = anonymous_visitor().get(page).expect()
    expect("detail=checked" not in response.headers["Cache-Status"], f"the node is still checking {response}")
    return response


def fill_cache(pages):
    return eventually(lambda: [expect_hit(page) for page in pages], seconds=30)


class Checks:
    def __init__(self, application, node):
        self.application = application
        self.node = node
        self.editor = Browser(SITE)

    def is_recognized(self):
        self.node.expect_output(f"Application  {self.application.name}")
        is_redirect = "Location" in anonymous_visitor().send("GET", "/").headers
        self.node.expect_output("Home page    " + ("Redirects" if is_redirect else self.application.home_page_summary))

    def personal_pages_stay_private(self):
        self.application.sign_in(self.editor, PASSWORD)
        # In the second round, the editor must not get a copy that was stored for anonymous visitors.
        for page in self.application.personal_pages * 2:
            self.editor.get(page).expect(USER)
            for visitor in (anonymous_visitor(), tracked_visitor(), self._impostor()):
                response = visitor.get(page).expect()
                expect(USER not in response.text, f"an anonymous visitor got the editor's version of {response}")

    def hit_ratio(self, new_visitor):
        """Measures the hit ratio when every request comes from a different visitor."""
        pages = [page for page in self.application.public_pages for _ in range(VISITS)]
        responses = [new_visitor().get(page).expect() for page in pages]
        misses = [str(response) for response in responses if not response.is_hit]
        ratio = 1 - len(misses) / len(responses)
        expect(ratio >= MIN_HIT_RATIO, f"the hit ratio is {ratio:.0%}, with these misses: {set(misses)}")
        return f"{ratio:.0%}"

    def explain_matches_responses(self):
        def expect_cached(page):
            report = self._explain(page)
            expect(report["verdict"] == "cached", f"{page} is a hit, but explain says: {report['text']}")
            expect("Vary" not in report["change"]["line"], f"explain advises changing the Vary header of {page}")

        for page in self.application.public_pages:
            fill_cache([page])
            # Hits reach the history up to a second late, so the editor's misses may still outnumber them.
            eventually(partial(expect_cached, page), seconds=5)
        login = self.application.login_page
        expect(not any(anonymous_visitor().get(login).expect().is_hit for _ in range(3)), f"{login} is a hit")
        report = self._explain(login)
        expect(report["verdict"] not in ("cached", "unknown"), f"{login} misses, but explain says: {report['text']}")
        expect("strip" not in report["change"]["line"], f"explain advises removing the cookies of {login}")

    def strangers_cannot_purge(self):
        page = self.application.edited_pages[0]
        [before] = self._refill_cache([page])

        def expect_copy(may_expire):
            after = eventually(partial(expect_unchecked, page), seconds=10)
            is_same_copy = after.is_hit and after.headers["Date"] == before.headers["Date"]
            has_expired = "fwd=stale" in after.headers["Cache-Status"]
            expect(is_same_copy or (may_expire and has_expired), f"a stranger removed {after} from the cache")

        for stranger in (anonymous_visitor(), self._impostor()):
            self.application.forge_edit(stranger)
        expect_copy(may_expire=False)
        self.application.sign_in(self._impostor(), "wrong password")
        expect_copy(may_expire=self.application.forms_expire_pages)

    def edit_appears(self):
        """Measures the time from the end of an edit or a deployment until a visitor has received the new page."""
        first, *others = self.application.edited_pages
        self._extend_lifetime(first)
        for response in self._refill_cache(self.application.edited_pages):
            expect(NEW_TEXT not in response.text, f"{response} has changed before the edit")
        self.application.edit(self.editor)
        edited = time.monotonic()
        eventually(lambda: anonymous_visitor().get(first).expect(NEW_TEXT), self.application.edit_seconds)
        seconds = time.monotonic() - edited
        eventually(
            lambda: [anonymous_visitor().get(page).expect(NEW_TEXT) for page in others], self.application.edit_seconds)
        for response in fill_cache(self.application.edited_pages):
            response.expect(NEW_TEXT)
        return f"{seconds:.2f} s"

    def withdrawn_pages_disappear(self):
        """Checks that no guest sees a cached page after it was taken down, and that the node drops its copy."""
        for way in self.application.withdrawals:
            secret = secrets.token_hex(8)
            number, page = self.application.publish(self.editor, f"To {way}", secret)
            pages = [page, "/", "/feed/"]
            for response in fill_cache(pages):
                response.expect(secret)
            self.application.withdraw(self.editor, number, way)
            for each in pages * 3:
                response = anonymous_visitor().get(each)
                expect(secret not in response.text, f"a guest can still read the post in {response}")
            # A password form may be cacheable, and then replaces the copy.
            if self._explain(page).get("stored"):
                response = anonymous_visitor().get(page)
                expect(response.is_hit and secret not in response.text, f"the node has kept {page} for an outage")

    def form_works(self):
        # The second visitor would be rejected if the cache gave them the first visitor's CSRF token.
        for visitor in (anonymous_visitor(), tracked_visitor()):
            message = secrets.token_hex(8)
            self.application.send_form(visitor, message).expect(message)

    def upload_works(self):
        content = (REPOSITORY / "docs/images/dashboard.png").read_bytes()
        self.application.upload(self.editor, Image("Picture.png", content))

    def findings_are_right(self):
        """Checks that the node has no findings for cached pages, campaign links or forms."""
        advertised = self.application.public_pages[0]
        clicks = []
        for _ in range(VISITS):
            anonymous_visitor().get(self.application.form_page).expect()
            clicks.append(anonymous_visitor().get(f"{advertised}?fbclid={secrets.token_hex(8)}").expect())
        hits = sum(click.is_hit for click in clicks)
        expect(hits >= MIN_HIT_RATIO * VISITS, f"only {hits} of {VISITS} campaign links were hits")
        findings = self.node.api("/admin/findings")["findings"]
        expect(not findings, f"the node reports problems that the site does not have: {findings}")
        pages = self.node.api("/admin/traffic")["sites"][0]["pages"]
        expect(0 < pages["cached"] < pages["views"] and pages["obstacle"], f"the page views are wrong: {pages}")

    def counts_match_log(self, earlier_requests):
        def compare():
            counted = self.node.api("/admin/traffic?window=1h")["sites"][0]["origin"]
            logged = len(self.application.access_log.read_text().splitlines()) - earlier_requests
            expect(counted == logged, f"the node counted {counted} origin requests, but the origin logged {logged}")
            return f"{counted} = {logged}"

        # The numbers can differ briefly while a background request is in progress.
        return eventually(compare, seconds=20)

    def _extend_lifetime(self, page):
        """Makes a page outlive the time that an edit may take to appear, so that only a purge can replace it."""
        if self.application.edit_seconds:
            self.node.shell("neuroctl site set '*' default-ttl=1h max-ttl=1h")
            [response] = self._refill_cache([page])
            seconds = int(re.search(r"ttl=(-?\d+)", response.headers["Cache-Status"])[1])
            expect(seconds > 10 * self.application.edit_seconds, f"{response} could expire during the check")

    def _refill_cache(self, pages):
        """Stores new copies of the pages, so that a check does not mistake their expiry for a purge."""
        self.node.api("/purge", {"keys": [SITE + page for page in pages]})
        return fill_cache(pages)

    def _impostor(self):
        """Returns a visitor who knows the names of the editor's cookies, but not their values."""
        return Browser(SITE, dict.fromkeys(self.editor.cookies, "0" * 32))

    def _explain(self, page):
        return self.node.api("/admin/explain?" + urlencode({"url": SITE + page}))
