import { inBothThemes } from "./axe.mjs";
import { assert, assertEqual, open, test, textOf } from "./harness.mjs";

const SCRAPER = {
    id: "shop.example 203.0.113.7",
    site: "shop.example",
    title: "68 % of origin requests for shop.example come from 203.0.113.7",
    text: 'It calls itself "<img src=x onerror=alert(1)>".',
    url: "https://shop.example/search",
    fixes: [
        {
            label: "Block",
            saving: "It would have saved 204 requests.",
            risk: "Everybody at 203.0.113.7 gets 403.",
            paths: [],
            settings: ["deny+=203.0.113.7"],
            command: "neuroctl site set shop.example deny+=203.0.113.7",
        },
    ],
};

/** Serves a finding, and versions of a file. An edit appends its parameters to the last one. */
async function serve(page) {
    const versions = ["own"];
    await page.route(/\/admin\/findings/, (route) =>
        route.fulfill({ json: { findings: [SCRAPER], missing_nodes: [] } }),
    );
    await page.route(/\/admin\/config\?/, (route) => {
        const request = route.request();
        const query = new URL(request.url()).searchParams;
        const last = versions.length - 1;
        if (request.method() === "GET") {
            const version = query.get("version") ?? last;
            if (query.get("version") === "0")
                return route.fulfill({ status: 404, body: "This node has no sites of its own." });
            const edit = query.has("version") ? [] : [...query.values()];
            const body = [versions[version], ...edit].join(" ");
            return route.fulfill({ body, headers: { etag: `"${version}"` } });
        }
        if (request.headers()["if-match"] !== `"${last}"`)
            return route.fulfill({ status: 412, body: "Another version has been applied since." });
        if (query.has("dry-run"))
            return route.fulfill({ json: { changes: ["- old", `+ ${request.postData()}`] } });
        const version = versions.push(request.postData()) - 1;
        return route.fulfill({ json: { version, nodes: [{ node: 1, problem: "" }] } });
    });
    return versions;
}

const OPTIONS = { fixture: "short", changesPage: true };

function click(page, name) {
    return page.getByRole("button", { name, exact: true }).click();
}

test(
    "findings: the overview names a scraper, blocks it and undoes that",
    OPTIONS,
    async ({ page, server }) => {
        const versions = await serve(page);
        await open(page, server);
        await page.waitForSelector(`.findings >> text=${SCRAPER.title}`);
        assertEqual(await textOf(page, ".findings p"), SCRAPER.text, "markup is text");
        assert(!(await textOf(page, "main")).includes("Nothing needs you"), "it is not calm");
        await click(page, "Block");
        await page.waitForSelector("dialog ins");
        assert((await textOf(page, "dialog[open]")).includes("gets 403"), "the risk is shown");
        assertEqual(versions, ["own"], "a preview changes nothing");
        await click(page, "Apply");
        await page.waitForSelector("text=Applied. All nodes use version 1.");
        await inBothThemes(page, "the change", "dialog[open]");
        await click(page, "Undo");
        await page.waitForSelector("text=Undone. All nodes use version 2.");
        assertEqual(
            versions,
            ["own", "own shop.example  deny+=203.0.113.7", "own"],
            "the versions",
        );
        await click(page, "Close");
        await inBothThemes(page, "the finding", ".findings");
        await click(page, "Hide");
        await page.waitForSelector("text=Show 1 hidden finding");
        assert(!(await textOf(page, "main")).includes("Nothing needs you"), "it is still not calm");
    },
);

test("findings: a fix does not overwrite a change made since its preview", {
    ...OPTIONS,
    mayLog: /412/,
}, async ({ page, server }) => {
    const versions = await serve(page);
    await open(page, server);
    await click(page, "Block");
    await page.waitForSelector("dialog ins");
    versions.push("by a colleague");
    await click(page, "Apply");
    await page.waitForSelector("text=Another version has been applied since.");
    assertEqual(versions, ["own", "by a colleague"], "the versions");
});

test("findings: no undo applies the file that a node lacks", { ...OPTIONS, mayLog: /404/ }, async ({
    page,
    server,
}) => {
    const versions = await serve(page);
    versions.push("of another node");
    await page.route(/\/admin\/config\/history/, (route) =>
        route.fulfill({ json: { versions: [{ version: 1 }] } }),
    );
    await open(page, server, "/sites");
    await click(page, "Undo the last change");
    await page.waitForSelector("text=This node has no sites of its own.");
    assert(await page.getByRole("button", { name: "Apply" }).isDisabled(), "nothing to apply");
});

test("findings: a lifetime and a new site take the same way", OPTIONS, async ({ page, server }) => {
    const versions = await serve(page);
    await page.route(/\/admin\/config\/history/, (route) =>
        route.fulfill({ json: { versions: [{ version: 2 }] } }),
    );
    const confirm = async (version) => {
        await click(page, "Apply");
        await page.waitForSelector(`text=All nodes use version ${version}.`);
        await click(page, "Close");
    };
    await open(page, server, "/sites?site=shop.example");
    await page.waitForSelector(`.findings >> text=${SCRAPER.title}`);
    await click(page, "Change a lifetime");
    await page.getByLabel("Paths, or nothing").fill("/img/**");
    await page.getByLabel("Lifetime", { exact: true }).fill("1 h");
    await inBothThemes(page, "the form", "dialog[open]");
    await click(page, "Show the change");
    await confirm(1);
    await click(page, "Add a site");
    await page.getByLabel("Host name").fill("blog.example");
    await page.getByLabel("Its server").fill("3000");
    await click(page, "Show the change");
    await confirm(2);
    await click(page, "Undo the last change");
    await confirm(3);
    const first = "own shop.example /img/** min-ttl=1h";
    assertEqual(versions, ["own", first, `${first} blog.example 3000`, first], "the versions");
});
