import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expectAccessible } from "./support/axe.mjs";
import { expect, test } from "./support/fixtures.mjs";
import { SITE } from "./support/origin.mjs";
import { button, capture, follow, objectPath } from "./support/page.mjs";

const MISSING = "No node has a copy of this object.";

test.use({ ownNodes: 1 });

test.beforeEach(({ allowErrors }) => allowErrors(/status of 404.*\/admin\/object/));

function verdict(page) {
    return page.locator(".verdict h2");
}

function fact(page, name) {
    return page.locator(".facts-list div", { hasText: name }).locator("dd");
}

/** Follows the link with the given text from the Cache page to its explanation. */
async function openRow(page, name) {
    await page.getByRole("navigation").getByRole("link", { name: "Cache" }).click();
    await page.getByLabel("Search URLs").fill(name);
    await page.getByRole("link", { name, exact: true }).first().click();
}

async function openObjectPage(page) {
    await page.getByRole("link", { name: "Copies, past events and actions" }).click();
}

async function deleteUpload(page) {
    await button(page, "Delete…").click();
    await expect(page.getByRole("dialog")).toContainText("The nodes hold the only copies.");
    await page.getByLabel("Type delete to confirm").fill("delete");
    await button(page, "Delete").click();
}

test("an upload keeps its name from its row to its deletion", async ({ page, cluster, node }) => {
    // Without /cache/, each of these keys could also be read as a page of the site.
    const keys = ["/docs/a.txt", "about", "example.com:8443/a%20b.js?v=1&w=%2F", "100%25?q"];
    for (const key of keys) await node.request(`/cache/${key}`, { method: "PUT", body: "x" });
    await node.visit("/about", { times: 2 });
    await page.goto("/ui/cache");
    await expect(page.locator(".urls tr", { hasText: "upload" })).toHaveText(
        keys.map(() => /does not expire/),
    );
    await capture(page, "cache");

    await button(page, "Purge…").click();
    await page.getByLabel("URL or key").fill("/cache/about");
    await button(page, "Continue").click();
    await expect(page.getByRole("dialog")).toContainText("This deletes 1 upload");
    await button(page, "Cancel").click();

    for (const key of keys) {
        await openRow(page, `/cache/${key}`);
        await expect(page.locator(".verdict")).toContainText("The object is an upload");
        await capture(page, "upload-explained");
        await openObjectPage(page);
        await expect(page.locator("h1")).toHaveText(`/cache/${key}`);
        await expect(fact(page, "Lifetime")).toHaveText("does not expire");
        await expect(button(page, "Prefetch…")).toHaveCount(0);
        await capture(page, "upload");

        await deleteUpload(page);
        await expect(page.getByRole("dialog")).toContainText("Deleted.");
        await capture(page, "upload-deleted");
        await button(page, "Close").click();
        await expect(page.getByRole("main")).toContainText(MISSING);
        await expect(page.getByRole("main")).toContainText("No object is stored under this key");
        await expect(button(page, "Prefetch…")).toHaveCount(0);
        await expect(node.request(`/cache/${key}`)).rejects.toThrow(": 404");
    }
    await expectAccessible(page);
    expect((await node.visit("/about")).headers["cache-status"]).toContain("; hit");
    expect(cluster.origin.requests).toBe(1);
});

test("a page without a hit is found, and has one state after its purge", async ({ page, node }) => {
    const url = `https://${SITE}/products/caf%C3%A9?size=2`;
    await node.visit("/products/caf%C3%A9?size=2");
    await page.goto("/ui/cache");
    await page.getByLabel("Search URLs").fill("products/*Café");
    await page.getByRole("link", { name: url }).click();
    await openObjectPage(page);
    await expect(fact(page, "State on n1")).toHaveText("fresh");
    await capture(page, "page");

    await button(page, "Purge…").click();
    await button(page, "Purge").click();
    await expect(page.getByRole("dialog")).toContainText("Confirmed.");
    await expect(page.locator(".state").first(), "behind the dialog").toContainText(MISSING);
    await expect(page.locator(".facts-list")).toHaveCount(0);
    await button(page, "Close").click();
    await expect(page.getByRole("main")).toContainText("The next request will store it again.");
    await capture(page, "page-purged");

    await button(page, "Prefetch…").click();
    await button(page, "Prefetch").click();
    await button(page, "Close").click();
    await expect(fact(page, "State on n1")).toHaveText("fresh");

    await node.visit("/download?token=s3cret");
    await openRow(page, `https://${SITE}/download?token=REDACTED`);
    await expect(verdict(page)).toHaveText("This URL is incomplete");
    await capture(page, "redacted");
    await follow(page, "/ui/cache?q=s3c");
    await expect(page.getByText("No stored object was found for “s3c”.")).toBeVisible();
});

