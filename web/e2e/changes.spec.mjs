import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expectAccessible } from "./support/axe.mjs";
import { findProgram } from "./support/chromium.mjs";
import { expect, test } from "./support/fixtures.mjs";
import { applyAndClose, fillSite, permitted, siteCard, submitSite } from "./support/forms.mjs";
import { SITE } from "./support/origin.mjs";
import { button, capture, loseReplies, openByLink } from "./support/page.mjs";

const BLOG = "blog.example.com";

test.use({
    ownNodes: 1,
    sites: "",
    nodeArguments: { of: (cluster) => ["--file-dirs", permitted(cluster)] },
});

async function homeOf(node, host) {
    return (await node.json("/admin/sites")).sites.find((site) => site.host === host).url;
}

test.describe("in the terminal of a user who may not open ports 80 and 443", () => {
    const lowestPort = readFileSync("/proc/sys/net/ipv4/ip_unprivileged_port_start", "utf8");
    const canRun = Number(lowestPort) > 443 && ["script", "setpriv"].every(findProgram);
    const needs = "This test needs script, setpriv and net.ipv4.ip_unprivileged_port_start=1024.";
    test.skip(!canRun && !process.env.CI && !process.env.NEURO_REQUIRE_BROWSER, needs);
    test.beforeAll(() => expect(canRun, needs).toBe(true));

    const asUser = process.getuid() === 0 ? "--bounding-set=-net_bind_service" : "";
    const inTerminal = `exec script -qfec "exec setpriv --pdeathsig KILL ${asUser} $*" /dev/null`;
    test.use({
        nodeArguments: { of: () => [], launcher: ["sh", "-c", inTerminal, "sh"] },
        storageState: { cookies: [], origins: [] },
    });

    test("the printed link and the form lead to a hit", async ({
        page,
        cluster,
        node,
        allowErrors,
    }) => {
        allowErrors(/status of 401/);
        const dialog = page.getByRole("dialog");
        const link = () => /^Dashboard +(\S+)/m.exec(readFileSync(node.logFile, "utf8"))?.[1];
        await expect.poll(link).toContain("/ui/#code=");
        await page.goto(link(), { waitUntil: "commit" });
        await button(page, "Add a site").click();
        await fillSite(page, { host: "localhost", origin: cluster.origin.address, https: "off" });
        await expect(page.getByLabel("Listen on")).toContainText("Ports 80 and 443 on all");
        await expect(dialog).toContainText("The site will be public");
        await capture(page, "form-public");
        await button(page, "Show the change").click();
        await expect(dialog).toContainText(
            "cannot listen on 0.0.0.0:80 or 0.0.0.0:443: permission",
        );
        await expect(dialog).toContainText("accept connections from other machines");
        await expectAccessible(page, "dialog[open]");
        await capture(page, "ports-refused");

        await button(page, "Apply").click();
        await expect(dialog.locator(".report")).toContainText("choose it in the dashboard's form");
        await expect(dialog).not.toContainText("--listen");
        await capture(page, "ports-refused-applied");
        await button(page, "Close").click();

        await button(page, "Change…").click();
        await fillSite(page, { place: "local", port: "0" });
        await expect(dialog).toContainText("Other machines cannot reach the site.");
        await capture(page, "form-local");
        await button(page, "Show the change").click();
        await expect(dialog.locator("ins")).toContainText(['http: "127.0.0.1:0"']);
        await expect(dialog).not.toContainText("Warning");
        await applyAndClose(page);
        const home = await homeOf(node, "localhost");
        await expect
            .poll(async () => (await fetch(home)).headers.get("cache-status"))
            .toContain("; hit");
        await node.request("/health");
    });
});

test("a site that turns HTTPS on gets a listener for it", async ({ page, cluster, node }) => {
    const site = `${SITE}: { origin: "${cluster.origin.address}", http: serve }`;
    await node.applyConfig(`listen: [{ http: "127.0.0.1:0" }]\nsites:\n  ${site}\n`, 0);
    await page.goto("/ui/sites");
    await button(page, "Change…").click();
    await fillSite(page, { https: "own" });
    await expect(page.getByLabel("Listen on")).toHaveValue("standard");
    await expect(page.getByRole("dialog")).toContainText("The site will be public");
    await submitSite(page, { place: "local", port: "0" });
    await applyAndClose(page);
    expect(await homeOf(node, SITE)).toMatch(/^https:/);
});

