import { isObject } from "../api/wire";
import { OUTCOMES } from "./traffic";
import type { Interval, Point } from "./trafficSeries";

/** The traffic history of one node. */
export interface NodeHistory {
    node: number;
    /** The node's counts for each interval, with the values in the order of `History.columns`. */
    counts: readonly Interval[];
    /** The request and error counts, keyed by origin address. */
    origins: ReadonlyMap<string, readonly Interval[]>;
}

/** The cluster's traffic over a period of time (GET /metrics/history). */
export interface History {
    stepMs: number;
    /** The counter names as they appear in /metrics.json, such as `outcomes.hit`. */
    columns: readonly string[];
    nodes: readonly NodeHistory[];
    /** The nodes that were asked to fill a gap and did not respond. */
    missing: readonly number[];
}

export const NO_HISTORY: History = { stepMs: 0, columns: [], nodes: [], missing: [] };

export function readHistory(value: unknown): History {
    if (!isObject(value)) return NO_HISTORY;
    const stepMs = Number(value.step) * 1000;
    const now = Number(value.now ?? Number.POSITIVE_INFINITY);
    const intervals = (rows: unknown) =>
        arrayOf(rows).map((row): Interval => {
            const [second = 0, ...grown] = arrayOf(row).map(Number);
            const from = second * 1000;
            // End the interval no later than now, because the last row is still incomplete.
            return { from, to: Math.max(from + 1000, Math.min(from + stepMs, now)), grown };
        });
    const nodes = arrayOf(value.nodes)
        .filter(isObject)
        .map(({ node, points, origins }) => ({
            node: Number(node),
            counts: intervals(points),
            origins: new Map(
                arrayOf(origins)
                    .filter(isObject)
                    .map((each) => [String(each.origin), intervals(each.points)] as const),
            ),
        }));
    const missing = arrayOf(value.missing_nodes).map(Number);
    return { stepMs, columns: arrayOf(value.columns).map(String), nodes, missing };
}

function arrayOf(value: unknown): readonly unknown[] {
    return Array.isArray(value) ? value : [];
}

/** Returns each node's request counts per interval, with the values in the order of OUTCOMES. */
export function outcomesOf(history: History): Interval[][] {
    return columnsOf(
        history,
        OUTCOMES.map((outcome) => `outcomes.${outcome}`),
    );
}

/** Returns each node's counts per interval, with the values in the order of `names`. */
export function columnsOf({ columns, nodes }: History, names: readonly string[]): Interval[][] {
    const places = names.map((name) => columns.indexOf(name));
    return nodes.map(({ counts }) =>
        counts.map((each) => ({ ...each, grown: places.map((i) => each.grown[i] ?? 0) })),
    );
}

/**
 * Returns the start of the history in milliseconds since the epoch, or infinity if the history is
 * empty.
 */
export function beginOf({ nodes }: History): number {
    return Math.min(...nodes.map(({ counts }) => counts[0]?.from ?? Number.POSITIVE_INFINITY));
}

/**
 * Fills the gaps in `points` with the corresponding points of `older`. Intervals that start before
 * `from` are replaced as well, because their data may be incomplete.
 */
export function filled(points: readonly Point[], older: readonly Point[], from: number): Point[] {
    return points.map((point, i) => {
        const isComplete = point.rates !== null && (points[i - 1]?.t ?? 0) >= from;
        const other = older[i];
        return isComplete || !other?.rates ? point : other;
    });
}
