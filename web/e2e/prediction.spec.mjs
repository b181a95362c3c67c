import { expectAccessible } from "./support/axe.mjs";
import { expect, test } from "./support/fixtures.mjs";

test.use({ ownNodes: 2, viewport: { width: 320, height: 800 } });

test("the Prediction page agrees with the origin, and compares eviction once the cache is full", async ({
    page,
    cluster,
}) => {
    const eviction = page.getByRole("region", { name: "Eviction: PPO against LRU" });
    await page.goto("/ui/predict");
    await expect(eviction).toContainText("has not had to evict anything");
    await expect(page.getByText("No forecast has been checked yet.")).toBeVisible();

    cluster.origin.bodyBytes = 200_000;
    for (let i = 0; i < 150; i++) {
        for (const node of cluster.nodes) await node.visit(`/img/${i}.webp`, { times: 2 });
    }
    for (const node of cluster.nodes) await node.visit("/search", { times: 3 });

    // Most of this range is older than the loaded events, so it is drawn from the node's history.
    await page.goto("/ui/predict?w=6h");
    await expect(eviction).toContainText(/LRU would have saved [1-9]/);
    await expect(eviction.getByText("0 %", { exact: true })).toBeVisible();
    await expect(async () => {
        expect(await page.getByTestId("received").textContent()).toBe(
            String(cluster.origin.requests),
        );
    }).toPass();
    expect(await page.evaluate(() => document.documentElement.scrollWidth)).toBe(320);
    await expectAccessible(page);
});
