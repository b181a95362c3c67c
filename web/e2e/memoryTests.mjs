import { assert, eventually, loadedCount, openFull, repeated, test } from "./harness.mjs";

const HEAP_MIB = 64;
const ALONE = { fixture: "normal", isAlone: true };

test("memory: the heap is small with more than 10,000 events", ALONE, async ({ page, server }) => {
    await openFull(page, server);
    server.play(repeated(server, 200));
    await eventually("200 more events", async () => (await loadedCount(page)) === 10_201);
    const heap = await page.evaluate(() => {
        globalThis.gc?.();
        return performance.memory.usedJSHeapSize / 2 ** 20;
    });
    assert(heap <= HEAP_MIB, `heap is ${heap} MiB`);
});
