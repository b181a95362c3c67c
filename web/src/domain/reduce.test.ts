import { describe, expect, test } from "vitest";
import type { WireEvent } from "../api/wire";
import { event, eventsOf, foldAll } from "../testing/events";
import { health } from "./health";

import { displayedRole } from "./state";

const SHORT = eventsOf("short");

function rolesAfter(events: readonly WireEvent[]) {
    const state = foldAll(events);
    return Object.fromEntries(
        state.nodes.map((node) => [node.id, displayedRole(node, state.leader)]),
    );
}

function upTo(wanted: (each: WireEvent) => boolean): WireEvent[] {
    return SHORT.slice(0, SHORT.findIndex(wanted) + 1);
}

describe("a leader that is killed", () => {
    test("is shown as unreachable, and there is no leader until the next election", () => {
        const events = upTo((each) => each.type === "node-down");
        const state = foldAll(events);
        expect(rolesAfter(events)).toEqual({ 1: "follower", 2: "unreachable", 3: "follower" });
        expect(state.leader).toBe(0);
        expect(health(state, state.t + 4_000).summary).toBe(
            "No leader for 4 s: writes are rejected, but pages are still served",
        );
    });

    test("is replaced by the winner of the election, in a higher term", () => {
        const events = upTo((each) => each.type === "leader" && each.id === 3);
        const state = foldAll(events);
        expect(state.leader).toBe(3);
        expect(state.term).toBe(8);
        expect(rolesAfter(events)[3]).toBe("leader");
        expect(health(state, state.t).summary).toMatch(
            /^Degraded: n2 unreachable for \d+ s, quorum/,
        );
    });

    test("is replaced by a node that was a candidate first", () => {
        const events = upTo((each) => each.type === "election" && !each.pre);
        expect(rolesAfter(events)[3]).toBe("candidate");
    });

    test("returns as a follower", () => {
        const events = upTo((each) => each.type === "leader" && each.node === 2 && each.id === 3);
        const state = foldAll(events);
        expect(rolesAfter(events)[2]).toBe("follower");
        expect(health(state, state.t).summary).toBe("Healthy: 3 of 3 nodes, leader n3 (term 8)");
    });
});

test("the reducer does not modify its input", () => {
    const frozen = deepFreeze(foldAll(SHORT.slice(0, 600)));
    expect(() => foldAll(SHORT.slice(600), frozen)).not.toThrow();
});

test("an event of unknown type changes only the id and time", () => {
    const before = foldAll(SHORT.slice(0, 50));
    const raw = event("weather", { forecast: "cloudy" });
    expect(foldAll([raw], before)).toEqual({ ...before, seq: raw.seq, t: raw.t });
});

test("only reports of the serving node mark a node as unreachable", () => {
    const before = foldAll(SHORT.slice(0, 50));
    const state = foldAll([event("node-down", { node: 2, id: 3, reason: "" })], before);
    expect(state.nodes.find((node) => node.id === 3)?.up).toBe(true);
    expect(state.nodes.find((node) => node.id === 2)?.misses).toEqual([3]);
});

test("members are added, promoted and removed", () => {
    const before = foldAll(SHORT.slice(0, 5));
    const added = foldAll([event("member", { op: "add", id: 4, addr: "a:1" })], before);
    expect(added.nodes.map((node) => [node.id, node.kind]).at(-1)).toEqual([4, "learner"]);
    const promoted = foldAll([event("member", { op: "promote", id: 4, addr: "a:1" })], added);
    expect(promoted.nodes.at(-1)?.kind).toBe("voter");
    const demoted = foldAll([event("member", { op: "demote", id: 4, addr: "a:1" })], promoted);
    expect(demoted.nodes.at(-1)?.kind).toBe("learner");
    const removed = foldAll([event("member", { op: "remove", id: 4, addr: "a:1" })], promoted);
    expect(removed.nodes).toHaveLength(3);
});

test("a late event does not bring a removed member back, but adding it again does", () => {
    const removal = event("member", { op: "remove", id: 3, addr: "a:1" });
    const late = event("commit", { node: 3, index: 9, applied: 9, term: 1, role: "follower" });
    const removed = foldAll([...SHORT.slice(0, 5), removal, late]);
    expect(removed.nodes.map(({ id }) => id)).toEqual([1, 2]);
    const added = foldAll([event("member", { op: "add", id: 3, addr: "a:1" })], removed);
    expect(added.nodes.map(({ id }) => id)).toEqual([1, 2, 3]);
});

test("slab events update only the changed cells", () => {
    const slab = { cells: 4, base: 0, occ: [1, 2, 3, 4], cls: [0, 0, 64, 64] };
    const first = foldAll([event("slab", slab)]);
    const second = foldAll([event("slab", { cells: 4, base: 2, occ: [9], cls: [-1] })], first);
    expect(second.nodes[0]?.slab).toEqual({ cells: 4, occ: [1, 2, 9, 4], cls: [0, 0, -1, 64] });
});

test("a cluster of one is a single node, and losing a majority loses the quorum", () => {
    const single = foldAll(eventsOf("single"));
    expect(health(single, single.t).summary).toBe("Single node");
    const lost = foldAll(
        [
            event("leader", { node: 1, id: 1, term: 9 }),
            ...[2, 3].map((id) => event("node-down", { node: 1, id, reason: "" })),
        ],
        foldAll(SHORT.slice(0, 30)),
    );
    expect(health(lost, lost.t).summary).toContain("quorum lost");
});

function deepFreeze<T>(value: T): T {
    if (typeof value === "object" && value !== null && !Object.isFrozen(value)) {
        Object.freeze(value);
        for (const each of Object.values(value)) deepFreeze(each);
    }
    return value;
}

test("a member moves to a zone, and back to the default one", () => {
    const move = { op: "move", id: 4, addr: "a:1" } as const;
    const moved = foldAll([event("member", { ...move, zone: "syd" })]);
    expect(moved.nodes.map((node) => node.zone)).toEqual(["syd"]);
    expect(foldAll([event("member", move)], moved).nodes[0]?.zone).toBe("");
});
