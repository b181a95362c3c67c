import { expect, test } from "vitest";
import { fixtures } from "../../scripts/fixtures.mjs";
import { eventsOf } from "../testing/events";
import { EventStreamParser, type ServerSent } from "./sse";
import { parseLine } from "./wire";

test("every fixture line is a valid event", () => {
    for (const name of Object.keys(fixtures) as (keyof typeof fixtures)[]) {
        expect(() => eventsOf(name), name).not.toThrow();
    }
});

test.each([
    ["not an object", 7],
    ["no id", { type: "leader", t: 1, node: 1, id: 1, term: 1 }],
    ["a term that is not a number", { seq: 1, type: "leader", t: 1, node: 1, id: 1, term: "1" }],
    ["a missing field", { seq: 1, type: "leader", t: 1, node: 1, id: 1 }],
    ["a time that is NaN", { seq: 1, type: "leader", t: Number.NaN, node: 1, id: 1, term: 1 }],
    ["a snapshot with an invalid node", snapshotWith({ id: 1 })],
])("invalid event: %s", (_, line) => {
    expect(parseLine(line)).toBeNull();
});

function snapshotWith(node: unknown) {
    return { ...fixtures.zero()[0], nodes: [node] };
}

test("an event of unknown type is kept unchanged", () => {
    expect(parseLine({ seq: 1, type: "view", t: 2, node: 3, a: 4 })).toEqual({
        seq: 1,
        type: "raw",
        t: 2,
        node: 3,
        kind: "view",
        fields: { a: 4 },
    });
});

function parsed(chunks: readonly string[]): { events: ServerSent[]; retries: number[] } {
    const events: ServerSent[] = [];
    const retries: number[] = [];
    const parser = new EventStreamParser(
        (each) => events.push(each),
        (ms) => retries.push(ms),
    );
    for (const chunk of chunks) parser.push(chunk);
    return { events, retries };
}

test("a stream gives the same events however it is split into chunks", () => {
    const text =
        'retry: 1000\n\n: ping\n\nevent: leader\nid: 42\ndata: {"a":1}\n\ndata: x\r\ndata: y\r\n\r\n';
    const whole = parsed([text]);
    expect(whole.events).toEqual([
        { event: "leader", id: "42", data: '{"a":1}' },
        { event: "message", id: null, data: "x\ny" },
    ]);
    expect(whole.retries).toEqual([1000]);
    for (let cut = 0; cut < text.length; cut++) {
        expect(parsed([text.slice(0, cut), text.slice(cut)])).toEqual(whole);
    }
});

test("an incomplete event is not delivered", () => {
    expect(parsed(["data: x\n"]).events).toEqual([]);
});
