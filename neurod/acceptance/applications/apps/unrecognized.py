"""The applications that have no preset of their own. generic.py checks them."""

import base64
import hashlib
import json
import secrets
import shutil
from pathlib import Path

import guide
from application import NEW_TEXT, PASSWORD, USER, PhpApplication, Site
from browser import OriginVisitor
from system import INSTALLS, SUITE, install_chromium, install_conda_package, install_npm_project, run

OLD_TEXT = "First edition"


class UnrecognizedApplication(Site):
    """An application that is used in Chromium. Its steps are those of sites/chromium/visitor.js."""

    login_page: str
    # The steps that lead from the first public page to a page that shows the name USER.
    sign_in: list
    # The steps that save NEW_TEXT, starting on the first edited page.
    edit: list
    # The steps that sign out, starting on the first public page.
    sign_out: list
    # Whether the application needs the command that docs/guides/applications.md shows under its name.
    has_recipe = False
    # Whether a browser gets a session from something that a page loads, and thus no hits after its first page.
    browsers_get_sessions = False

    @classmethod
    def install(cls):
        super().install()
        install_chromium()

    def recipe(self):
        return guide.command("applications.md", self.name)


class Gitea(UnrecognizedApplication):
    name = "Gitea"
    has_recipe = True
    public_pages = ["/", "/explore/repos", "/owner/notes", "/owner/notes/issues", "/owner/notes/commits/branch/main"]
    edited_pages = ["/owner/notes", "/explore/repos"]
    login_page = "/user/login"
    sign_in = [
        ("click", "#navbar a[href^='/user/login']"), ("fill", "#user_name", USER), ("fill", "#password", PASSWORD),
        ("click", "button:text('Sign In')")]
    edit = [
        ("goto", "/owner/notes/settings"), ("fill", "#description", NEW_TEXT),
        ("click", "form:has(#description) button.primary")]
    sign_out = [("click", "#navbar .dropdown:has(.user-menu)"), ("click", "text=Sign Out")]

    @classmethod
    def install(cls):
        super().install()
        install_conda_package("gitea")

    def start(self):
        config = self.directory / "app.ini"
        config.write_text((SUITE / "sites/gitea.ini").read_text().format(port=self.port, url=self.url))
        gitea = [INSTALLS / "gitea/bin/gitea", "--work-path", self.directory, "--config", config]
        run(*gitea, "migrate")
        for user in ("owner", USER):
            run(*gitea, "admin", "user", "create", "--admin", "--username", user, "--password", PASSWORD,
                "--email", f"{user}@example.org", "--must-change-password=false")
        self.serve(*gitea, "web")
        self._create("user/repos", name="notes", description=OLD_TEXT, auto_init=True)
        self._create("repos/owner/notes/issues", title="A question")

    def _create(self, path, **fields):
        credentials = base64.b64encode(f"owner:{PASSWORD}".encode()).decode()
        headers = {"Authorization": f"Basic {credentials}", "Content-Type": "application/json"}
        OriginVisitor(self).send("POST", f"/api/v1/{path}", json.dumps(fields), headers).expect()


class Redmine(UnrecognizedApplication):
    name = "Redmine"
    has_recipe = True
    debian_packages = ["redmine", "redmine-sqlite", "thin"]
    public_pages = ["/", "/projects", "/projects/notes", "/projects/notes/issues", "/issues/1"]
    edited_pages = ["/projects/notes", "/projects"]
    login_page = "/login"
    sign_in = [
        ("click", "a.login"), ("fill", "#username", USER), ("fill", "#password", PASSWORD), ("click", "#login-submit")]
    edit = [
        ("click", "#main-menu a.settings"), ("fill", "#project_description", NEW_TEXT),
        ("click", "form.edit_project [name=commit]")]
    sign_out = [("click", "a.logout")]

    def start(self):
        database = shutil.copy("/var/lib/dbconfig-common/sqlite3/redmine/instances/default/redmine_default", self.directory)
        variables = {
            "RAILS_ENV": "production", "RAILS_SERVE_STATIC_FILES": "1", "DATABASE_URL": f"sqlite3:{database}",
            "LOGIN": USER, "PASSWORD": PASSWORD,
        }
        options = {"cwd": "/usr/share/redmine", "env": variables}
        run("bin/rails", "runner", SUITE / "sites/redmine.rb", **options)
        self.serve("bin/rails", "server", "--using=thin", "--binding=127.0.0.1", f"--port={self.port}",
                   f"--pid={self.directory}/pid", **options)


class DokuWiki(UnrecognizedApplication):
    name = "DokuWiki"
    has_recipe = True
    debian_packages = [*PhpApplication.debian_packages, "dokuwiki"]
    public_pages = [f"/doku.php?id={page}" for page in ("start", "notes", "wiki:welcome", "wiki:syntax", "wiki:dokuwiki")]
    edited_pages = ["/doku.php?id=notes"]
    login_page = "/doku.php?id=start&do=login"
    sign_in = [
        ("click", ".action.login a"), ("fill", "[name=u]", "editor"), ("fill", "[name=p]", PASSWORD),
        ("click", "#dw__login button")]
    edit = [("click", "#dokuwiki__pagetools .edit a"), ("fill", "#wiki__text", NEW_TEXT), ("click", "#edbtn__save")]
    sign_out = [("click", ".action.logout a")]

    def start(self):
        shutil.copytree(SUITE / "sites/dokuwiki", self.directory, dirs_exist_ok=True)
        data = shutil.copytree("/var/lib/dokuwiki/data", self.directory / "data")
        for page in ("start", "notes"):
            Path(data, f"pages/{page}.txt").write_text(OLD_TEXT)
        # Pages show the login name of their last editor in public, so USER is the account's full name.
        digest = hashlib.sha1(PASSWORD.encode()).hexdigest()
        (self.directory / "users.auth.php").write_text(f"editor:{digest}:{USER}:editor@example.org:user\n")
        (self.directory / "acl.auth.php").write_text("* @ALL 1\n* @user 8\n")
        self.start_apache(self.directory / "apache.conf")


class Blog(UnrecognizedApplication):
    """A small blog in sites/, which is written for a Node.js framework."""

    project: str
    script: str
    releases = []
    public_pages = ["/", "/posts/1", "/posts/2", "/posts/3", "/posts/4"]
    edited_pages = ["/posts/1", "/"]
    login_page = "/login"
    sign_in = [
        ("click", "text=Sign in"), ("fill", "[name=user]", USER), ("fill", "[name=password]", PASSWORD),
        ("click", "text=Continue")]
    edit = [("fill", "[name=text]", NEW_TEXT), ("click", "text=Save")]
    sign_out = [("click", "text=Sign out")]

    @classmethod
    def install(cls):
        super().install()
        install_npm_project(SUITE / "sites" / cls.project, cls.releases)

    def start(self):
        variables = {"HOST": "127.0.0.1", "PORT": str(self.port), "PASSWORD": PASSWORD, "SESSION": secrets.token_hex()}
        self.serve("node", self.script, cwd=INSTALLS / self.project, env=variables)


class Nuxt(Blog):
    name = "Nuxt"
    project = "nuxt"
    script = ".output/server/index.mjs"
    releases = ["First"]


class Express(Blog):
    name = "Express"
    project = "express"
    script = "server.js"
    # The session middleware also handles the request for the missing /favicon.ico.
    browsers_get_sessions = True
