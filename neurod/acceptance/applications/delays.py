"""Measures how long a guest waits for changes that do not pass through the node.

The node and the application share a clock that skips ahead, so a run that covers a day takes a few minutes.
"""

import json
import secrets
import tempfile
import time
from contextlib import suppress
from datetime import datetime, timezone
from functools import partial
from pathlib import Path

from application import PASSWORD
from apps.wordpress import WordPress
from browser import Browser, OriginVisitor
from checks import expect_hit, fill_cache
from day.sites import GhostMagazine, WordPressShop
from launcher import Clock
from node import ORIGIN_PORT, Node
from report import Table
from system import INSTALLS, download_directory, eventually, expect, expect_clean_logs, install_debian_packages, run

SITES = {"wordpress": WordPress, "woocommerce": WordPressShop, "ghost": GhostMagazine}
# Ghost publishes a scheduled post by calling its own URL, and refuses to call "localhost".
URL = "http://127.0.0.1:8088"

MINUTE, HOUR, DAY = 60, 3600, 86400
POLL_SECONDS = 5 * MINUTE
PROMISED_SECONDS = 12 * MINUTE
# A step is shorter than the timeout of a poll, which may be running when the clock skips.
STEP_SECONDS = 10

WP_CLI_VERSION = "2.12.0"
WP_CLI = INSTALLS / f"wp-cli-{WP_CLI_VERSION}.phar"


def install_tools(names):
    install_debian_packages(["libfaketime"])
    if any(issubclass(SITES[name], WordPress) for name in names) and not WP_CLI.exists():
        url = f"https://github.com/wp-cli/wp-cli/releases/download/v{WP_CLI_VERSION}/{WP_CLI.name}"
        with download_directory(WP_CLI.name) as directory:
            run("curl", "-fsSLO", url, cwd=directory)
            (directory / WP_CLI.name).rename(WP_CLI)


def check(logs, results):
    """Checks each site that has a directory in `logs`, and writes the table of delays to the file `results`."""
    run("ip", "link", "set", "lo", "up")
    table = Table("change")
    for name, directory in logs.items():
        with (Clock() as clock, tempfile.TemporaryDirectory() as data, Node(directory / "neurod.log") as node,
              SITES[name](Path(data), directory, ORIGIN_PORT, URL) as site):
            # Apache's workers run as another user, and read the clock's file.
            clock.file.parent.chmod(0o755)
            site.env |= clock.env
            node.env |= clock.env
            changes = (GhostChanges if name == "ghost" else WordPressChanges)(site, node, clock)
            for title, measure in changes.start():
                table.record(name, title, measure)
        table.record(name, "no errors in the log", lambda: expect_clean_logs(directory / "neurod.log"))
    results.write_text(str(table))
    print(f"\n{table}")
    expect(not table.has_failures(), f"a check failed; see the logs in {results.parent}")


class Changes:
    """The changes to one site. Each is made just after a poll, when it takes longest to be noticed."""

    def __init__(self, site, node, clock):
        self.site, self.node, self.clock = site, node, clock

    def now(self):
        return self.clock.seconds()

    def skip(self, seconds):
        """Moves the clock, and waits until the node and the application have done the work that this causes."""
        self.clock.skip(seconds)
        self.purge("/unused")
        idle_samples, deadline = 0, time.monotonic() + MINUTE
        while idle_samples < 3 and time.monotonic() < deadline:
            time.sleep(0.04)
            idle_samples = 0 if _is_application_busy() else idle_samples + 1

    def purge(self, page):
        """Purges a page. This also waits for the node to renew its lease, which a step of the clock ends."""
        eventually(lambda: self.node.api("/purge", {"keys": [URL + page]}))

    def polls(self):
        return self.node.metrics()["predict"]["received_for_polls"]

    def pass_next_poll(self):
        polls, deadline = self.polls(), self.now() + POLL_SECONDS + MINUTE
        while self.polls() == polls:
            expect(self.now() < deadline, "the node has stopped polling")
            self.skip(STEP_SECONDS)
        # If that poll has found a change, a second request confirms it.
        self.skip(STEP_SECONDS)
        self.skip(STEP_SECONDS)

    def cache_until_next_poll(self, page):
        """Stores a new copy of a page, so that its age cannot explain why a change appears."""
        self.purge(page)
        fill_cache([URL + page])
        self.skip(STEP_SECONDS)
        self.pass_next_poll()
        fill_cache([URL + page])

    def time_until(self, page, is_changed, since):
        """Lets a guest reload a page until it has changed, and returns how long after `since` that was."""
        # The node passes a few hits on to the origin in order to check them, so one new page proves nothing.
        while not all(is_changed(Browser(URL).get(page)) for _ in range(2)):
            expect(self.now() - since <= PROMISED_SECONDS, f"{page} is still the same after {PROMISED_SECONDS // MINUTE} minutes")
            self.skip(STEP_SECONDS)
        seconds = self.now() - since
        expect(0 <= seconds <= PROMISED_SECONDS, f"{page} changed after {seconds:.0f} s")
        return f"{seconds / MINUTE:.1f} min"

    def expect_one_expiration(self, page, edit):
        """Checks that an edit through the node appears at once, and that no poll expires the pages again."""
        self.cache_until_next_poll(page)
        edit("Edited through the node")
        Browser(URL).get(page).expect("Edited through the node")
        [before] = fill_cache([URL + page])
        self.skip(0)
        # WordPress has two sources, and each of them gets at least one of three polls.
        for _ in range(3):
            self.pass_next_poll()
        [after] = fill_cache([URL + page])
        expect(after.headers["Date"] == before.headers["Date"], "a poll has expired the pages again")
        return "at once"


