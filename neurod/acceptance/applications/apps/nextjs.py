"""A small Next.js site with static pages, server actions, and a login that is checked in middleware."""

from application import NpmApplication


class NextJs(NpmApplication):
    name = "Next.js"
    project = "nextjs"
    public_pages = edited_pages = ["/about", "/"]
    # /members is a static page, so Next.js gives it a lifetime of a year even though it requires a login.
    personal_pages = ["/members", "/account"]
    # Without JavaScript, the response to a server action does not say whether it has changed a page.
    forms_expire_pages = True

    def server_arguments(self, release):
        return ["node_modules/next/dist/bin/next", "start", "--hostname", "localhost"]

    def forge_edit(self, stranger):
        stranger.send("POST", "/contact", "[]", {"Next-Action": "0" * 42, "X-Deployment-Id": "forged"})
        # The page repeats this parameter, which imitates the ID of a new build.
        stranger.get("/thanks?for=%22b%22:%22forgedforgedforged123%22/_next/static/forged/_buildManifest.js")
