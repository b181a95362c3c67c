import { expectAccessible } from "./support/axe.mjs";
import { expect, test } from "./support/fixtures.mjs";
import { button, follow, leaderInGraph, openByLink, openWithJournal } from "./support/page.mjs";

test.use({ ownNodes: 3 });

test("leadership is transferred, and a member is removed after typing its name", async ({
    page,
    node,
}) => {
    const dialog = page.getByRole("dialog");
    const rowOf = (id) => page.getByLabel("Nodes table").getByRole("row", { name: `n${id}` });
    await page.goto("/ui/cluster");
    await expect(page.getByTestId("health")).toContainText("Healthy");
    const next = (await node.leader()) === 2 ? 1 : 2;

    await button(rowOf(next), "Make leader…").click();
    await expect(dialog).toContainText(`neuroctl cluster transfer-leader ${next}`);
    await button(dialog, "Transfer").click();
    await expect(dialog).toContainText("Done.");
    await button(dialog, "Close").click();
    await expect(leaderInGraph(page)).toHaveAttribute("data-node", String(next));

    await button(rowOf(3), "Remove…").click();
    await expect(button(dialog, "Remove")).toBeDisabled();
    await page.getByLabel(/Type/).fill("n3");
    await button(dialog, "Remove").click();
    await expect(dialog).toContainText("Done.");
    await button(dialog, "Close").click();
    await expect(page.getByTestId("health")).toContainText("Healthy: 2 of 2 nodes");
    await expect(rowOf(3)).toHaveCount(0);
});

test("the page follows a cluster that loses its leader, then its majority", async ({
    page,
    cluster,
    node,
    allowErrors,
}) => {
    allowErrors(/status of 401/);
    const health = page.getByTestId("health");
    const leader = await node.leader();
    const [survivor, other] = cluster.nodes.filter(({ id }) => id !== leader);
    await survivor.visit("/", { times: 5 });
    await openByLink(page, survivor, "/ui/cluster");
    await openWithJournal(page, page.url());
    await expect(health).toContainText(`Healthy: 3 of 3 nodes, leader n${leader}`);
    await expect(page.locator("[data-node]")).toHaveCount(3);
    await expect(leaderInGraph(page)).toHaveAttribute("data-node", String(leader));
    const before = await page.getByTestId("slider").inputValue();

    await test.step("it shows the new leader", async () => {
        await cluster.kill(leader);
        const successor = new RegExp(`${survivor.id}|${other.id}`);
        await expect(leaderInGraph(page)).toHaveAttribute("data-node", successor);
        await expect(health).toContainText(`n${leader} unreachable`);
    });

    await test.step("the slider leads back to the old leader", async () => {
        await page.getByTestId("slider").fill(before);
        await expect(page.getByTestId("past")).toContainText("Paused");
        await expect(health).toContainText(`leader n${leader}`);
        await button(page, "Back to live").click();
    });

    await test.step("without a leader, it says what still works", async () => {
        await cluster.kill(other.id);
        await expect(health).toHaveText(
            /No leader for .* writes are rejected, but pages are still served/,
        );
        await expectAccessible(page);
        await follow(page, "/ui/overview");
        await expect(page.locator("h1")).toContainText(
            /No leader.* Pages are served, but purges fail/,
        );
    });
});
