"""Checks that `--preset generic` and the guide's command cache an application's pages, and that its editor can work."""

import json
import subprocess
from contextlib import contextmanager

from application import NEW_TEXT, USER
from browser import Browser
from node import ORIGIN_PORT, SITE, Node
from system import INSTALLS, eventually, expect, expect_clean_logs

GUESTS = 6
MIN_HIT_RATIO = 0.9


def check(application, record):
    application.start()
    with Node(application.logs / "node.log") as node, chromium(application.url) as editor:
        node.start_service(f"neurod localhost:{ORIGIN_PORT} --preset generic")
        if application.has_recipe:
            node.shell(application.recipe())
        record("hits for new guests", lambda: guests_get_hits(application))
        record("hits for a guest in Chromium", lambda: count_browser_hits(application))
        record("signing in", lambda: signs_in(application, editor))
        record("nothing private reaches guests", lambda: stays_private(application, editor, node))
        record("guests see an edit at once", lambda: edit_appears(application, editor))
        record("signing out", lambda: signs_out(application, editor))
    record("no errors in the log", lambda: expect_clean_logs(node.log))


@contextmanager
def chromium(site, **options):
    """Yields a function that performs one step in Chromium and returns its result. visitor.js lists the options."""
    command = ["node", INSTALLS / "chromium/visitor.js", site, json.dumps(options)]
    with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as process:
        def perform(*step):
            print(json.dumps(step), file=process.stdin, flush=True)
            reply = json.loads(process.stdout.readline())
            expect("result" in reply, reply.get("error"))
            return reply["result"]

        yield perform


def visit(page, guest=None):
    """Opens a page as a guest, and checks that it does not name the editor."""
    response = (guest or Browser(SITE)).get(page).expect()
    expect(USER not in response.text, f"a guest got the editor's version of {response}")
    return response


def guests_get_hits(application):
    for page in application.public_pages * 2:
        visit(page)
    guests = [Browser(SITE, address=f"127.0.1.{number + 1}") for number in range(GUESTS)]
    views = [visit(page, guest) for guest in guests for page in application.public_pages]
    misses = [str(view) for view in views if not view.is_hit]
    result = f"{len(views) - len(misses)} of {len(views)}"
    expect(len(views) - len(misses) >= MIN_HIT_RATIO * len(views), f"{result} were hits, but not {sorted(set(misses))}")
    return result


def count_browser_hits(application):
    """Counts the hits of a guest who also loads the images and scripts, any of which may start a session."""
    with chromium(application.url) as guest:
        # Pages that vary by the Accept header must be confirmed again for Chromium. That takes new guests, because a
        # page that passes through may give its guest a session.
        for page in application.public_pages * 2:
            guest("goto", page)
            guest("startOver")
        hits = ["; hit" in guest("goto", page)["cache-status"] for page in application.public_pages]
    expect(hits[0] if application.browsers_get_sessions else all(hits), f"the pages' hits were {hits}")
    return f"{sum(hits)} of {len(hits)}"


def follow(editor, page, steps):
    for step in [("goto", page), *steps]:
        editor(*step)


def expect_signed_in(editor, is_expected):
    state = "signed out" if is_expected else "signed in"
    expect((USER in editor("textContent", "body")) == is_expected, f"the editor is {state} on {editor('url')}")


def signs_in(application, editor):
    # The editor gets both pages after guests have had the chance to store them.
    for page in [application.public_pages[0], application.login_page] * 3:
        visit(page)
    follow(editor, application.public_pages[0], application.sign_in)
    eventually(lambda: expect_signed_in(editor, True), seconds=30)


def stays_private(application, editor, node):
    node.shell("neuroctl cache purge --all --yes")
    # The editor is the first to request each page, and returns once it is stored.
    for page in application.public_pages * 2:
        editor("goto", page)
        expect_signed_in(editor, True)
        guest = Browser(SITE)
        visit(page, guest)
        # If the guest had been given the editor's cookie, this request would show it.
        visit(page, guest)
        visit(page)


def edit_appears(application, editor):
    *preparation, save = application.edit
    follow(editor, application.edited_pages[0], preparation)
    for page in application.edited_pages:
        eventually(lambda: expect(visit(page).is_hit, f"{page} is not cached before the edit"), seconds=30)
    editor(*save)
    eventually(lambda: expect(NEW_TEXT in editor("textContent", "body"), "the edit was not saved"), seconds=30)
    for page in application.edited_pages:
        visit(page).expect(NEW_TEXT)


def signs_out(application, editor):
    follow(editor, application.public_pages[0], application.sign_out)
    editor("waitForSelector", application.sign_in[0][1])
    # The browser's own cache must not bring back the pages that it got while the editor was signed in.
    for page in application.public_pages:
        editor("goto", page)
        expect_signed_in(editor, False)
