import type { EventOf, WireEvent } from "../api/wire";
import type { NodeView } from "../api/wire.gen";
import {
    appendStretch,
    type ClusterState,
    EMPTY_SLAB,
    type Link,
    linkKey,
    type NodeState,
    nodeOf,
    type SlabCells,
    unknownNode,
} from "./state";

/**
 * The period that one append event summarizes: 250 ms if entries were sent, and one second if only
 * heartbeats were sent (see docs/reference/monitoring.md#events).
 */
const ENTRIES_SECONDS = 0.25;
const HEARTBEAT_SECONDS = 1;
/** The weight of the newest sample in the moving average of the message rate. */
const RATE_WEIGHT = 0.3;

/**
 * Returns the cluster state that results from applying an event. This pure function handles both
 * live and recorded events.
 */
export function reduce(state: ClusterState, event: WireEvent): ClusterState {
    const next = withLeader(apply(state, event), event.t);
    return { ...next, seq: event.seq, t: event.t };
}

function apply(state: ClusterState, event: WireEvent): ClusterState {
    switch (event.type) {
        case "snapshot":
            return fromSnapshot(state, event);
        case "election":
            return event.pre
                ? restartElectionTimer(state, event.node, event.t)
                : startElection(state, event);
        case "leader":
            return changeLeader(state, event);
        case "commit":
            return withNode(state, event.node, {
                commit: event.index,
                applied: event.applied,
                term: event.term,
                role: event.role,
            });
        case "append":
            return updateLink(state, event);
        case "vote":
            return event.granted && !event.pre
                ? restartElectionTimer(state, event.from, event.t)
                : state;
        case "snap":
            return withNode(state, event.to, {
                snap: { t: event.t, bytes: event.bytes, phase: event.phase },
            });
        case "member":
            return changeMember(state, event);
        case "node-up":
            return markReachable(state, event);
        case "node-down":
            return markUnreachable(state, event);
        case "slab":
            return withNode(state, event.node, {
                slab: withCells(nodeOf(state, event.node)?.slab ?? EMPTY_SLAB, event),
            });
        case "stats":
            return withNode(state, event.node, { metrics: event.stats, metricsAt: event.t });
        // These events do not change the state. Charts and lists read them directly from the event
        // log.
        case "hit":
        case "miss":
        case "fill":
        case "evict":
        case "purge":
        case "prefetch":
        case "policy":
        case "alert":
        case "annotation":
        case "reload":
        case "archived":
        case "gap":
        case "raw":
            return state;
    }
}

function fromSnapshot(state: ClusterState, event: EventOf<"snapshot">): ClusterState {
    const nodes = event.nodes.map((view) => fromView(view, nodeOf(state, view.id), event.t));
    return {
        ...state,
        self: event.node,
        version: event.version,
        oldest: event.oldest,
        since: typeof event.since === "number" ? event.since : event.oldest / 1000,
        nodes: nodes.sort((a, b) => a.id - b.id),
        leader: event.leader,
        term: event.term,
        origins: event.origins,
    };
}

/**
 * Updates a node's state from a snapshot. Fields that are not part of the snapshot keep their
 * previous values.
 */
function fromView(view: NodeView, known: NodeState | undefined, t: number): NodeState {
    const { stats, election_ms, ...facts } = view;
    const before = known ?? unknownNode(view.id);
    return {
        ...before,
        ...facts,
        zone: zoneOf(view),
        electionMs: electionMs(election_ms) ?? before.electionMs,
        downSince: view.up === false ? (before.downSince ?? t) : null,
        metrics: stats ?? before.metrics,
        metricsAt: stats === null ? before.metricsAt : t,
    };
}

function withNode(state: ClusterState, id: number, change: Partial<NodeState>): ClusterState {
    const known = nodeOf(state, id);
    if (known === undefined && state.removed.includes(id)) return state;
    const changed = { ...(known ?? unknownNode(id)), ...change };
    const nodes =
        known === undefined
            ? [...state.nodes, changed].sort((a, b) => a.id - b.id)
            : state.nodes.map((node) => (node.id === id ? changed : node));
    return { ...state, nodes };
}

/**
 * Returns the zone, or an empty string if it is missing. The type is checked here because the
 * parser does not validate optional fields.
 */
function zoneOf({ zone }: { zone?: unknown }): string {
    return typeof zone === "string" ? zone : "";
}

/** Returns the election timeout, or null if this optional field is missing or invalid. */
function electionMs(value: unknown): number | null {
    return typeof value === "number" && value > 0 ? value : null;
}

/** Restarts the node's election timer. */
function restartElectionTimer(state: ClusterState, id: number, t: number): ClusterState {
    return withNode(state, id, { electionTimerStartedAt: t });
}

function startElection(state: ClusterState, event: EventOf<"election">): ClusterState {
    const { node, term, t } = event;
    return withNode(state, node, { role: "candidate", term, leader: 0, electionTimerStartedAt: t });
}

