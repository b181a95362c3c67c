import { expectAccessible } from "./support/axe.mjs";
import { expect, test } from "./support/fixtures.mjs";
import { SITE } from "./support/origin.mjs";

test.use({ ownNodes: 1, sites: "" });

/** Turns on observation, and visits a page until its cached copy has been checked. */
async function observe(cluster, node, path) {
    await node.applyConfig(
        `${cluster.origin.configFor([SITE])}    observe: on\n    ignore-random: request\n`,
        0,
    );
    await expect
        .poll(async () => {
            await node.visit(path);
            return (await node.json("/admin/audit")).sites[0].checked;
        })
        .toBeGreaterThan(0);
}

test("the home screen shows the report for an observed site", async ({ page, cluster, node }) => {
    await observe(cluster, node, "/");
    await page.goto("/ui/");
    await expect(page.locator(".audit")).toContainText(/would have saved [1-9]\d* of \d+ requests/);
    await expect(page.locator(".audit")).toContainText("0 would have been wrong");
    await expectAccessible(page, ".audit");
});

test("the report tells leaks, edits and nonces apart", async ({ page, cluster, node }) => {
    let edition = 1;
    cluster.origin.textFor = ({ url, headers }) =>
        ({
            "/offers": `Offers for ${headers["user-agent"].split(" ")[0]} today `,
            "/stock": `We have ${edition} left `,
            "/form": `<a href="/send?request=${crypto.randomUUID()}">Send</a> `,
        })[url] ?? "";
    await observe(cluster, node, "/stock");
    edition++;
    let visitor = 0;
    await expect(async () => {
        visitor++;
        for (const path of ["/offers", "/stock", "/form"]) {
            await node.visit(path, { client: `198.51.100.${visitor}`, agent: `Guest${visitor}` });
        }
        const { groups } = (await node.json("/admin/audit")).sites[0];
        const results = groups.map((each) => each.result);
        expect(results, JSON.stringify(groups)).toEqual(["personalized", "outdated", "volatile"]);
    }).toPass({ intervals: [50] });

    await page.goto("/ui/");
    const groups = page.locator(".audit details");
    await expect(groups).toContainText([/leaked.*offers/, /outdated.*stock/, /on their own.*form/]);
    await expect(groups.last()).toBeInViewport();
    await page.setViewportSize({ width: 320, height: 800 });
    await expectAccessible(page, ".audit");
    await groups.getByRole("link", { name: "/offers" }).click();
    await expect(page).toHaveURL(/explain.*offers/);
});
