// @vitest-environment happy-dom
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import type { WireEvent } from "../api/wire";
import { writeRecording } from "../domain/recording";
import { eventsOf } from "../testing/events";
import { Dashboard } from "./dashboard";
import { Player } from "./player";

const EVENTS = eventsOf("short");

/**
 * A fake node that closes its stream after a few events and lets the client resume where it left
 * off.
 */
class BreakingNode {
    requests: (number | null)[] = [];
    status = 200;

    constructor(private readonly perConnection: number) {}

    readonly fetch = async (url: string | URL | Request): Promise<Response> => {
        const { pathname, searchParams } = new URL(String(url), "http://node");
        if (pathname === "/wire/history") return new Response("");
        const after = searchParams.get("after");
        this.requests.push(after === null ? null : Number(after));
        if (this.status !== 200) return new Response("", { status: this.status });
        const from = EVENTS.findIndex((each) => each.seq > Number(after ?? 0));
        const some = from < 0 ? [] : EVENTS.slice(from, from + this.perConnection);
        return new Response(`retry: 1\n\n: hello\n\n${some.map(toStreamText).join("")}`);
    };
}

function toStreamText(each: WireEvent): string {
    const { seq, type, ...data } = each.type === "raw" ? { ...each, ...each.fields } : each;
    const name = each.type === "raw" ? each.kind : type;
    return `event: ${name}\nid: ${seq}\ndata: ${JSON.stringify(data)}\n\n`;
}

beforeEach(() => {
    vi.useFakeTimers();
    // Make the random reconnect delay deterministic.
    vi.spyOn(Math, "random").mockReturnValue(0.5);
});

afterEach(() => {
    vi.useRealTimers();
    vi.unstubAllGlobals();
});

test("a stream that breaks 20 times delivers every event once", async () => {
    const node = new BreakingNode(60);
    vi.stubGlobal("fetch", node.fetch);
    const dashboard = new Dashboard();
    dashboard.start(null);
    await vi.waitUntil(() => dashboard.log.length === EVENTS.length, { timeout: 10_000 });
    dashboard.suspend();
    expect(node.requests.length).toBeGreaterThanOrEqual(20);
    expect(dashboard.log.events.map((each) => each.seq)).toEqual(EVENTS.map((each) => each.seq));
    expect(dashboard.current().dropped).toBe(0);
});

test("a rejected stream requires a sign-in and does not retry", async () => {
    const node = new BreakingNode(60);
    node.status = 401;
    vi.stubGlobal("fetch", node.fetch);
    const dashboard = new Dashboard();
    dashboard.start(null);
    await vi.waitUntil(() => dashboard.current().connection.phase === "unauthorized");
    await vi.advanceTimersByTimeAsync(60_000);
    expect(node.requests).toHaveLength(1);
});

function withRecording(): Dashboard {
    const dashboard = new Dashboard();
    expect(dashboard.openRecording(writeRecording(EVENTS, 1, "1.4.0"), "short")).toBeNull();
    return dashboard;
}

test("a recording opens at its end, steps, and jumps between important events", () => {
    const dashboard = withRecording();
    expect(dashboard.current()).toMatchObject({ position: EVENTS.length - 1, isLive: false });
    dashboard.seek(0);
    void dashboard.jump(1);
    expect(dashboard.log.events[dashboard.current().position]).toMatchObject({ kind: "purge" });
    dashboard.step(-1);
    void dashboard.jump(-1);
    expect(dashboard.current().state).toEqual(dashboard.log.stateAt(dashboard.current().position));
});

test("playback follows the recorded time and skips idle periods", () => {
    const player = new Player();
    const from = 10;
    player.begin(EVENTS, from);
    const start = EVENTS[from]?.t ?? 0;
    const to = player.advance(EVENTS, from, 1_000, 2, []);
    expect(EVENTS[to]?.t).toBeLessThanOrEqual(start + 2_000);
    expect(EVENTS[to + 1]?.t).toBeGreaterThan(start + 2_000);
    expect(player.advance(EVENTS, to, 0, 1, [{ from: to, to: to + 50 }])).toBeGreaterThanOrEqual(
        to + 50,
    );
});

/**
 * Stubs a node that streams events normally, but holds history requests until the test responds to
 * them.
 */
function holdHistory(): ((response: Response) => void)[] {
    const held: ((response: Response) => void)[] = [];
    const node = new BreakingNode(60);
    vi.stubGlobal("fetch", (url: string) =>
        url.startsWith("/wire/history")
            ? new Promise<Response>((resolve) => held.push(resolve))
            : node.fetch(url),
    );
    return held;
}

test("responses that arrive after a recording was opened are ignored", async () => {
    const older = holdHistory();
    const dashboard = new Dashboard();
    dashboard.start(EVENTS[0]?.seq ?? 0);
    await vi.waitUntil(() => older.length === 1);

    const recorded = EVENTS.slice(100);
    dashboard.openRecording(writeRecording(recorded, 1, "1.4.0"), "part");
    const shown = dashboard.current();
    for (const resolve of older) resolve(new Response(lines(EVENTS.slice(0, 100))));
    await vi.advanceTimersByTimeAsync(1_000);
    expect(dashboard.log.events).toEqual(recorded);
    expect(dashboard.current()).toEqual(shown);
});

test("a link to a moment shows nothing until its events are loaded", async () => {
    const older = holdHistory();
    const dashboard = new Dashboard();
    const t = EVENTS[20]?.t ?? 0;
    dashboard.start(t);
    await vi.waitUntil(() => older.length === 1);
    expect(dashboard.current().isLoaded).toBe(false);
    dashboard.toggle();
    dashboard.step(1);
    expect(dashboard.current()).toMatchObject({ isLoaded: false, pendingTime: t, state: { t: 0 } });
    older[0]?.(new Response(""));
    await vi.waitUntil(() => older.length === 2);
    older[1]?.(new Response(""));
    await vi.waitUntil(() => dashboard.current().isLoaded);
    expect(dashboard.current()).toMatchObject({ isLive: false, state: { t } });
    dashboard.suspend();
});

function lines(events: readonly WireEvent[]): string {
    return writeRecording(events, 1, "1.4.0").split("\n").slice(1).join("\n");
}

test("going to a time before a recording shows its start, without events of the node", async () => {
    const fetched = vi.fn();
    vi.stubGlobal("fetch", fetched);
    const dashboard = new Dashboard();
    dashboard.openRecording(writeRecording(EVENTS, 1, "1.0"), "a file");
    await dashboard.goTo((EVENTS[0]?.t ?? 0) - 60_000);
    expect(dashboard.current().position).toBe(0);
    expect(fetched).not.toHaveBeenCalled();
});

test("a moment in a gap of the loaded events comes from the history", async () => {
    const fetch = vi.fn(async (_: string) => new Response("{}"));
    vi.stubGlobal("fetch", fetch);
    const dashboard = new Dashboard();
    const night = 8 * 3_600_000;
    for (const each of EVENTS)
        dashboard.journal.append(each === EVENTS.at(-1) ? { ...each, t: each.t + night } : each);
    await dashboard.goTo(dashboard.journal.range[1] - night / 2);
    expect(fetch.mock.calls.join()).toContain("/metrics/history");
    expect(dashboard.current().past?.history.nodes).toEqual([]);
});