function changeLeader(state: ClusterState, event: EventOf<"leader">): ClusterState {
    const reporter = nodeOf(state, event.node);
    const isLeader = event.id === event.node;
    const follower = reporter?.kind === "learner" ? "learner" : "follower";
    const next = withNode(state, event.node, {
        leader: event.id,
        term: event.term,
        role: isLeader ? "leader" : follower,
        electionMs: electionMs(event.election_ms) ?? reporter?.electionMs ?? null,
        // Losing the leader does not restart the election timer.
        electionTimerStartedAt:
            event.id === 0 ? (reporter?.electionTimerStartedAt ?? event.t) : event.t,
    });
    // When a node becomes leader, discard the previous leader's replication links.
    const links = Object.entries(next.links).filter(([, link]) => link.from === event.node);
    return isLeader ? { ...next, links: Object.fromEntries(links) } : next;
}

function updateLink(state: ClusterState, event: EventOf<"append">): ClusterState {
    const key = linkKey(event.from, event.to);
    const before = state.links[key];
    const seconds = event.entries > 0 ? ENTRIES_SECONDS : HEARTBEAT_SECONDS;
    const rate = event.n / seconds / appendStretch(state, event.to);
    const leaderCommit = nodeOf(state, event.from)?.commit ?? 0;
    const isAcknowledged =
        before === undefined || event.match > before.match || event.match >= leaderCommit;
    const link: Link = {
        from: event.from,
        to: event.to,
        rate: before === undefined ? rate : before.rate + (rate - before.rate) * RATE_WEIGHT,
        match: event.match,
        t: event.t,
        progressAt: isAcknowledged ? event.t : before.progressAt,
    };
    const next = withNode(state, event.to, { match: event.match, electionTimerStartedAt: event.t });
    return { ...next, links: { ...next.links, [key]: link } };
}

function changeMember(before: ClusterState, event: EventOf<"member">): ClusterState {
    const state = { ...before, removed: before.removed.filter((id) => id !== event.id) };
    switch (event.op) {
        case "add":
        case "demote":
            return withNode(state, event.id, {
                raft: event.addr,
                kind: "learner",
                zone: zoneOf(event),
            });
        case "move":
            return withNode(state, event.id, { zone: zoneOf(event) });
        case "promote":
            return withNode(state, event.id, { raft: event.addr, kind: "voter" });
        case "remove":
            return {
                ...state,
                nodes: state.nodes.filter((node) => node.id !== event.id),
                removed: [...state.removed, event.id],
            };
    }
}

/**
 * Returns whether a report comes from the node serving the dashboard. Only that node's reports mark
 * other nodes as up or down. Reports from the remaining nodes only update `misses`.
 */
function isOwnView(state: ClusterState, reporter: number): boolean {
    return state.self === 0 || state.self === reporter;
}

function markReachable(state: ClusterState, event: EventOf<"node-up">): ClusterState {
    const misses = (nodeOf(state, event.node)?.misses ?? []).filter((id) => id !== event.id);
    const next = withNode(state, event.node, { misses });
    if (!isOwnView(state, event.node)) return next;
    const version = event.version || (nodeOf(state, event.id)?.version ?? "");
    return withNode(next, event.id, { up: true, downSince: null, version });
}

function markUnreachable(state: ClusterState, event: EventOf<"node-down">): ClusterState {
    const misses = new Set(nodeOf(state, event.node)?.misses ?? []).add(event.id);
    const next = withNode(state, event.node, { misses: [...misses].sort((a, b) => a - b) });
    if (!isOwnView(state, event.node)) return next;
    const downSince = nodeOf(state, event.id)?.downSince ?? event.t;
    return withNode(next, event.id, { up: false, downSince });
}

function withCells(before: SlabCells, event: EventOf<"slab">): SlabCells {
    const isSame = before.cells === event.cells;
    const occ = isSame ? [...before.occ] : new Array<number>(event.cells).fill(0);
    const cls = isSame ? [...before.cls] : new Array<number>(event.cells).fill(0);
    const end = Math.min(event.cells, event.base + event.occ.length);
    for (let cell = event.base; cell < end; cell++) {
        occ[cell] = event.occ[cell - event.base] ?? 0;
        cls[cell] = event.cls[cell - event.base] ?? 0;
    }
    return { cells: event.cells, occ, cls };
}

/**
 * Sets the cluster's leader to the reachable node that other reachable nodes follow in the highest
 * term. If no node has reported a term yet, as can happen with a new journal, the leader from the
 * snapshot is kept.
 */
function withLeader(state: ClusterState, t: number): ClusterState {
    let leader = 0;
    let term = 0;
    let knowsAny = false;
    for (const node of state.nodes) {
        if (node.up === false) continue;
        knowsAny ||= node.term > 0;
        if (node.term < term || node.leader === 0) continue;
        if (nodeOf(state, node.leader)?.up === false) continue;
        leader = node.leader;
        term = node.term;
    }
    if (!knowsAny && state.leader !== 0) return state;
    if (leader === state.leader && leader !== 0 && term === state.term) return state;
    const highest = state.nodes.reduce((max, node) => Math.max(max, node.term), 0);
    const noLeaderSince =
        leader === 0 && state.nodes.length > 0 ? (state.noLeaderSince ?? t) : null;
    return { ...state, leader, term: leader === 0 ? highest : term, noLeaderSince };
}