test.describe("with a default site", () => {
    test.use({ storageState: { cookies: [], origins: [] } });
    test.beforeEach(({ cluster, node }) =>
        node.applyConfig(cluster.origin.configFor([SITE, "*"]), 0),
    );

    test("a removal names the site that takes over, and any version can be restored", async ({
        page,
        node,
        allowErrors,
    }) => {
        allowErrors(/status of 401/);
        const dialog = page.getByRole("dialog");
        const first = await node.config();
        await openByLink(page, node, "/ui/sites");
        await button(siteCard(page, SITE), "Remove…").click();
        await expect(dialog).toContainText(
            `the default site would answer the requests for ${SITE}`,
        );
        await capture(page, "remove");
        await applyAndClose(page);
        await expect(siteCard(page, SITE)).toBeHidden();
        await expect(page.locator("body"), "the focus stays in the page").not.toBeFocused();
        await node.applyConfig(`${await node.config()}private-uploads: on\n`, 2);

        await button(page, "Restore a version").click();
        await expect(page.getByLabel("Version to restore")).toHaveValue("2");
        await expect(page.getByLabel("Version to restore")).not.toContainText("startup");
        await page.getByLabel("Version to restore").selectOption("1");
        await expectAccessible(page, "dialog[open]");
        await capture(page, "restore");
        await button(page, "Show the change").click();
        await expect(dialog).toContainText("this drops the access rule private-uploads");
        await applyAndClose(page);
        expect(await node.config()).toBe(first);
    });

    test("an error names its field, and a folder is examined", async ({
        page,
        cluster,
        node,
        allowErrors,
    }) => {
        allowErrors(/status of 40[01]/);
        const dialog = page.getByRole("dialog");
        await openByLink(page, node, "/ui/sites");
        await button(page, "Add a site").click();
        const valid = { host: "bücher.example", origin: cluster.origin.address, https: "own" };
        const errors = [
            [{ host: "https://a.example" }, /^Host name "https:\/\/a.example": must be/],
            [{ origin: "./www/docs" }, /^Origin server or folder ".\/www\/docs": must be an abs/],
            [{ origin: "ftp://a", https: "off" }, /^Origin server or folder "ftp:\/\/a": /],
            [{ origin: node.url }, /^Origin server or folder ".*": the node itself listens/],
            [{ place: "local", port: "eighty" }, /^Listen on ".*": port "eighty" is not a number/],
        ];
        for (const [values, error] of errors) {
            await submitSite(page, { ...valid, ...values });
            await expect(dialog.locator(".report")).toHaveText(error);
            await expect(button(page, "Apply")).toBeDisabled();
            if (values.origin === node.url) await capture(page, "error");
            await button(page, "Back").click();
        }

        const folder = join(permitted(cluster), "bücher");
        mkdirSync(folder);
        writeFileSync(join(folder, "über.html"), "", { mode: 0o600 });
        await submitSite(page, { origin: folder, place: "unchanged" });
        await expect(dialog).toContainText("bücher has no index.html");
        await expect(dialog).toContainText("404 for über.html, because");
        await capture(page, "folder");
        writeFileSync(join(folder, "index.html"), "Books");
        await applyAndClose(page);
        const response = await node.visit("/", { host: "xn--bcher-kva.example" });
        expect(response.headers["content-length"]).toBe("5");
    });
});

test.describe("with one site", () => {
    test.beforeEach(({ cluster, node }) => node.applyConfig(cluster.origin.configFor([SITE]), 0));

    test("a change whose reply is lost is made once", async ({
        page,
        cluster,
        node,
        allowErrors,
    }) => {
        allowErrors(/ERR_FAILED/);
        const dialog = page.getByRole("dialog");
        await page.goto("/ui/sites");
        await button(page, "Add a site").click();
        await submitSite(page, { host: BLOG, origin: cluster.origin.address, https: "off" });
        await expect(button(page, "Apply")).toBeEnabled();
        await loseReplies(page, /\/admin\/config\?$/, 3);
        await button(page, "Apply").click();
        await expect(dialog).toContainText("The change may have been made.");
        await button(page, "Apply").click();
        await expect(dialog).toContainText("Applied. All nodes use version 2.");
        await expect(button(page, "Close")).toBeFocused();
        expect((await node.json("/admin/config/history")).versions).toHaveLength(2);
    });

    test("a site on the dashboard's own host is announced, and its result stays", async ({
        page,
        cluster,
        allowErrors,
    }) => {
        allowErrors(/status of 4(01|21)/);
        const dialog = page.getByRole("dialog");
        await page.goto("/ui/sites");
        await button(page, "Add a site").click();
        await submitSite(page, { host: "127.0.0.1", origin: cluster.origin.address, https: "off" });
        await expect(dialog).toContainText("a site would take over 127.0.0.1");
        await capture(page, "own-host");
        const refusal = page.waitForResponse((response) => response.status() === 421);
        await button(page, "Apply").click();
        await refusal;
        await expect(dialog).toContainText("neuroctl config rollback 1");
        await expect(button(page, "Undo")).toBeHidden();
        await capture(page, "own-host-applied");
        await button(page, "Close").click();
        await expect(page.locator("h1")).toHaveText("Sign in to NeuroCache");
    });
});
