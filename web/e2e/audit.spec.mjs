import { expectAccessible } from "./support/axe.mjs";
import { expect, test } from "./support/fixtures.mjs";
import { SITE } from "./support/origin.mjs";

test.use({ ownNodes: 1, sites: "" });

test("the home screen shows the report for an observed site", async ({ page, cluster, node }) => {
    await node.applyConfig(`${cluster.origin.configFor([SITE])}    observe: on\n`, 0);
    await expect
        .poll(async () => {
            await node.visit("/");
            return (await node.json("/admin/audit")).sites[0].checked;
        })
        .toBeGreaterThan(0);
    await page.goto("/ui/");
    await expect(page.locator(".audit")).toContainText(/would have saved [1-9]\d* of \d+ requests/);
    await expect(page.locator(".audit")).toContainText("0 would have been wrong");
    await expectAccessible(page, ".audit");
});
