import { isObject, type WireEvent } from "../api/wire";
import type { Metrics, NodeView } from "../api/wire.gen";
import type { Entry } from "./happenings";
import type { History, NodeHistory } from "./history";
import { type ClusterState, EMPTY_SLAB, nodeOf, unknownNode } from "./state";
import { REPORTED_WITHIN_MS } from "./traffic";
import type { Interval } from "./trafficSeries";

/** How much history is loaded before and after the requested time, in milliseconds. */
export const BEFORE_MS = 300_000;
export const AFTER_MS = 120_000;
const TICK_MS = 2_000;

/** The counts of a problem at one time. */
interface Counts {
    t: number;
    count: number;
    errors: number;
    stale: number;
}

/** A problem that one node had. */
interface Incident {
    id: string;
    node: number;
    severity: string;
    message: string;
    hint: string;
    own: boolean;
    since: number;
    until: number;
    /** The counts over time. They grow evenly between these points, and are unknown beyond them. */
    series: readonly Counts[];
}

/** A period during which the node serving the dashboard was not running. */
export interface Downtime {
    since: number;
    until: number;
    cause: "new" | "stopped" | "killed";
}

/** The response to GET /admin/past. */
interface Archived {
    incidents: readonly Incident[];
    downtimes: readonly Downtime[];
}

/**
 * The data needed to reconstruct a past period. Addresses and routes are taken from the current
 * cluster state, because the history does not record them.
 */
export interface Past extends Archived {
    history: History;
    /** The archived leader elections, newest first. */
    elections: readonly Entry[];
    present: ClusterState;
    /** Why the period could not be loaded, or null if it was loaded. */
    failure: string | null;
}

export function readArchived(value: unknown): Archived {
    const { incidents, downtimes } = isObject(value) ? value : {};
    return {
        incidents: Array.isArray(incidents) ? incidents : [],
        downtimes: Array.isArray(downtimes) ? downtimes : [],
    };
}

/** Returns whether any node's traffic is known for time `t`. */
export function isRecorded({ history }: Past, t: number): boolean {
    return history.nodes.some((node) => hasCounts(node, t));
}

function hasCounts({ counts }: NodeHistory, t: number, graceMs = 0): boolean {
    return counts.some(({ from, to }) => from <= t && t <= to + graceMs);
}

/**
 * Converts the history around `moment` into synthetic events, so that the dashboard can display it
 * with the same code as live data.
 */
export function pastEvents(past: Past, moment: number): WireEvent[] {
    const { present } = past;
    const events: WireEvent[] = [];
    const end = Math.max(moment, Math.min(moment + AFTER_MS, present.t));
    for (let t = moment - BEFORE_MS; t <= end; t += TICK_MS) {
        const head = () => ({ seq: events.length + 1, t, node: present.self });
        const { leader, term } = leaderAt(past, t);
        const nodes = membersAt(past, t).map((id): NodeView => {
            const view = viewAt(past, id, t);
            const role =
                view.id === leader ? "leader" : view.kind === "learner" ? "learner" : "follower";
            return { ...view, role: view.up === null ? "unknown" : role, leader, term };
        });
        const { version, since } = present;
        const origins = [...present.origins];
        const state = { v: 1 as const, version, since, oldest: 0, newest: 0, leader, term };
        events.push({ ...head(), type: "snapshot", ...state, nodes, origins });
        for (const { id, stats } of nodes) {
            if (stats !== null) events.push({ ...head(), type: "stats", node: id, stats });
        }
    }
    return events;
}

function leaderAt(past: Past, t: number): { leader: number; term: number } {
    const last = past.elections.find(({ since }) => since <= t);
    // If no election is archived, assume that the leader has not changed, because the archive keeps
    // elections for only 90 days.
    const known = past.elections.length === 0 ? past.present : { leader: 0, term: 0 };
    const isLost = observedAt(past, t).some(({ id }) => id === "no-leader");
    return {
        leader: isLost ? 0 : (last?.nodes[0] ?? known.leader),
        term: last === undefined ? known.term : Number(last.id.split(":")[1]),
    };
}

function openAt({ incidents }: Past, t: number): Incident[] {
    return incidents.filter(({ since, until }) => since <= t && t < until);
}

