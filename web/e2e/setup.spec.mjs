import { execFileSync } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, writeFileSync } from "node:fs";
import { get } from "node:https";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { expectAccessible } from "./support/axe.mjs";
import { test as base, expect } from "./support/fixtures.mjs";
import { applyAndClose, fillSite, permitted, siteCard, submitSite } from "./support/forms.mjs";
import { Origin, SITE } from "./support/origin.mjs";
import { button, capture, openByLink } from "./support/page.mjs";
import { HAS_PEBBLE, Pebble } from "./support/pebble.mjs";

const BLOG = "blog.example.com";

const test = base.extend({
    /** An ACME server, which the node uses instead of Let's Encrypt. The node still has no site. */
    pebble: async ({ cluster, node }, use) => {
        const pebble = new Pebble();
        try {
            await pebble.start(permitted(cluster));
            await node.applyConfig(pebble.config, 0);
            await use(pebble);
        } finally {
            await pebble.stop();
        }
    },

    // biome-ignore lint/correctness/noEmptyPattern: Playwright requires the pattern.
    otherOrigin: async ({}, use) => {
        const origin = new Origin();
        await origin.start();
        origin.textFor = () => "The other application";
        await use(origin);
        origin.stop();
    },
});

test.use({
    ownNodes: 1,
    sites: "",
    nodeArguments: { of: (cluster) => ["--file-dirs", permitted(cluster)] },
});

test.describe("with an ACME server", () => {
    test.skip(!HAS_PEBBLE, "There is no ACME server. Install pebble and openssl.");

    /** Requests a page as a visitor who trusts only the certificates that Pebble has issued. */
    async function visit(pebble, path) {
        const headers = {
            host: SITE,
            accept: "text/html",
            "user-agent": "Mozilla/5.0 Firefox/140.0",
        };
        const options = { headers, servername: SITE, ca: pebble.root, agent: false };
        const url = `https://127.0.0.1:${pebble.ports.https}${path}`;
        const [response] = await once(get(url, options), "response");
        const cache = response.headers["cache-status"];
        return { status: response.statusCode, cache, body: await text(response) };
    }

    test("the dashboard alone takes an empty node to a cached site with HTTPS", async ({
        page,
        cluster,
        pebble,
        otherOrigin,
    }) => {
        const dialog = page.getByRole("dialog");
        await page.goto("/ui/");
        await expect(page.getByText("Get your first hit in three steps.")).toBeVisible();
        await capture(page, "01-empty");

        await button(page, "Add a site").click();
        await expect(page.getByLabel("Host name")).toBeFocused();
        await fillSite(page, { host: SITE, origin: cluster.origin.address });
        await expectAccessible(page, "dialog[open]");
        await capture(page, "02-form");
        await button(page, "Show the change").click();
        await expect(dialog.locator("ins")).toContainText([SITE]);
        await capture(page, "03-preview");
        await applyAndClose(page);
        await expect(page.getByText(`${cluster.origin.address} is configured`)).toBeVisible();
        await expect(page.getByTestId("certificate")).toBeHidden();

        // The application forbids caching this page.
        expect((await visit(pebble, "/search")).status).toBe(200);
        await expect(page.getByTestId("obstacle")).toBeVisible();
        await expect(page.locator("h1")).toContainText("Your pages are not cached yet.");
        await expectAccessible(page);
        await capture(page, "04-obstacle");
        await button(page.getByTestId("obstacle"), "Cache pages for guests").click();
        await expect(dialog.locator("ins")).toContainText(["preset: generic"]);
        await applyAndClose(page);
        await expect.poll(async () => (await visit(pebble, "/search")).cache).toContain("; hit");
        await expect(page.locator("h1")).toContainText("That was a hit.");
        await capture(page, "05-hit");

        await button(page, "Show my sites").click();
        await expect(siteCard(page, SITE)).toContainText(/Certificate expires in/);
        await capture(page, "06-site");
        await button(page, "Change…").click();
        await fillSite(page, { origin: otherOrigin.address });
        await expect(page.getByLabel("Preset")).toHaveValue("generic");
        await expect(dialog).toContainText("This preset was chosen for the old origin.");
        await capture(page, "07-change");
        await submitSite(page, { preset: "auto" });
        await expect(dialog.locator("del")).toContainText(["preset: generic"]);
        await applyAndClose(page);
        await expect(siteCard(page, SITE)).toContainText(`Origin ${otherOrigin.address}`);
        expect((await visit(pebble, "/about")).body).toContain("The other application");

        await button(page, "Remove…").click();
        await button(page, "Apply").click();
        await expect(page.getByText("No sites are configured yet.")).toBeVisible();
        await expect(visit(pebble, "/about"), "the site's certificate is gone").rejects.toThrow();
        await capture(page, "08-removed");
        await button(dialog, "Undo").click();
        await expect(dialog).toContainText("Undone.");
        await button(page, "Close").click();
        await expect(siteCard(page, SITE)).toContainText(/Certificate expires in/);
        expect((await visit(pebble, "/about")).body).toContain("The other application");
    });

    test("a failed order shows the authority's reason and the next step", async ({
        page,
        cluster,
        pebble,
    }) => {
        await pebble.resolve(SITE, "127.0.0.2");
        await page.goto("/ui/");
        await button(page, "Add a site").click();
        await submitSite(page, { host: SITE, origin: cluster.origin.address });
        await applyAndClose(page);
        const notice = page.getByTestId("certificate");
        await expect(notice).toContainText(/failed: .*127\.0\.0\.2.*DNS records of shop/);
        await capture(page, "09-failed-order");
        await button(page, "Skip").click();
        await expect(siteCard(page, SITE)).toContainText(/Certificate missing.*failed: /);
        await expectAccessible(page);
        await capture(page, "10-failed-order-site");
        await page.getByRole("link", { name: "Overview" }).click();
        await expect(page.getByLabel("Problems")).toContainText("could not get a certificate");
        await page.goBack();
        await expect(notice).toBeVisible();
        const problem = page.getByRole("heading", { name: "could not get a certificate" });
        await expect(problem, "no repetition").toBeHidden();
    });
});

