"""The sites of the ordinary day. They add content, a customer and a database server to the applications."""

import json
import os
import shutil
from abc import abstractmethod

from application import PASSWORD, USER, Application, PhpApplication
from apps.django import Django
from apps.nextjs import NextJs
from apps.wordpress import WordPress
from browser import Browser, OriginVisitor
from database import Database
from day import content
from day.content import ARTICLES
from system import INSTALLS, SUITE, download_directory, eventually, install_conda_package, run

# Like the editor's name, the customer's name must not appear on any public page.
CUSTOMER = "Bartholomew"


class Site(Application):
    """An application with the content and accounts that the day needs. Its most popular pages are listed first."""

    # The name on the command line, and of the site's configuration files for nginx and Varnish.
    key: str
    database: Database
    # The URL of the directory that has the files from content.py.
    media_url = "/media"
    # The pages that show the name CUSTOMER, but only to the signed-in customer.
    customer_pages: list
    # A URL that redirects to a public page from which it differs only by the final slash.
    moved_page: str
    missing_page = "/missing/"
    visits_per_minute = 25

    @abstractmethod
    def sign_in_customer(self, browser):
        """Signs in as CUSTOMER."""

    @abstractmethod
    def edit(self, editor, text):
        """Publishes the text on the edited pages."""

    def warm_up(self):
        """Makes the application load and compile its code, as it would have done long before an ordinary day."""
        for page in self.public_pages[:5]:
            OriginVisitor(self).get(page).expect()

    def write_content(self, media_directory):
        """Writes the site's files, and saves the articles in articles.json for the site's installer."""
        content.write_files(media_directory)
        (self.directory / "articles.json").write_text(json.dumps(content.articles(self.media_url)))


class WordPressShop(WordPress, Site):
    """A shop with WooCommerce and Polylang at their default settings. Debian's WordPress is too old for them."""

    name = "WordPress with WooCommerce and Polylang"
    key = "wordpress"
    debian_packages = [*PhpApplication.debian_packages, "php-mbstring", "php-mysql", "php-xml"]
    media_url = "/wp-content/uploads"
    public_pages = [
        "/", "/shop/", "/hello-world/", "/de/",
        *(f"/product/coffee-{number}/" if number % 4 else f"/de/artikel-{number}/" for number in ARTICLES)]
    edited_pages = ["/", "/hello-world/"]
    personal_pages = ["/", "/wp-admin/profile.php"]
    customer_pages = ["/my-account/", "/cart/"]
    moved_page = "/shop"
    # With more visits, three copies of the shop would overload a machine with two cores.
    visits_per_minute = 12

    VERSIONS = {"wordpress": "6.8.3", "woocommerce": "10.2.2", "polylang": "3.7.3"}
    RELEASES = {name: INSTALLS / f"{name}-{version}" for name, version in VERSIONS.items()}

    @classmethod
    def install(cls):
        super().install()
        for name, version in cls.VERSIONS.items():
            if not cls.RELEASES[name].exists():
                file = f"release/{name}-{version}" if name == "wordpress" else f"plugin/{name}.{version}"
                with download_directory(cls.RELEASES[name].name) as directory:
                    run("curl", "-fsSLo", "release.zip", f"https://downloads.wordpress.org/{file}.zip", cwd=directory)
                    shutil.unpack_archive(directory / "release.zip", directory)
                    (directory / name).rename(cls.RELEASES[name])

    def create(self, root):
        super().create(root, self.RELEASES["wordpress"])
        for plugin in ("woocommerce", "polylang"):
            shutil.copytree(self.RELEASES[plugin], root / "wp-content/plugins" / plugin)
        self.write_content(root / "wp-content/uploads")
        for step in ("plugins", "languages", "content"):
            run("php", SUITE / "sites/wordpress/shop.php", step, CUSTOMER, PASSWORD, cwd=root)

    def sign_in_customer(self, browser):
        browser.submit("/my-account/", {"username": CUSTOMER, "password": PASSWORD, "login": "Log in"})
        product = browser.get("/product/coffee-1/").find(r"postid-(\d+)")
        browser.post("/product/coffee-1/", {"add-to-cart": product}).expect("added to your cart")


