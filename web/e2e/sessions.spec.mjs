import { expect, test } from "./support/fixtures.mjs";
import { button } from "./support/page.mjs";

// The node has a development certificate.
test.use({ ownNodes: 1, ignoreHTTPSErrors: true, storageState: { cookies: [], origins: [] } });

test("a session over HTTPS outlasts a restart, and one over plain HTTP does not", async ({
    page,
    cluster,
    node,
    allowErrors,
}) => {
    allowErrors(/status of 401|net::ERR_/);
    const connection = page.getByTestId("connection");
    const signInAndRestart = async (url) => {
        await page.goto(`${url}/ui/cluster`);
        await page.getByLabel("Token").fill(node.token);
        await button(page, "Sign in").click();
        await expect(connection).toHaveText("Live");
        await cluster.kill(1);
        await expect(connection).not.toHaveText("Live");
        await cluster.restart(1);
    };

    await signInAndRestart(node.url);
    await expect(page.getByText("Not signed in.")).toBeVisible();

    await signInAndRestart(node.url.replace("http:", "https:"));
    await expect(connection).toHaveText("Live");
    await page.reload();
    await button(page, "Take snapshot…").click();
    await button(page, "Take snapshot").click();
    await expect(page.getByRole("dialog")).toContainText("Done.");
});
