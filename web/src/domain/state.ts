import type { Metrics, NodeView, OriginRoute } from "../api/wire.gen";

export type Role = NodeView["role"];
/** The role shown in the dashboard. A node whose Raft port is silent may still serve visitors. */
export type DisplayedRole = Role | "unreachable";

/** Usage and size class of each group of slab pages on a node. */
export interface SlabCells {
    cells: number;
    /** Usage of each cell, from 0 to 255. */
    occ: readonly number[];
    /** Slot size in bytes; 0 for no class yet, -1 for several. */
    cls: readonly number[];
}

export interface NodeState {
    id: number;
    raft: string;
    edge: string;
    /** Empty for the default zone. */
    zone: string;
    kind: NodeView["kind"];
    /** Whether the serving node can reach it; null if unknown. */
    up: boolean | null;
    downSince: number | null;
    version: string;
    role: Role;
    term: number;
    /** The leader that it follows; 0 if unknown. */
    leader: number;
    commit: number;
    applied: number;
    /** Minimum election timeout; null if the node has not reported it. */
    electionMs: number | null;
    /** When its election timer last restarted: on contact with the leader, a candidacy or a vote. */
    electionTimerStartedAt: number | null;
    /** Highest log index that the leader knows to be replicated to it; null if unknown. */
    match: number | null;
    /** Ids of the nodes that this one cannot reach. */
    misses: readonly number[];
    /** The last snapshot sent to it; phase "begin" while the transfer is in progress. */
    snap: { t: number; bytes: number; phase: "begin" | "end" } | null;
    /** The active eviction policy. */
    action: string;
    reward: number | null;
    fallback: boolean | null;
    slab: SlabCells;
    metrics: Metrics | null;
    metricsAt: number | null;
}

/** Replication from a leader to a follower. */
export interface Link {
    from: number;
    to: number;
    /** Messages per second, smoothed. */
    rate: number;
    match: number;
    t: number;
    /** When the follower last made progress or was up to date. */
    progressAt: number;
}

export interface ClusterState {
    /** Id of the last event in this state; 0 if it has no events. */
    seq: number;
    t: number;
    /** The node that serves the journal; 0 if unknown. */
    self: number;
    version: string;
    /** Id of the oldest event in the journal. */
    oldest: number;
    /** When the node's archive begins. */
    since: number;
    nodes: readonly NodeState[];
    /** The ids of former members. Their last events can arrive after their removal. */
    removed: readonly number[];
    /** 0 if there is no known leader. */
    leader: number;
    term: number;
    noLeaderSince: number | null;
    links: Readonly<Record<string, Link>>;
    origins: readonly OriginRoute[];
}

export const EMPTY_SLAB: SlabCells = { cells: 0, occ: [], cls: [] };

export const EMPTY_STATE: ClusterState = {
    seq: 0,
    t: 0,
    self: 0,
    version: "",
    oldest: 0,
    since: 0,
    nodes: [],
    removed: [],
    leader: 0,
    term: 0,
    noLeaderSince: null,
    links: {},
    origins: [],
};

export function unknownNode(id: number): NodeState {
    return {
        id,
        raft: "",
        edge: "",
        zone: "",
        kind: "voter",
        up: null,
        downSince: null,
        version: "",
        role: "unknown",
        term: 0,
        leader: 0,
        commit: 0,
        applied: 0,
        electionMs: null,
        electionTimerStartedAt: null,
        match: null,
        misses: [],
        snap: null,
        action: "",
        reward: null,
        fallback: null,
        slab: EMPTY_SLAB,
        metrics: null,
        metricsAt: null,
    };
}

export function displayedRole(node: NodeState, leader: number): DisplayedRole {
    if (node.up === false) return "unreachable";
    // Reports from other nodes may arrive before the node's own.
    if (node.id === leader) return "leader";
    // A partitioned leader still considers itself the leader; show the one that the others follow.
    if (node.role === "leader" && leader !== node.id && leader !== 0) return "follower";
    return node.role;
}

export function linkKey(from: number, to: number): string {
    return `${from}>${to}`;
}

export function nodeOf(state: ClusterState, id: number): NodeState | undefined {
    return state.nodes.find((node) => node.id === id);
}

/** Returns the nodes of each zone, in order of the zones' names. */
export function byZone<T extends { zone: string }>(nodes: readonly T[]): [string, T[]][] {
    const zones = [...new Set(nodes.map((node) => node.zone))].sort();
    return zones.map((zone) => [zone, nodes.filter((node) => node.zone === zone)]);
}

/** Returns by which factor a node's append events are rarer than those of a voter. */
export function appendStretch(state: ClusterState, id: number): number {
    const learners = state.nodes.filter((node) => node.kind === "learner");
    return learners.some((node) => node.id === id) ? learners.length : 1;
}