class GhostMagazine(Site):
    """Ghost in production mode, with its default theme. The customer is a member."""

    name = "Ghost"
    key = "ghost"
    media_url = "/content/images"
    public_pages = ["/", *(f"/article-{number}/" for number in ARTICLES), "/about/", "/page/2/"]
    edited_pages = ["/", "/article-1/"]
    personal_pages = ["/ghost/api/admin/users/me/"]
    customer_pages = ["/for-members/", "/members/api/member/"]
    moved_page = "/about"

    VERSION = "6.65.0"
    RELEASE = INSTALLS / f"ghost-{VERSION}"
    # Ghost does not support Node.js 26, so it gets its own copy of an older release.
    OLDER_NODE = {"PATH": f"{INSTALLS}/nodejs/bin:{os.environ['PATH']}"}

    @classmethod
    def install(cls):
        install_conda_package("nodejs", "24")
        if not cls.RELEASE.exists():
            with download_directory(cls.RELEASE.name) as directory:
                run("npm", "pack", f"ghost@{cls.VERSION}", cwd=directory)
                run("tar", "--extract", "--file", f"{cls.RELEASE.name}.tgz", cwd=directory)
                # This is the release of pnpm that Ghost names in its package.json.
                run("npx", "--yes", "pnpm@12.4.2", "install", "--prod", "--frozen-lockfile", "--ignore-scripts",
                    cwd=directory / "package", env=cls.OLDER_NODE)
                (directory / "package").rename(cls.RELEASE)

    def start(self):
        self.database = Database(self)
        self.database.start()
        if self.is_new:
            shutil.copytree(self.RELEASE / "content", self.directory / "content")
            content.write_files(self.directory / "content/images")
        variables = self.OLDER_NODE | {
            "NODE_ENV": "production", "ACCESS_LOG": self.access_log, "url": self.url, "server__port": str(self.port),
            "database__connection__socketPath": self.database.socket, "database__connection__database": "site",
            "paths__contentPath": self.directory / "content", "logging__transports": '["stdout"]',
            # Otherwise, the editor would need a code from an email to sign in.
            "security__staffDeviceVerification": "false",
        }
        self.serve("node", "--require", SUITE / "sites/access-log.cjs", "index.js", cwd=self.RELEASE, env=variables)
        # Ghost responds with status 503 until it has finished starting.
        eventually(lambda: OriginVisitor(self).get("/").expect())
        if self.is_new:
            self._create()

    def _create(self):
        owner = OriginVisitor(self)
        # Posts show their author's name, so USER appears only in the email address.
        account = {"name": "Owner", "email": f"{USER}@example.com", "password": PASSWORD, "blogTitle": "Magazine"}
        self.call(owner, "POST", "authentication/setup/", setup=[account])
        self.sign_in(owner, PASSWORD)
        self.call(owner, "POST", "members/", members=[{"name": CUSTOMER, "email": "customer@example.com"}])
        posts = [{"title": "For members", "html": f"<p>Welcome, {CUSTOMER}.</p>", "visibility": "members"}]
        for number, html in reversed(list(zip(ARTICLES, content.articles(self.media_url)))):
            card = f"<!--kg-card-begin: html-->{html}<!--kg-card-end: html-->"
            posts.append({"title": f"Article {number}", "html": card})
        for post in posts:
            self.call(owner, "POST", "posts/?source=html", posts=[post | {"status": "published"}])

    def sign_in(self, browser, password):
        self.call(browser, "POST", "session/", username=f"{USER}@example.com", password=password)

    def sign_in_customer(self, browser):
        """Opens the link that a member would get by email."""
        owner = Browser(self.url)
        self.sign_in(owner, PASSWORD)
        member = self._read(owner, "members/", "members")
        browser.get(self._read(owner, f"members/{member['id']}/signin_urls/", "member_signin_urls")["url"]).expect()

    def edit(self, editor, text):
        post = self._read(editor, "posts/slug/article-1/", "posts")
        self.call(editor, "PUT", f"posts/{post['id']}/", posts=[{"title": text, "updated_at": post["updated_at"]}])

    def call(self, browser, method, path, **body):
        """Sends a request to the admin API, and checks that it succeeds."""
        headers = {"Content-Type": "application/json"}
        browser.send(method, f"/ghost/api/admin/{path}", json.dumps(body), headers).expect()

    def _read(self, browser, path, kind):
        return json.loads(browser.get(f"/ghost/api/admin/{path}").expect().text)[kind][0]


class NextJsMagazine(NextJs, Site):
    """Articles that Next.js renders once and again after an edit, and a list that it renders for every request."""

    key = "nextjs"
    public_pages = ["/articles", "/", *(f"/articles/{number}" for number in ARTICLES), "/about"]
    edited_pages = ["/articles", "/articles/1"]
    customer_pages = ["/orders"]
    moved_page = "/about/"
    missing_page = "/missing"

    def start(self):
        self.database = Database(self)
        self.database.start()
        # Next.js saves rendered pages in the release, so each site needs its own copy.
        project = self.directory / "project"
        if self.is_new:
            run("cp", "--archive", INSTALLS / self.project, project)
            self.write_content(project / "public/media")
            run("node", "install.js", cwd=project, env={"DATA": self.directory})
        self.serve_release(project, "First")

    def sign_in_customer(self, browser):
        browser.submit("/orders", {"name": CUSTOMER})

    def edit(self, editor, text):
        editor.submit("/edit", {"title": text}).expect()


class DjangoMagazine(Django, Site):
    """Views without caching headers, which greet the signed-in user."""

    key = "django"
    project = "magazine"
    debian_packages = [*Django.debian_packages, "python3-mysqldb", "python3-whitenoise"]
    public_pages = ["/", "/posts/1/", *(f"/posts/{number + 1}/" for number in ARTICLES)]
    customer_pages = ["/", "/posts/2/"]
    moved_page = "/posts/2"

    def start(self):
        self.database = Database(self)
        self.database.start()
        if self.is_new:
            self.write_content(self.directory / "media")
        super().start()

    def sign_in_customer(self, browser):
        browser.submit("/accounts/login/?next=/", {"username": CUSTOMER, "password": PASSWORD})
