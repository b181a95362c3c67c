"""The interface between the checks and an application, and the code that similar applications share."""

import hashlib
import re
import secrets
from abc import ABC, abstractmethod
from contextlib import ExitStack

from launcher import stop
from system import (
    INSTALLS, SUITE, background, eventually, expect_listener, install_debian_packages, install_npm_project, run)

# The editor's account. The name must not appear on any public page, because the checks use it to detect leaks.
USER = "Marguerite"
PASSWORD = secrets.token_hex(8)

NEW_TEXT = "Second edition"


def edition_text(number):
    """Returns the text of a numbered edit, for tests that edit a page many times."""
    return f"Edition {number}"


def edition_of(response):
    """Returns the number of the edit that a page shows, or 0 if the page has not been edited."""
    return int(match[1]) if (match := re.search(r"Edition (\d+)", response.text)) else 0


class Site(ExitStack, ABC):
    """A site. Its processes stop when the context ends."""

    name: str
    debian_packages = []
    # The pages that anonymous visitors should get from the cache.
    public_pages: list
    # The public pages that show NEW_TEXT after `edit`.
    edited_pages: list

    def __init__(self, directory, logs, port, url):
        """Prepares a site that keeps its data in `directory`, listens on `port` and is visited at `url`."""
        super().__init__()
        self.directory = directory
        # The ordinary day also starts sites from copies of an existing directory.
        self.is_new = not any(directory.iterdir())
        self.logs = logs
        self.port = port
        self.url = url
        self.access_log = logs / "origin-access.log"
        self.access_log.touch()
        # Further environment variables for the server, such as those of a moving clock.
        self.env = {}

    @classmethod
    def install(cls):
        """Installs whatever is missing. This is the only step that has access to the internet."""
        install_debian_packages(cls.debian_packages)

    @abstractmethod
    def start(self):
        """Creates the site if it is new, and starts its server."""

    def spawn(self, *command, **options):
        return self.enter_context(background(*command, log=self.logs / "origin.log", **options))

    def serve(self, *command, env=None, **options):
        process = self.spawn(*command, env=self.env | (env or {}), **options)
        eventually(lambda: expect_listener(self.port))
        return process

    def start_apache(self, site_config):
        run("chown", "-R", "www-data:", self.directory)
        variables = {"DATA": self.directory, "PORT": str(self.port), "LOGS": self.logs, "SITE_CONFIG": site_config}
        self.serve("/usr/sbin/apache2", "-DFOREGROUND", "-f", SUITE / "sites/apache.conf", env=variables)


class Application(Site):
    """A site that can be edited without running its scripts.

    Its server must write one line per request to `access_log`. The line must end with the request line, the status
    and the size of the response body.
    """

    # The pages that show the name USER, but only to the signed-in editor.
    personal_pages: list

    @abstractmethod
    def sign_in(self, browser, password):
        """Submits the login form as USER."""

    @abstractmethod
    def edit(self, editor):
        """Publishes NEW_TEXT, either by editing the pages or by deploying a new version."""


class CheckedApplication(Application):
    """An application that has everything that the checks in checks.py need."""

    # A page that anonymous visitors can open, but that must not be cached.
    login_page: str
    # A page with a form for anonymous visitors.
    form_page: str
    # A URL pattern for the pages that are personalized on purpose (see observation.py), if the site has them.
    planted_page = None
    # The time that an edit may take to appear. With 0, the very next request must get the new page.
    edit_seconds = 0
    # How the node describes the home page when it starts, before anybody has visited it.
    home_page_summary = "Cached"
    # Whether any form, even a failed login, may be an edit and therefore makes the cached pages expire.
    forms_expire_pages = False
    # The ways to take a page down, if the class has the methods `publish` and `withdraw` (see wordpress.py).
    withdrawals = []

    @abstractmethod
    def send_form(self, visitor, message):
        """Submits a public form and returns a page that shows the message."""

    @abstractmethod
    def upload(self, editor, image):
        """Uploads an image and checks that it arrived intact."""

    @abstractmethod
    def forge_edit(self, stranger):
        """Sends the requests of an edit without permission."""


class PhpApplication(CheckedApplication):
    """An application that runs in Apache with mod_php."""

    debian_packages = ["apache2", "libapache2-mod-php", "php-cli", "php-curl", "php-gd"]


class NpmApplication(CheckedApplication):
    """An application whose content changes with a deployment. Both of its releases are built in advance."""

    # The name of the project's directory in sites/.
    project: str
    login_page = "/login"
    form_page = "/contact"
    # A deployment does not pass through the node, so the node needs time to discover it.
    edit_seconds = 90
    home_page_summary = "Not stored. No browser has confirmed"

    @classmethod
    def install(cls):
        super().install()
        install_npm_project(SUITE / "sites" / cls.project, releases=["First", "Second"])

    @abstractmethod
    def server_arguments(self, release):
        """Returns the arguments with which Node.js serves a release."""

    def start(self, release="First"):
        self.serve_release(INSTALLS / self.project, release)

    def serve_release(self, project, release):
        variables = {
            "RELEASE": release, "HOST": "127.0.0.1", "PORT": str(self.port), "ACCESS_LOG": self.access_log,
            "PASSWORD": PASSWORD, "SESSION": hashlib.sha256(PASSWORD.encode()).hexdigest(), "DATA": self.directory,
        }
        self.server = self.serve(
            "node", "--require", SUITE / "sites/access-log.cjs", *self.server_arguments(release),
            cwd=project, env=variables)

    def sign_in(self, browser, password):
        browser.submit(self.login_page, {"password": password})

    def send_form(self, visitor, message):
        return visitor.submit(self.form_page, {"message": message})

    def upload(self, editor, image):
        editor.submit("/upload", {"image": image}).expect(hashlib.sha256(image.content).hexdigest())

    def edit(self, editor):
        stop(self.server)
        self.start("Second")