test("the form turns certificates on, and a name without one can use plain HTTP", async ({
    page,
    cluster,
    node,
}) => {
    // Nothing is ordered for localhost, so this test never contacts Let's Encrypt.
    const listen = 'listen: [{ https: "127.0.0.1:0" }]\nsites: {}\n';
    await node.applyConfig(listen, 0);
    const notice = page.getByTestId("certificate");
    await page.goto("/ui/sites");
    await button(page, "Add a site").click();
    await submitSite(page, { host: "localhost", origin: cluster.origin.address, https: "own" });
    await applyAndClose(page);
    await expect(notice).toContainText("Automatic certificates are off.");

    await button(page, "Change…").click();
    await submitSite(page, { https: "acme", email: "you@example.com" });
    await applyAndClose(page);
    expect(await node.config()).toContain('acme: "you@example.com"');
    await expect(notice).toContainText("localhost is not a public domain name");

    await button(page, "Change…").click();
    await submitSite(page, { https: "off" });
    await applyAndClose(page);
    await expect(notice).toBeHidden();
    await expect(siteCard(page, "localhost")).toContainText("Certificate not needed");
});

test("each other reason for a missing certificate has its own advice", async ({ node }) => {
    const https = 'listen: [{ https: "127.0.0.1:0" }]';
    const http = 'listen: [{ http: "127.0.0.1:0" }]';
    const cases = [
        ["*", https, /has no host name/],
        ["*.example.com", `${https}\nacme: you@example.com`, /DNS-01 challenge/],
        [SITE, http, /no listener for HTTPS/],
        [SITE, `${http}\ntrusted-proxies: 127.0.0.1`, /^none$/],
    ];
    for (const [version, [host, settings, cause]] of cases.entries()) {
        await node.applyConfig(`${settings}\nsites: { "${host}": "localhost:3000" }\n`, version);
        const [site] = (await node.json("/admin/sites")).sites;
        expect(site.missing_certificate?.cause ?? "none").toMatch(cause);
    }
});

