"""Debian's MediaWiki with SQLite. It is configured for a CDN, and sends its own purge requests."""

from application import NEW_TEXT, PASSWORD, USER, PhpApplication
from system import SUITE, expect, run

FILES = SUITE / "sites/mediawiki"
SCRIPTS = "/usr/share/mediawiki/maintenance"
# MediaWiki does not escape * and $ in a purge request, so these titles could be mistaken for patterns.
TITLES = ["Main_Page", "M*A*S*H", "Ke$ha"]


class MediaWiki(PhpApplication):
    name = "MediaWiki"
    debian_packages = PhpApplication.debian_packages + ["mediawiki", "php-sqlite3"]
    public_pages = edited_pages = [f"/index.php/{title}" for title in TITLES]
    personal_pages = ["/index.php/Main_Page", "/index.php/Special:Preferences"]
    login_page = "/index.php?title=Special:UserLogin"
    form_page = "/index.php?title=Talk:Guestbook&action=edit"

    def start(self):
        settings = self.directory / "LocalSettings.php"
        run("php", f"{SCRIPTS}/install.php", "--dbtype=sqlite", f"--dbpath={self.directory}/database",
            f"--confpath={self.directory}", f"--server={self.url}", "--scriptpath=", "--skins=Vector",
            f"--pass={PASSWORD}", "Example", USER, env={"MW_CONFIG_FILE": settings})
        settings.write_text(settings.read_text() + (FILES / "settings.php").read_text().removeprefix("<?php"))
        for title in TITLES:
            (self.directory / title).write_text("First edition")
        run("php", f"{SCRIPTS}/importTextFiles.php", "--overwrite", *TITLES,
            cwd=self.directory, env={"MW_CONFIG_FILE": settings})
        # Finish the import's background jobs now, so that their purges do not disturb a check.
        run("php", f"{SCRIPTS}/runJobs.php", env={"MW_CONFIG_FILE": settings})
        self.start_apache(FILES / "apache.conf")

    def sign_in(self, browser, password):
        browser.submit(self.login_page, {"wpName": USER, "wpPassword": password})

    def send_form(self, visitor, message):
        return self._save(visitor, self.form_page, message)

    def upload(self, editor, image):
        fields = {"wpUploadFile": image, "wpDestFile": image.name, "wpUpload": "Upload"}
        page = editor.submit("/index.php/Special:Upload", fields)
        url = page.find(r'class="fullImageLink" id="file"><a href="([^"]+)"')
        expect(editor.get(url).body == image.content, f"{url} differs from the uploaded image")

    def edit(self, editor):
        for title in reversed(TITLES):
            self._save(editor, f"/index.php?title={title}&action=edit", NEW_TEXT).expect(NEW_TEXT)

    def forge_edit(self, stranger):
        stranger.post("/index.php?title=Main_Page&action=submit", {"wpTextbox1": NEW_TEXT, "wpEditToken": "forged"})
        stranger.post("/api.php", {"action": "edit", "title": "Main_Page", "text": NEW_TEXT, "format": "json"})

    def _save(self, browser, form_page, text):
        page = browser.submit(form_page, {"wpTextbox1": text, "wpSave": "Save"})
        expect("action=submit" not in page.url, f"{page} shows the form again instead of saving it")
        return page
