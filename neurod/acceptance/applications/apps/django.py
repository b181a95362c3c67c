"""A small blog on Debian's Django and Gunicorn, which is edited in Django's admin site."""

from application import NEW_TEXT, PASSWORD, USER, CheckedApplication
from system import SUITE, expect, run

EDIT_PAGE = "/admin/blog/post/1/change/"


class Django(CheckedApplication):
    name = "Django"
    debian_packages = ["python3-django", "gunicorn"]
    public_pages = edited_pages = ["/posts/1/", "/"]
    personal_pages = ["/", "/admin/"]
    login_page = "/admin/login/?next=/admin/"
    form_page = "/contact/"
    planted_page = "/planted/{}/"
    # The Python package in sites/django that has the settings and the installer.
    project = "blog"

    def variables(self):
        return {
            "PYTHONPATH": SUITE / "sites/django", "PYTHONDONTWRITEBYTECODE": "1",
            "DJANGO_SETTINGS_MODULE": f"{self.project}.settings", "DATA": self.directory, "SECRET_KEY": PASSWORD,
        }

    def start(self):
        variables = self.variables()
        if self.is_new:
            run("/usr/bin/python3", "-m", f"{self.project}.install", USER, PASSWORD, env=variables)
        self.serve(
            "/usr/bin/gunicorn", f"--bind=127.0.0.1:{self.port}", f"--access-logfile={self.access_log}", "--preload",
            "--access-logformat=%(t)s %(r)s %(s)s %(B)s", "--workers=3",
            "django.core.wsgi:get_wsgi_application()", env=variables)

    def sign_in(self, browser, password):
        browser.submit(self.login_page, {"username": USER, "password": password})

    def send_form(self, visitor, message):
        return visitor.submit(self.form_page, {"message": message})

    def upload(self, editor, image):
        editor.submit("/admin/blog/post/add/", {"text": "A picture", "image": image}).expect("added successfully")
        url = f"/media/{image.name}"
        expect(editor.get(url).body == image.content, f"{url} differs from the uploaded image")

    def edit(self, editor, text=NEW_TEXT):
        editor.submit(EDIT_PAGE, {"text": text}).expect("changed successfully")

    def forge_edit(self, stranger):
        # Anyone can get a valid CSRF token. Django then responds with a redirect, as it does after a real edit.
        token = stranger.get(self.login_page).find(r'name="csrfmiddlewaretoken" value="(\w+)"')
        for page in (EDIT_PAGE, "/admin/logout/"):
            stranger.cookies["sessionid"] = "0" * 32
            stranger.post(page, {"text": NEW_TEXT, "csrfmiddlewaretoken": token})
