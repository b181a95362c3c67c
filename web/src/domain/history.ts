import { isObject } from "../api/wire";
import { OUTCOMES } from "./traffic";
import type { Interval, Point } from "./trafficSeries";

/** What one node has counted. */
export interface NodeHistory {
    node: number;
    /** By the columns of the history. */
    counts: readonly Interval[];
    /** Requests and errors, by the address of the origin. */
    origins: ReadonlyMap<string, readonly Interval[]>;
}

/** The traffic of a period (GET /metrics/history). */
export interface History {
    stepMs: number;
    /** Names in /metrics.json, such as `outcomes.hit`. */
    columns: readonly string[];
    nodes: readonly NodeHistory[];
}

export const NO_HISTORY: History = { stepMs: 0, columns: [], nodes: [] };

export function readHistory(value: unknown): History {
    if (!isObject(value)) return NO_HISTORY;
    const stepMs = Number(value.step) * 1000;
    const now = Number(value.now ?? Number.POSITIVE_INFINITY);
    const intervals = (rows: unknown) =>
        arrayOf(rows).map((row): Interval => {
            const [second = 0, ...grown] = arrayOf(row).map(Number);
            const from = second * 1000;
            // The last row is still being filled.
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
    return { stepMs, columns: arrayOf(value.columns).map(String), nodes };
}

function arrayOf(value: unknown): readonly unknown[] {
    return Array.isArray(value) ? value : [];
}

/** Returns the requests of each node in the order of OUTCOMES. */
export function outcomesOf({ columns, nodes }: History): Interval[][] {
    const places = OUTCOMES.map((outcome) => columns.indexOf(`outcomes.${outcome}`));
    return nodes.map(({ counts }) =>
        counts.map((each) => ({ ...each, grown: places.map((i) => each.grown[i] ?? 0) })),
    );
}

/** Returns when the history begins, in ms; infinity if it is empty. */
export function beginOf({ nodes }: History): number {
    return Math.min(...nodes.map(({ counts }) => counts[0]?.from ?? Number.POSITIVE_INFINITY));
}

/** Completes a curve with an older one, which also replaces the intervals that start too early. */
export function filled(points: readonly Point[], older: readonly Point[], from: number): Point[] {
    return points.map((point, i) => {
        const isComplete = point.rates !== null && (points[i - 1]?.t ?? 0) >= from;
        const other = older[i];
        return isComplete || !other?.rates ? point : other;
    });
}
