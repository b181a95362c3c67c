import { expectAccessible } from "./support/axe.mjs";
import { expect, test } from "./support/fixtures.mjs";
import { siteCard } from "./support/forms.mjs";
import { SITE } from "./support/origin.mjs";
import { button, capture, drawn, loseReplies, openByLink } from "./support/page.mjs";

const DOCS = "docs.example.com";
const UNLISTED = "other.example";

test.use({ ownNodes: 1, sites: `${SITE} ${DOCS}` });

/** Visits two pages on each host, and returns those that were not cached. */
async function missing(node, hosts) {
    const urls = [];
    for (const host of hosts) {
        for (const path of ["/products/1", "/tagged"]) {
            const { headers } = await node.visit(path, { host });
            if (!headers["cache-status"].includes("; hit")) urls.push(host + path);
        }
    }
    return urls;
}

async function choose(page, site, scope, name) {
    await button(siteCard(page, site), "Purge…").click();
    await button(page, scope).click();
    if (name) await page.getByRole("dialog").getByRole("textbox").fill(name);
    await button(page, "Continue").click();
    if (scope === "prefix") await page.getByLabel(/Type/).fill(name);
}

async function confirm(page, result = "Confirmed.") {
    await button(page, "Purge").click();
    await expect(page.getByRole("dialog")).toContainText(result);
    await expect(button(page, "Close")).toBeFocused();
    await page.keyboard.press("Enter");
    await expect(page.locator(":focus")).toHaveText("Purge…");
}

test("a purge from a card stays within its site", async ({ page, node, allowErrors }) => {
    allowErrors(/status of 400|ERR_FAILED/);
    const dialog = page.getByRole("dialog");
    const hosts = [SITE, DOCS];
    await missing(node, hosts);
    const headers = { "cache-tag": "sale" };
    await node.request("/cache/logo", { method: "PUT", body: "x", headers });
    await page.goto("/ui/sites");

    await choose(page, DOCS, "tag", "sale");
    await expect(dialog).toContainText(`neuroctl cache purge --tag sale --site ${DOCS}`);
    await expectAccessible(page, "dialog[open]");
    await capture(page, "tag");
    await confirm(page);
    expect(await missing(node, hosts)).toEqual([`${DOCS}/tagged`]);
    await node.request("/cache/logo");

    await choose(page, SITE, "URL", "/products/1");
    await expect(dialog).toContainText("Removes about 1 object");
    await confirm(page);
    expect(await missing(node, hosts)).toEqual([`${SITE}/products/1`]);

    await choose(page, SITE, "URL", `https://${DOCS}/products/1`);
    await expect(dialog).toContainText(`This purge is limited to ${SITE}.`);
    await expect(button(page, "Purge")).toBeDisabled();
    await button(page, "Cancel").click();
    await choose(page, SITE, "URL", "/products/*");
    await expect(dialog).toContainText("patterns are not supported");
    await expect(button(page, "Purge")).toBeDisabled();
    await button(page, "Cancel").click();
    await choose(page, SITE, "prefix", "/porducts/");
    await expect(dialog).toContainText("No matching object was found.");
    await button(page, "Purge").click();
    await expect(dialog).toContainText("no cached object matched when this dialog opened");
    await expect(dialog).not.toContainText("Confirmed");
    await capture(page, "no-match");
    await button(page, "Close").click();
    expect(await missing(node, hosts)).toEqual([]);

    await choose(page, SITE, "prefix", "/products/");
    await loseReplies(page, "**/purge", 1);
    await confirm(page, "may or may not have been done");
    expect(await missing(node, hosts)).toEqual([`${SITE}/products/1`]);

    await page.goto("/ui/cache");
    await button(page, "Purge…").click();
    await page.getByLabel("URL or key").fill("logo");
    await button(page, "Continue").click();
    await expect(dialog).toContainText("This deletes 1 upload");
    await expect(button(page, "Delete")).toBeDisabled();
    await capture(page, "upload");
    await page.getByLabel(/Type/).fill("delete");
    await button(page, "Delete").click();
    await expect(dialog).toContainText("Deleted.");
});

test.describe("with a default site", () => {
    test.use({ sites: `${SITE} *`, storageState: { cookies: [], origins: [] } });

    test("its purges leave the named sites cached", async ({ page, node, allowErrors }) => {
        allowErrors(/status of 401/);
        const hosts = [SITE, UNLISTED];
        await missing(node, hosts);
        await openByLink(page, node, "/ui/sites");

        await button(siteCard(page, "Default site"), "Purge…").click();
        await button(page, "URL").click();
        await expect(page.getByRole("dialog")).toContainText(
            `A path refers to https://${UNLISTED}`,
        );
        await capture(page, "default-site");
        await page.getByLabel("Path or URL").fill("/products/1");
        await button(page, "Continue").click();
        await confirm(page);
        expect(await missing(node, hosts)).toEqual([`${UNLISTED}/products/1`]);

        await choose(page, "Default site", "tag", "sale");
        await confirm(page);
        expect(await missing(node, hosts)).toEqual([`${UNLISTED}/tagged`]);

        await choose(page, "Default site", "whole site");
        await confirm(page);
        expect(await missing(node, hosts)).toEqual([
            `${UNLISTED}/products/1`,
            `${UNLISTED}/tagged`,
        ]);
    });
});

test("a session is offered only what its token may do", async ({ page, node, allowErrors }) => {
    allowErrors(/status of 40[13]/);
    const actions = page
        .getByRole("main")
        .getByRole("button", { name: /…|Add a|Change a|Restore/ });
    const signIn = async (token) => {
        await button(page, "Sign out").click();
        await page.getByLabel("Token").fill(token);
        await page.keyboard.press("Enter");
    };
    const signInWith = async (scope) => {
        const token = await node.createToken(scope);
        const loaded = page.waitForResponse(
            (each) => each.url().endsWith("/admin/session") && each.request().method() === "GET",
        );
        await signIn(token);
        expect(await (await loaded).json()).toMatchObject({ scope });
        await expect(siteCard(page, SITE)).toBeVisible();
        await drawn(page);
    };
    const statusOf = (path, init) =>
        page.evaluate(
            async ([path, init]) => {
                const name = "neurocache-session";
                const headers = { [name]: localStorage.getItem(name), ...init.headers };
                return (await fetch(path, { ...init, headers })).status;
            },
            [path, init],
        );
    await missing(node, [SITE]);
    await page.goto(`/ui/sites?site=${SITE}`);
    await expect(actions).toHaveCount(5);

    await signInWith("purge");
    await expect(actions).toHaveText(["Purge…"]);
    await capture(page, "purge-scope");
    await choose(page, SITE, "tag", "sale");
    await confirm(page);
    expect(await missing(node, [SITE])).toEqual([`${SITE}/tagged`]);
    const change = { method: "PUT", headers: { "if-match": '"1"' }, body: "sites: {}" };
    expect(await statusOf("/admin/config", change)).toBe(403);

    await signInWith("read");
    await expect(actions).toHaveCount(0);
    const status = await statusOf("/purge", { method: "POST", body: '{"all":true}' });
    expect(status, "a session does not get the rights of a loopback client").toBe(403);
    await page.getByRole("link", { name: "Cluster", exact: true }).click();
    await expect(page.locator("h1")).toHaveText("Cluster");
    await expect(actions).toHaveCount(0);

    await signIn(await node.createToken("purge", "--site", SITE));
    await expect(
        page.getByText(`of the site ${SITE}. It cannot open the dashboard.`),
    ).toBeVisible();
    await capture(page, "site-token");
});