test("Explain beside a path or an obstacle finds its query and its full length", async ({
    page,
    cluster,
    node,
}) => {
    const long = `/wiki/${encodeURIComponent("Длинное название страницы ".repeat(3))}?part=2`;
    cluster.origin.pages["/find?q=tea"] = cluster.origin.pages["/search"];
    await node.visit("/find?q=tea", { times: 6 });
    await node.visit(long, { times: 3 });
    await node.awaitReportedHit();
    const headers = { authorization: `Bearer ${await node.createToken("read")}` };
    const forReaders = await (await fetch(`${node.url}/admin/traffic`, { headers })).text();
    expect(forReaders, "the query of a private page").not.toContain("q=tea");
    expect(forReaders).toContain("/find?REDACTED");
    await page.goto("/ui/sites");

    for (const [screen, link, expected] of [
        ["sites", page.getByRole("link", { name: "Explain /find" }), "Not stored"],
        ["sites", page.getByTestId("pages").getByRole("link"), "Not stored"],
        ["overview", page.locator(".hot a", { hasText: "/find" }), "Not stored"],
        ["sites", page.getByRole("link", { name: "Explain /wiki" }), "Served from cache"],
        ["explain", page.locator(".ask a", { hasText: "/wiki" }), "Served from cache"],
    ]) {
        await follow(page, `/ui/${screen}`);
        await link.click();
        await expect(verdict(page)).toHaveText(expected);
    }
    await capture(page, "long-url");
    await openObjectPage(page);
    await expect(page.locator("h1")).toHaveText(`https://${SITE}${long}`);
    await expect(fact(page, "State on n1")).toHaveText("fresh");
});

test.describe("with a folder and a route with conditions", () => {
    test.use({ sites: "", nodeArguments: { of: ({ folder }) => ["--file-dirs", www(folder)] } });

    function www(parent) {
        const folder = join(parent, "www");
        mkdirSync(folder, { recursive: true });
        writeFileSync(join(folder, "a.txt"), "A file");
        return folder;
    }

    test("a file and a variant are named by their URLs", async ({ page, cluster, node }) => {
        const more = `    routes: [{ path: "/app", header: "X-Beta", ttl: 5m }]
  files.example.com: { origin: "${www(cluster.folder)}" }
`;
        await node.applyConfig(cluster.origin.configFor([SITE]) + more, 0);
        await node.visit("/app", { more: { "x-beta": "1" }, times: 3 });
        await node.visit("/a.txt", { host: "files.example.com", times: 3 });
        await page.goto("/ui/cache");
        await expect(page.locator(".urls")).toContainText("/app (conditional variant)");

        await openRow(page, `https://${SITE}/app`);
        await openObjectPage(page);
        await expect(fact(page, "Cached on")).toHaveText("n1");
        await openRow(page, "https://files.example.com/a.txt");
        await expect(page.locator(".verdict")).toContainText("The origin is a directory");
        await openObjectPage(page);
        await expect(fact(page, "Size")).toHaveText(/^6\sB$/);
    });
});

test.describe("in a cluster", () => {
    test.use({ ownNodes: 3 });

    test("all holders are named, and a deletion waits for a lost node", async ({
        page,
        cluster,
        node,
        allowErrors,
    }) => {
        allowErrors(/status of (404|504)/);
        const [, ...others] = cluster.nodes;
        const holders = async (name) => (await node.json(`/admin/object?key=${name}`)).edges;
        const url = `https://${SITE}/page`;
        await expect(async () => {
            for (const each of cluster.nodes) await each.visit("/page", { times: 2 });
            expect(await holders(url)).toEqual([1, 2, 3]);
        }).toPass();
        // The second copy of an upload goes to a node that depends on the key.
        let name;
        let attempt = 0;
        await expect(async () => {
            name = `/cache/logo-${attempt++}`;
            await others[0].request(name, { method: "PUT", body: "x" });
            expect(await holders(name)).toEqual([2, 3]);
        }).toPass({ intervals: [100] });

        await page.goto("/ui/cache");
        await openRow(page, name);
        await expect(page.locator(".verdict")).toContainText("The object is an upload");
        await expect(page.getByText("It is stored on n2, n3.")).toBeVisible();
        await openRow(page, url);
        await openObjectPage(page);
        await expect(fact(page, "Cached on")).toHaveText("n1, n2, n3");

        const lost = (await node.leader()) === 3 ? 2 : 3;
        await cluster.kill(lost);
        await expect(page.getByText(`n${lost} did not respond, and`)).toBeVisible();
        await follow(page, "/ui/cache?q=logo");
        await expect(page.getByText("Some nodes did not respond in time")).toBeVisible();
        await follow(page, objectPath(name));
        await expect(fact(page, "State on n1")).toHaveText("cached on other nodes");
        await deleteUpload(page);
        await expect(page.getByRole("dialog")).toContainText(new RegExp(`Pending: .* n${lost}`));
        await expect(page.getByText("but some nodes did not respond")).toBeVisible();
        await capture(page, "pending");
        await cluster.restart(lost);
        await expect(page.getByRole("dialog")).toContainText("Deleted.");
        await button(page, "Close").click();
        await expect(page.getByRole("main")).toContainText(MISSING);
    });
});