/**
 * Returns the problems that decide which nodes count as down at time `t`. As in the live view, they
 * are those of the node serving the dashboard, unless that node was down itself.
 */
function observedAt(past: Past, t: number): Incident[] {
    const { self } = past.present;
    const open = openAt(past, t);
    const own = open.filter(({ node }) => node === self);
    const wasCutOff = own.some(({ id }) => /^(node-down|no-leader)/.test(id));
    const wasDown = !wasCutOff && open.some(({ id }) => id === `node-down:n${self}`);
    return wasDown ? open.filter(({ node }) => node !== self) : own;
}

/** Returns the nodes that have a history in the loaded period, or that were down at time `t`. */
function membersAt(past: Past, t: number): number[] {
    const recorded = past.history.nodes.filter(({ counts }) => counts.length > 0);
    const down = observedAt(past, t).flatMap(({ id }) => /^node-down:n(\d+)$/.exec(id)?.[1] ?? []);
    return [...new Set([...recorded.map(({ node }) => node), ...down.map(Number)])];
}

/** Reconstructs a node's state at time `t`. */
function viewAt(past: Past, node: number, t: number): NodeView {
    const isDown = observedAt(past, t).some(({ id }) => id === `node-down:n${node}`);
    const history = past.history.nodes.find((each) => each.node === node);
    const isKnown =
        history !== undefined && isRecorded(past, t) && hasCounts(history, t, REPORTED_WITHIN_MS);
    const { id, raft, edge, zone, kind } = nodeOf(past.present, node) ?? unknownNode(node);
    return {
        ...{ id, raft, edge, zone, kind, version: "", role: "unknown" },
        ...{ term: 0, leader: 0, commit: 0, applied: 0, misses: [], action: "" },
        up: isDown ? false : isKnown ? true : null,
        slab: { ...EMPTY_SLAB, occ: [], cls: [] },
        stats: isKnown && !isDown ? statsAt(past, history, t) : null,
    };
}

function statsAt(past: Past, node: NodeHistory, t: number): Metrics {
    const sections: Record<string, Record<string, number>> = {};
    const counts = sumsUntil(node.counts, t);
    past.history.columns.forEach((column, i) => {
        const [section = "", name] = column.split(".");
        if (name !== undefined)
            sections[section] = { ...sections[section], [name]: counts[i] ?? 0 };
    });
    const problems = openAt(past, t).filter((each) => each.node === node.node);
    const origins = [...node.origins].map(([origin, intervals]) => {
        const [requests = 0, errors = 0] = sumsUntil(intervals, t);
        const failure = problems.find(({ id }) => id === `origin-failing:${origin}`);
        const routes = past.present.origins.filter((route) => route.origins.includes(origin));
        const health = failure !== undefined ? "failing" : requests > 0 ? "ok" : "unknown";
        const patterns = routes.map(({ pattern }) => pattern);
        return { origin, routes: patterns, requests, errors, health, since: failure?.since };
    });
    return {
        ...sections,
        origins: origins.filter(({ routes, requests }) => routes.length > 0 || requests > 0),
        problems: problems.map(({ id, severity, since, message, hint, own, series }) => {
            const subject = id.replace(/^[^:]*:?/, "");
            return { id, severity, subject, since, message, hint, own, ...countsAt(series, t) };
        }),
    };
}

/** Returns the counts that a problem had at time `t`, or nothing if they are unknown. */
function countsAt(series: readonly Counts[], t: number): Partial<Counts> {
    const before = series.findLast((point) => point.t <= t);
    const after = series.find((point) => point.t >= t);
    if (before === undefined || after === undefined) return {};
    const share = after === before ? 0 : (t - before.t) / (after.t - before.t);
    const at = (name: keyof Counts) =>
        Math.floor(before[name] + (after[name] - before[name]) * share);
    return { count: at("count"), errors: at("errors"), stale: at("stale") };
}

/**
 * Sums the counts up to time `t`, assuming that traffic was evenly distributed within each
 * interval.
 */
function sumsUntil(intervals: readonly Interval[], t: number): number[] {
    const sums: number[] = [];
    for (const { from, to, grown } of intervals) {
        if (from >= t) break;
        const share = Math.min(1, (t - from) / (to - from));
        grown.forEach((count, i) => {
            sums[i] = (sums[i] ?? 0) + count * share;
        });
    }
    return sums;
}