test.describe("behind a proxy", () => {
    test.beforeEach(({ cluster, node }) => node.applyConfig(cluster.origin.configFor([SITE]), 0));

    test("a hit for a style sheet does not hide what keeps the pages from the cache", async ({
        page,
        node,
    }) => {
        await page.goto("/ui/");
        await expect(page.getByText("Get your first hit in three steps.")).toBeVisible();
        await node.visit("/search");
        await expect(page.getByTestId("obstacle")).toBeVisible();
        await node.visit("/site.css", { times: 2 });
        await node.awaitReportedHit();
        await page.waitForResponse(/\/admin\/traffic/);
        await expect(page.locator("h1")).toContainText("Your pages are not cached yet.");
    });

    test("a guest who has been given a session is led to a hit", async ({ page, node }) => {
        const obstacle = page.getByTestId("obstacle");
        await node.visit("/search");
        await page.goto("/ui/");
        await button(obstacle, "Cache pages for guests").click();
        await applyAndClose(page);

        await node.visit("/search");
        await node.visit("/search", { times: 3, more: { cookie: "sid=1" } });
        await expect(obstacle).toContainText("Close all private windows");
        await capture(page, "session");

        // The guide's curl command sends these headers, and keeps no cookies.
        await expect(page.locator(".command code")).toContainText("-A Mozilla/5.0");
        await node.visit("/search", { times: 2, agent: "Mozilla/5.0" });
        await expect(page.locator("h1")).toContainText("That was a hit.");
    });

    test("a first visit is no obstacle", async ({ page, node }) => {
        await node.visit("/");
        await page.goto("/ui/");
        await expect(button(page, "Change…")).toBeVisible();
        await expect(page.getByText("Send the same request again.")).toBeVisible();
    });

    test("a folder must be within --file-dirs", async ({ page, cluster, node, allowErrors }) => {
        allowErrors(/status of 400/);
        const [outside, inside] = [cluster.folder, permitted(cluster)].map((parent) => {
            const folder = join(parent, "my site");
            mkdirSync(folder);
            writeFileSync(join(folder, "index.html"), "A folder");
            return folder;
        });
        await page.goto("/ui/sites");
        await button(page, "Change…").click();
        await submitSite(page, { origin: outside });
        await expect(page.getByRole("dialog")).toContainText("--file-dirs");
        await expect(button(page, "Apply")).toBeDisabled();
        await button(page, "Cancel").click();

        await button(page, "Add a site").click();
        await submitSite(page, { host: BLOG, origin: outside, https: "off" });
        await expect(page.getByRole("dialog")).toContainText("--file-dirs");
        await expect(button(page, "Apply")).toBeDisabled();
        await capture(page, "11-folder-rejected");
        await button(page, "Back").click();
        await submitSite(page, { origin: inside });
        await applyAndClose(page);
        expect((await node.visit("/", { host: BLOG })).headers["content-length"]).toBe("8");
        await expect(siteCard(page, BLOG)).toBeVisible();
        await capture(page, "12-two-sites");
    });

    test("an undo does not discard a newer change", async ({ page, node, allowErrors }) => {
        allowErrors(/status of 4(04|12)/);
        await page.goto(`/ui/sites?site=${SITE}`);
        await button(page, "Remove…").click();
        await button(page, "Apply").click();
        await expect(page.getByText(`No site is configured for the host ${SITE}`)).toBeVisible();
        const ofColleague = `${await node.config()}private-uploads: on\n`;
        await node.applyConfig(ofColleague, 2);
        await button(page, "Undo").click();
        await expect(page.getByRole("dialog")).toContainText("Another version has been applied");
        expect(await node.config()).toBe(ofColleague);
    });
});

test.describe("on a node that was started with an origin", () => {
    test.use({
        nodeArguments: { of: ({ origin }) => [origin.address, "--listen", "127.0.0.1:0"] },
        storageState: { cookies: [], origins: [] },
    });

    test("a site with HTTPS gets public ports, and the first site stays local", async ({
        page,
        cluster,
        node,
        allowErrors,
    }) => {
        allowErrors(/status of 401/);
        const dialog = page.getByRole("dialog");
        await openByLink(page, node, "/ui/");
        await button(page, "Change…").click();
        await expect(dialog).toContainText("HTTPS needs a host name");
        await button(page, "Cancel").click();

        await button(page, "Add a site").click();
        // Nothing is ordered for this name, so the test never contacts Let's Encrypt.
        const host = "shop.localhost";
        await fillSite(page, { host, origin: cluster.origin.address, email: "you@example.com" });
        await capture(page, "13-form-with-email");
        await button(page, "Show the change").click();
        await expect(dialog.locator("ins")).toContainText(["[{ http: 80 }, { https: 443 }]"]);
        await expect(dialog.locator("ins", { hasText: "serve" })).toHaveCount(0);
        await expect(dialog.locator("del"), "the first site keeps its listener").toHaveCount(0);
        await expect(dialog).not.toContainText("reachable at more addresses");
        // Applying the change would open ports 80 and 443 of this machine.
        await button(page, "Cancel").click();
    });
});

test.describe("on a node with a local origins.yaml", () => {
    test.use({ sites: SITE });

    test("the form ends in a patch", async ({ page, cluster, node, otherOrigin }) => {
        await page.goto("/ui/sites");
        await button(page, "Add a site").click();
        const values = { host: BLOG, origin: otherOrigin.address, preset: "ghost", https: "own" };
        await submitSite(page, values);
        const download = page.waitForEvent("download");
        await button(page, "Download the patch").click();
        await expect(button(page, "Apply")).toBeHidden();
        await capture(page, "16-patch");
        execFileSync("patch", [cluster.originsFile, await (await download).path()]);
        await node.post("/admin/reload");
        await button(page, "Close").click();
        await expect(siteCard(page, BLOG)).toContainText(/Ghost.*Origin/);
    });
});