class WordPressChanges(Changes):
    def start(self):
        """Starts the site and the node, and returns the title and the function of each check."""
        self.site.start()
        self.node.start(f"neurod localhost:{ORIGIN_PORT}")
        checks = [
            ("a scheduled post", self.scheduled_post),
            ("a text edit that bypasses the node", self.text_edit),
            ("a recent post that is removed", self.trashed_post),
            ("a page that is trashed", self.trashed_page),
            ("an edit through the node", self.edit_expires_once)]
        if isinstance(self.site, WordPressShop):
            checks += [("a scheduled sale", self.scheduled_sale), ("a form with a nonce", self.old_form)]
        return checks

    def wp(self, *arguments):
        command = "php", WP_CLI, "--allow-root", f"--url={URL}", *arguments
        return run(*command, cwd=self.site.directory / "www", env=self.clock.env).strip()

    def create(self, *fields):
        """Creates a post, and returns its number and its title, which is also its name in URLs."""
        title = secrets.token_hex(4).translate(str.maketrans("0123456789", "ghijklmnop"))
        return self.wp("post", "create", "--porcelain", "--post_author=1", f"--post_title={title}", *fields), title

    def scheduled_post(self):
        self.cache_until_next_poll("/")
        # WordPress publishes a post at once if it is due within a minute.
        due = self.now() + 90
        _, title = self.create("--post_status=future", f"--post_date={_utc(due):%F %T}")
        return self.time_until("/", lambda response: title in response.text, due)

    def text_edit(self):
        self.cache_until_next_poll("/sample-page/")
        self.wp("post", "update", "2", "--post_content=Edited on the command line")
        return self.time_until("/sample-page/", lambda response: "on the command line" in response.text, self.now())

    def trashed_post(self):
        number, title = self.create("--post_status=publish")
        # Trashing the post that was modified last would change the feed's ETag, which is the easy case.
        self.skip(STEP_SECONDS)
        self.wp("post", "update", "1", "--post_content=Modified last")
        self.cache_until_next_poll("/")
        self.cache_until_next_poll(f"/{title}/")
        self.wp("post", "delete", number)
        return self.time_until(f"/{title}/", lambda response: response.status == 404, self.now())

    def trashed_page(self):
        """Measures a change that only the number of public posts and pages reveals."""
        self.cache_until_next_poll("/sample-page/")
        self.wp("post", "delete", "2")
        return self.time_until("/sample-page/", lambda response: response.status == 404, self.now())

    def edit_expires_once(self):
        editor = Browser(URL)
        self.site.sign_in(editor, PASSWORD)
        return self.expect_one_expiration("/hello-world/", partial(self.site.edit, editor))

    def scheduled_sale(self):
        """Starts a sale at midnight, which is the only time that WooCommerce's form offers."""
        page, midnight = "/product/coffee-1/", (self.now() + HOUR) // DAY * DAY + DAY
        self.wp("eval", f"""
            $product = wc_get_product(get_page_by_path('coffee-1', OBJECT, 'product'));
            $product->set_props(['sale_price' => '0.77', 'date_on_sale_from' => {midnight:.0f}]);
            $product->save();""")
        self.skip(midnight - self.now() - 3 * POLL_SECONDS)
        self.cache_until_next_poll("/")
        self.cache_until_next_poll(page)
        return self.time_until(page, lambda response: "Current price is: &#036;0.77" in response.text, midnight)

    def old_form(self):
        """Submits WooCommerce's form for tracking an order from a page that is nine hours old."""
        form = "--post_content=[woocommerce_order_tracking]"
        _, title = self.create("--post_type=page", "--post_status=publish", form)
        page, field = f"/{title}/", "woocommerce-order-tracking-nonce"
        self.cache_until_next_poll("/")
        # A nonce lasts between 12 and 24 hours. The shortest-lived ones are made just before noon or midnight.
        self.skip(-(self.now() + 2 * POLL_SECONDS) % (DAY / 2))
        self.cache_until_next_poll(page)
        self.skip(9 * HOUR)
        response = expect_hit(URL + page)
        hours = int(response.headers["Age"]) / HOUR
        expect(hours >= 9, f"{response} is only {hours:.1f} hours old")

        def is_accepted(nonce):
            fields = {"orderid": "999", "order_email": "guest@example.com", field: nonce}
            return "order could not be found" in Browser(URL).post(page, fields).expect().text

        expect(is_accepted(response.find(rf'name="{field}" value="(\w+)"')), "the form's nonce has expired")
        expect(not is_accepted("0123456789"), "the form accepts any nonce")
        return f"accepted after {hours:.1f} h"


