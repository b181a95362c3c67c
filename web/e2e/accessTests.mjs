import { inBothThemes } from "./axe.mjs";
import {
    assert,
    assertEqual,
    drawn,
    eventually,
    follow,
    loadedCount,
    open,
    test,
} from "./harness.mjs";
import { SCREENS } from "./screens.mjs";

test("access: axe reports no violations on any screen, in both themes", {
    fixture: "short",
}, async ({ page, server }) => {
    await open(page, server);
    for (const { name, path, first } of SCREENS) {
        await follow(page, path);
        await page.waitForSelector(first);
        await inBothThemes(page, name);
    }
    await page.keyboard.press("?");
    await page.waitForSelector("dialog[open]");
    await inBothThemes(page, "keyboard shortcuts");
});

test("access: axe reports no violations in action dialogs, in both themes", {
    fixture: "short",
}, async ({ page, server }) => {
    const check = async (what, text) => {
        await page.waitForSelector(`dialog[open] >> text=${text}`);
        await inBothThemes(page, what, "dialog[open]");
    };
    const click = (name) => page.getByRole("button", { name }).first().click();
    const close = async () => {
        await page.keyboard.press("Escape");
        await page.waitForSelector("dialog[open]", { state: "detached" });
    };
    await open(page, server, "/cluster");
    await page.waitForSelector("text=Healthy");
    const { seq, t } = server.journal.at(-1);
    const learner = { node: 1, type: "member", op: "add", id: 4, addr: "10.0.0.14:7000" };
    server.play([{ ...learner, seq: seq + 1, t: t + 1 }]);
    for (const [button, text] of [
        ["Make leader…", "neuroctl cluster transfer-leader"],
        ["Promote…", "neuroctl cluster promote 4"],
        ["Remove…", "neuroctl cluster remove"],
        ["Take snapshot…", "neuroctl snapshot save"],
    ]) {
        await click(button);
        await check(button, text);
        await close();
    }
    await follow(page, `/cache/key/${encodeURIComponent("shop.example/app.js")}`);
    await click("Prefetch…");
    await check("Prefetch…", "neuroctl cache prefetch");
    await close();
    await follow(page, "/cache");
    for (const [scope, label] of [
        ["key", "URL or key"],
        ["tag", "Tag"],
        ["prefix", "Start of the URL or key"],
    ]) {
        await click("Purge…");
        await page.getByRole("button", { name: scope, exact: true }).click();
        await check(`purge by ${scope}`, label);
        await page.getByLabel(label, { exact: true }).fill("shop.example/");
        await page.getByRole("button", { name: "Continue" }).click();
        await check(`purge a ${scope}`, "neuroctl cache purge");
        await close();
    }
});

test("access: all screens work with the keyboard only", { fixture: "short" }, async ({
    page,
    server,
}) => {
    await open(page, server);
    await page.waitForSelector(".hot li");
    await page.keyboard.press("Tab");
    assertEqual(
        await page.evaluate(() => document.activeElement.textContent),
        "Skip to content",
        "first focus",
    );
    for (const [key, heading] of [
        ["c", "Cluster"],
        ["a", "Cache"],
        ["p", "Prediction"],
        ["e", "Events"],
    ]) {
        await page.keyboard.press("g");
        await page.keyboard.press(key);
        await page.waitForSelector(`h1 >> text=${heading}`);
    }
    await page.keyboard.press("/");
    await eventually("the filter is focused", () =>
        page.evaluate(() => document.activeElement.matches("[data-filter]")),
    );
    await page.keyboard.type("g c");
    assert(page.url().includes("/events"), "shortcuts are off while typing");
    await page.keyboard.press("Tab");
    await page.keyboard.press("g");
    await page.keyboard.press("o");
    await page.getByRole("link", { name: "Edge n2" }).press("Enter");
    await page.waitForSelector('[data-node="2"][aria-pressed="true"]');
    await page.locator('[data-node="1"]').focus();
    await page.keyboard.press("ArrowRight");
    await page.keyboard.press("Enter");
    assert(page.url().includes("node=n2"), "arrow keys move between nodes, Enter selects");
    await page.keyboard.press("?");
    await page.waitForSelector("dialog[open] >> text=show this list");
    await page.keyboard.press("Escape");
    await page.waitForSelector("dialog[open]", { state: "detached" });
});

test("access: every control is reachable with Tab", {
    fixture: "short",
}, async ({ page, server }) => {
    await open(page, server, "/cluster");
    await page.waitForSelector("table button");
    const unreachable = await page.evaluate(() =>
        [...document.querySelectorAll("button, a, input:not([hidden]), select, [role=button]")]
            .filter((element) => element.tabIndex < 0)
            .map((element) => element.outerHTML.slice(0, 80)),
    );
    assertEqual(unreachable, [], "no unreachable controls");
});

test("access: with reduced motion, numbers replace message dots", {
    fixture: "short",
    context: { reducedMotion: "reduce" },
}, async ({ page, server }) => {
    await open(page, server, "/cluster");
    await page.waitForSelector(".edge-rate");
    assertEqual(await page.locator(".graph canvas").count(), 0, "no canvas");
    await follow(page, "/");
    await page.waitForSelector(".hot li");
    const pixels = () => page.evaluate(() => document.querySelector("canvas").toDataURL());
    await eventually("all events", async () => (await loadedCount(page)) === 1201);
    await drawn(page);
    const before = await pixels();
    await page.evaluate(async () => {
        for (let i = 0; i < 5; i++) await new Promise((next) => requestAnimationFrame(next));
    });
    assertEqual((await pixels()) === before, true, "the traffic stands still");
});

for (const [what, viewport] of [
    ["320 px wide", { width: 320, height: 640 }],
    ["200 % zoom", { width: 640, height: 400 }],
]) {
    test(`access: no horizontal overflow, ${what}`, {
        fixture: "short",
        context: { viewport },
    }, async ({ page, server }) => {
        await open(page, server);
        for (const { name, path, first } of SCREENS) {
            await follow(page, path);
            await page.waitForSelector(first, { state: "attached" });
            const over = await page.evaluate(
                () => document.documentElement.scrollWidth - innerWidth,
            );
            assert(over <= 0, `${name} is ${over} px too wide`);
            const small = await page.evaluate(() =>
                [
                    ...document.querySelectorAll(
                        "button, select, input:not([type=range]):not([hidden])",
                    ),
                ]
                    .map((element) => [
                        element.outerHTML.slice(0, 60),
                        element.getBoundingClientRect(),
                    ])
                    .filter(([, box]) => box.width > 0 && (box.width < 24 || box.height < 24))
                    .map(([html]) => html),
            );
            assertEqual(small, [], `${name}: targets are at least 24 px`);
        }
        const last = await page.locator(".nav a").last().boundingBox();
        assert(last.x + last.width <= viewport.width, "the navigation shows every page");
    });
}
