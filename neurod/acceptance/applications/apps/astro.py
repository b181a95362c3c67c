"""A small Astro site on the Node.js adapter, with a prerendered home page and pages that are rendered on demand."""

from application import NpmApplication


class Astro(NpmApplication):
    name = "Astro"
    project = "astro"
    public_pages = edited_pages = ["/news", "/"]
    personal_pages = ["/account"]

    def server_arguments(self, release):
        return [f"releases/{release}/server/entry.mjs"]

    def forge_edit(self, stranger):
        # The page repeats this message, which imitates a file from a new build.
        self.send_form(stranger, "/_astro/index.Forged12.css")
