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

/** The number of successful and failed requests per second to an origin. */
export interface Calls {
    ok: number;
    errors: number;
}

export interface EdgeTraffic {
    id: number;
    name: string;
    isUp: boolean;
    isLeader: boolean;
    /** The number of requests per second, by outcome. */
    by: Outcomes;
    total: number;
    /** The request rates from this node to each origin, keyed by origin address. */
    calls: ReadonlyMap<string, Calls>;
}

export interface OriginTraffic extends Calls {
    origin: string;
    name: string;
    routes: readonly string[];
    /**
     * The highest median response time that any node reports. The maximum is used because
     * percentiles cannot be averaged.
     */
    p50: number | null;
    p95: number | null;
    isFailing: boolean;
    /** Whether any node has sent it a request, without which its health is unknown. */
    isContacted: boolean;
    since: number | null;
    reason: string;
}

/** The cluster's request rates at one point in time, averaged over the preceding window. */
export interface Traffic {
    t: number;
    /** The number of requests per second, by outcome. */
    by: Outcomes;
    total: number;
    /** The number of requests in the window. */
    requests: number;
    /** The number of objects prefetched per second. */
    prefetches: number;
    /** Whether rates are available, which requires at least two reports from the same node. */
    isKnown: boolean;
    edges: readonly EdgeTraffic[];
    origins: readonly OriginTraffic[];
}

export const NOW_MS = 10_000;

/** Returns the traffic during the `windowMs` before the event at index `end`. */
export function trafficAt(
    events: readonly WireEvent[],
    end: number,
    state: ClusterState,
    windowMs = NOW_MS,
): Traffic {
    const samples = samplesIn(events, end, Math.max(windowMs * 2, 30_000));
    const reports = state.nodes.map((node) => {
        const isUp = node.up !== false;
        const change = isUp && node.metrics ? changeOf(samples, node.id, state.t, windowMs) : null;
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

/**
 * Merges all nodes' statistics for each origin. Origins are returned in route order, so that they
 * keep their positions on the screen.
 */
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
            isContacted: reports.some((row) => row.isContacted),
            since: failing.reduce<number | null>((min, { since }) => lower(min, since), null),
            reason: failing[0]?.reason ?? "",
        };
    });
}

/**
 * Returns the addresses of the origins in use. The nodes' reports take precedence over the routes
 * in the last snapshot, which may be out of date.
 */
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