class GhostChanges(Changes):
    def start(self):
        """Starts the site and the node, and returns the title and the function of each check."""
        self.site.start()
        self.node.start_service(f"neurod localhost:{ORIGIN_PORT}")
        self.editor = OriginVisitor(self.site)
        self.site.sign_in(self.editor, PASSWORD)
        return [
            ("a scheduled post", self.scheduled_post),
            ("a text edit that bypasses the node", self.text_edit),
            ("a recent post that is removed", self.deleted_post),
            ("an edit through the node", self.edit_expires_once)]

    def scheduled_post(self):
        self.cache_until_next_poll("/")
        due = int(self.now()) + 3 * MINUTE
        post = {"title": "Right on time", "status": "scheduled", "published_at": f"{_utc(due):%FT%T}.000Z"}
        self.site.call(self.editor, "POST", "posts/", posts=[post])
        # Ghost's call to itself times out after five seconds and is not repeated, so the clock must not skip during it.
        # These requests also wake Ghost, which would otherwise not notice that the post is due.
        self.skip(due - self.now())
        eventually(lambda: self.editor.get("/").expect(post["title"]))
        # Ghost starts the call that publishes the post slightly early.
        return self.time_until("/", lambda response: post["title"] in response.text, due - 1)

    def text_edit(self):
        self.cache_until_next_poll("/article-1/")
        self.site.edit(self.editor, "Edited past the node")
        return self.time_until("/article-1/", lambda response: "past the node" in response.text, self.now())

    def deleted_post(self):
        self.cache_until_next_poll("/article-2/")
        post = json.loads(self.editor.get("/ghost/api/admin/posts/slug/article-2/").expect().text)["posts"][0]
        self.site.call(self.editor, "DELETE", f"posts/{post['id']}/")
        return self.time_until("/article-2/", lambda response: response.status == 404, self.now())

    def edit_expires_once(self):
        return self.expect_one_expiration("/article-1/", partial(self.site.edit, Browser(URL, self.editor.cookies)))


def _utc(seconds):
    return datetime.fromtimestamp(seconds, timezone.utc)


def _is_application_busy():
    """Returns whether a thread of a web server or database is running. The suite has its own process namespace."""
    for process in Path("/proc").glob("[0-9]*"):
        with suppress(OSError):  # The process or one of its threads may have just ended.
            if process.joinpath("exe").resolve().name in ("apache2", "mariadbd", "node"):
                if any(") R " in thread.read_text() for thread in process.glob("task/*/stat")):
                    return True
    return False
