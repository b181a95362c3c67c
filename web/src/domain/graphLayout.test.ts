import { expect, test } from "vitest";
import { layoutGraph, layoutZones, NARROW, type Point, WIDE } from "./graphLayout";

const ORIGINS = ["http://a:1", "http://b:1", "http://c:1", "http://d:1"];

function ids(count: number): number[] {
    return Array.from({ length: count }, (_, i) => i + 1);
}

function distances(points: readonly Point[]): number[] {
    return points.flatMap((a, i) =>
        points.slice(i + 1).map((b) => Math.hypot(a.x - b.x, a.y - b.y)),
    );
}

const COUNTS = [2, 3, 5, 7, 9, 12];

test.each(
    COUNTS.flatMap((count) => [
        { count, size: WIDE, room: 10 },
        { count, size: NARROW, room: 0 },
    ]),
)("$count members on $size.width do not overlap and stay inside", ({ count, size, room }) => {
    const layout = layoutGraph(ids(count), ORIGINS, size);
    const points = [...layout.nodes.values()];
    expect(Math.min(...distances(points))).toBeGreaterThan(2 * layout.nodeRadius + room);
    for (const point of [...points, ...layout.origins.values()]) {
        expect(point.x).toBeGreaterThan(10);
        expect(point.x).toBeLessThan(size.width - 10);
        expect(point.y).toBeGreaterThan(10);
        expect(point.y).toBeLessThan(size.height - 10);
    }
});

test("the layout does not depend on the order of nodes and origins", () => {
    const once = layoutGraph([1, 2, 3], ORIGINS);
    const again = layoutGraph([3, 1, 2], [...ORIGINS].reverse());
    expect([...again.nodes].sort()).toEqual([...once.nodes].sort());
    expect([...again.origins].sort()).toEqual([...once.origins].sort());
});

test("a single member is centered, and an empty cluster is valid", () => {
    expect(layoutGraph([1], []).nodes.get(1)?.x).toBe(WIDE.width / 2);
    expect(layoutGraph([], []).nodes.size).toBe(0);
});

test("origins do not overlap members", () => {
    const layout = layoutGraph(ids(5), ORIGINS);
    for (const origin of layout.origins.values()) {
        for (const node of layout.nodes.values()) {
            const apart = Math.hypot(origin.x - node.x, origin.y - node.y);
            expect(apart).toBeGreaterThan(layout.nodeRadius + 20);
        }
    }
});

test.each([2, 3, 4, 7])("puts each member into the frame of its zone, of %i zones", (count) => {
    const members = Array.from({ length: 30 }, (_, id) => ({ id, zone: `z${id % count}` }));
    const layout = layoutZones(members, ["http://a"]);
    for (const { id, zone } of members) {
        const { x, y } = layout.nodes.get(id) ?? { x: 0, y: 0 };
        const around = [...layout.zones].filter(
            ([, f]) => x > f.x && x < f.x + f.width && y > f.y && y < f.y + f.height,
        );
        expect(around.map(([name]) => name)).toEqual([zone]);
        expect(y).toBeLessThan(layout.height);
    }
    expect(new Set([...layout.nodes.values()].map(({ x, y }) => `${x},${y}`)).size).toBe(30);
});
