"""Debian's WordPress with MariaDB, a default theme and no caching plugin."""

import html
import json
import shutil

from application import NEW_TEXT, PASSWORD, USER, PhpApplication
from database import Database
from system import SUITE, expect, run

FILES = SUITE / "sites/wordpress"


class WordPress(PhpApplication):
    name = "WordPress"
    debian_packages = [
        *PhpApplication.debian_packages, "wordpress", "wordpress-theme-twentytwentyone", "mariadb-server"]
    public_pages = ["/", "/hello-world/", "/sample-page/", "/feed/"]
    edited_pages = ["/hello-world/", "/", "/feed/"]
    personal_pages = ["/", "/hello-world/", "/wp-admin/profile.php"]
    login_page = "/wp-login.php"
    form_page = "/hello-world/"
    planted_page = "/sample-page/?planted={}"
    withdrawals = ["delete", "protect", "trash"]

    def start(self):
        self.database = Database(self)
        self.database.start()
        if self.is_new:
            self.create(self.directory / "www")
        self.start_apache(FILES / "apache.conf")

    def create(self, root, release="/usr/share/wordpress"):
        # Debian links some files to /etc and to other packages. Copying their targets gives a self-contained site.
        run("cp", "--recursive", "--dereference", release, root)
        shutil.copy(FILES / "wp-config.php", root)
        (root / "wp-content/mu-plugins").mkdir(exist_ok=True)
        shutil.copy(FILES / "planted.php", root / "wp-content/mu-plugins")
        run("php", FILES / "install.php", self.url, USER, PASSWORD, cwd=root)

    def sign_in(self, browser, password):
        browser.submit(self.login_page, {"log": USER, "pwd": password})

    def send_form(self, visitor, message):
        return visitor.submit(self.form_page, {"comment": message, "author": "Ann", "email": f"{message}@example.com"})

    def upload(self, editor, image):
        editor.submit("/wp-admin/media-new.php", {"async-upload": image, "html-upload": "Upload"}).expect()
        url = json.loads(editor.get("/wp-json/wp/v2/media").expect(image.name).text)[0]["source_url"]
        expect(editor.get(url).body == image.content, f"{url} differs from the uploaded image")

    def edit(self, editor, text=NEW_TEXT):
        self._save_post(editor, self._nonce(editor), text).expect(text)

    def publish(self, editor, title, text):
        """Publishes a post, and returns its number and its path."""
        # The owner is the author, because the editor's name must not appear on a public page.
        fields = {"title": title, "content": text, "status": "publish", "author": 1}
        post = json.loads(self._call(editor, self._nonce(editor), "POST", "posts", fields).expect().text)
        return post["id"], post["link"].removeprefix(self.url)

    def withdraw(self, editor, number, way):
        """Deletes or protects a post as the block editor does, or follows its Trash link in the list of posts."""
        if way == "delete":
            self._call(editor, self._nonce(editor), "DELETE", f"posts/{number}", {"force": True}).expect("deleted")
        elif way == "protect":
            self._call(editor, self._nonce(editor), "PUT", f"posts/{number}", {"password": PASSWORD}).expect()
        else:
            link = editor.get("/wp-admin/edit.php").find(rf'href="([^"]*post={number}&amp;action=trash[^"]*)"')
            editor.get(html.unescape(link)).expect("moved to the Trash")

    def forge_edit(self, stranger):
        self._save_post(stranger, "0123456789", NEW_TEXT)
        stranger.post("/wp-admin/post.php", {"action": "editpost", "post_ID": "1", "content": NEW_TEXT})
        # WordPress responds to these requests with status 200, no matter who sends them.
        stranger.post("/wp-admin/admin-ajax.php", {"action": "heartbeat"})
        stranger.post("/wp-json/wp/v2/posts/1?_method=GET", {})
        stranger.post("/wp-json/wp/v2/posts/1?_envelope", {"content": NEW_TEXT})
        for batch in "/wp-json/batch/v1?", "/?rest_route=/batch/v1&":
            for query in "", "_envelope&_wpnonce=0123456789":
                stranger.send("POST", batch + query, '{"requests":[]}', {"Content-Type": "application/json"})

    def _save_post(self, browser, nonce, text):
        """Sends the request with which the block editor saves a post."""
        return self._call(browser, nonce, "PUT", "posts/1", {"content": text})

    def _nonce(self, editor):
        return editor.get("/wp-admin/admin-ajax.php?action=rest-nonce").expect().text

    def _call(self, browser, nonce, method, route, fields):
        headers = {"Content-Type": "application/json", "X-WP-Nonce": nonce, "X-HTTP-Method-Override": method}
        return browser.send("POST", f"/wp-json/wp/v2/{route}?_locale=user", json.dumps(fields), headers)
