import type { WireEvent } from "../api/wire";
import { nodeName } from "./format";
import { metric } from "./metrics";
import { shortOrigin } from "./routes";
import { samplesIn } from "./samples";
import type { ClusterState } from "./state";
import {
    asOutcomes,
    type Change,
    changeOf,
    growth,
    type OriginRow,
    OUTCOMES,
    type Outcomes,
    originRows,
    outcomeCounts,
    sumOf,
} from "./traffic";

/** Requests to an origin per second. `ok` includes all that it served without an error. */
export interface Calls {
    ok: number;
    errors: number;
}

export interface EdgeTraffic {
    id: number;
    name: string;
    isUp: boolean;
    isLeader: boolean;
    /** Requests per second. */
    by: Outcomes;
    total: number;
    /** By the address of the origin. */
    calls: ReadonlyMap<string, Calls>;
}

export interface OriginTraffic extends Calls {
    origin: string;
    name: string;
    routes: readonly string[];
    /** Of the slowest edge, because percentiles cannot be averaged. */
    p50: number | null;
    p95: number | null;
    isFailing: boolean;
    since: number | null;
    reason: string;
}

/** The traffic of the cluster at a moment: rates over the last seconds. */
export interface Traffic {
    t: number;
    /** Requests per second, by outcome. */
    by: Outcomes;
    total: number;
    /** The number of requests in the window. */
    requests: number;
    /** Objects fetched before a client requested them, per second. */
    prefetches: number;
    /** Whether any node has reported twice, so that there are rates. */
    isKnown: boolean;
    edges: readonly EdgeTraffic[];
    origins: readonly OriginTraffic[];
}

export const NOW_MS = 10_000;

/** Returns the traffic in the `windowMs` before the event at `end`. */
export function trafficAt(
    events: readonly WireEvent[],
    end: number,
    state: ClusterState,
    windowMs = NOW_MS,
): Traffic {
    const samples = samplesIn(events, end, Math.max(windowMs * 2, 30_000));
    const reports = state.nodes.map((node) => {
        const isUp = node.up !== false;
        const change = isUp ? changeOf(samples, node.id, state.t, windowMs) : null;
        return { node, isUp, change, rows: isUp && node.metrics ? originRows(node.metrics) : [] };
    });
    const edges = reports.map(({ node, isUp, change, rows }) => {
        const by = outcomeRates(change);
        return {
            id: node.id,
            name: nodeName(node.id),
            isUp,
            isLeader: node.id === state.leader,
            by,
            total: sumOf(by),
            calls: callsOf(change, rows),
        };
    });
    const by = asOutcomes(
        OUTCOMES.map((outcome) => edges.reduce((sum, edge) => sum + edge.by[outcome], 0)),
    );
    return {
        t: state.t,
        by,
        total: sumOf(by),
        requests: Math.round(
            edges.reduce(
                (sum, edge, i) => sum + edge.total * (reports[i]?.change?.seconds ?? 0),
                0,
            ),
        ),
        prefetches: reports.reduce((sum, { change }) => sum + prefetchRate(change), 0),
        isKnown: reports.some(({ change }) => change !== null),
        edges,
        origins: originsOf(
            reports.flatMap(({ rows }) => rows),
            edges,
            state,
        ),
    };
}

function outcomeRates(change: Change | null): Outcomes {
    const after = change === null ? null : outcomeCounts(change.to);
    if (change === null || after === null) return asOutcomes([]);
    const before = outcomeCounts(change.from) ?? [];
    return asOutcomes(after.map((count, i) => growth(before[i] ?? 0, count) / change.seconds));
}

function prefetchRate(change: Change | null): number {
    if (change === null) return 0;
    const [before, after] = [change.from, change.to].map(
        (metrics) => metric(metrics, "predict.prefetches") ?? 0,
    );
    return growth(before ?? 0, after ?? 0) / change.seconds;
}

function callsOf(change: Change | null, rows: readonly OriginRow[]): Map<string, Calls> {
    if (change === null) return new Map();
    const before = new Map(originRows(change.from).map((row) => [row.origin, row]));
    return new Map(
        rows.map((row) => {
            const old = before.get(row.origin);
            const errors = growth(old?.errors ?? 0, row.errors) / change.seconds;
            const all = growth(old?.requests ?? 0, row.requests) / change.seconds;
            return [row.origin, { ok: Math.max(0, all - errors), errors }];
        }),
    );
}

/** Merges what the edges report about each origin. The order is that of the routes, which is stable. */
function originsOf(
    rows: readonly OriginRow[],
    edges: readonly EdgeTraffic[],
    state: ClusterState,
): OriginTraffic[] {
    return originsInUse(rows, state).map((origin) => {
        const reports = rows.filter((row) => row.origin === origin);
        const failing = reports.filter((row) => row.isFailing);
        const calls = edges.map((edge) => edge.calls.get(origin) ?? { ok: 0, errors: 0 });
        return {
            origin,
            name: shortOrigin(origin),
            routes: reports[0]?.routes ?? patternsOf(state, origin),
            ok: calls.reduce((sum, each) => sum + each.ok, 0),
            errors: calls.reduce((sum, each) => sum + each.errors, 0),
            p50: highest(reports.map((row) => row.p50)),
            p95: highest(reports.map((row) => row.p95)),
            isFailing: failing.length > 0,
            since: failing.reduce<number | null>((min, { since }) => lower(min, since), null),
            reason: failing[0]?.reason ?? "",
        };
    });
}

/** Routes may have changed since the last snapshot, so what the edges report wins. */
function originsInUse(rows: readonly OriginRow[], state: ClusterState): string[] {
    const routed = [...new Set(state.origins.flatMap((route) => route.origins))];
    const reported = new Set(rows.map((row) => row.origin));
    if (reported.size === 0) return routed;
    const added = [...reported].filter((origin) => !routed.includes(origin)).sort();
    return [...routed.filter((origin) => reported.has(origin)), ...added];
}

function patternsOf(state: ClusterState, origin: string): readonly string[] {
    return state.origins
        .filter((route) => route.origins.includes(origin))
        .map((route) => route.pattern);
}

function highest(values: readonly (number | null)[]): number | null {
    const known = values.filter((value) => value !== null);
    return known.length === 0 ? null : Math.max(...known);
}

function lower(a: number | null, b: number | null): number | null {
    return a === null || b === null ? (a ?? b) : Math.min(a, b);
}
