import type { Metrics, NodeView, OriginRoute } from "../api/wire.gen";

export type Role = NodeView["role"];
/**
 * The role shown in the dashboard. A node is called "unreachable" instead of "down" because it may
 * still be serving clients even though its Raft port does not respond.
 */
export type DisplayedRole = Role | "unreachable";

/**
 * A usage map of a node's slab, the memory-mapped file that holds cached objects. Each cell
 * represents a group of pages.
 */
export interface SlabCells {
    cells: number;
    /** How full each cell is, from 0 (empty) to 255 (full). */
    occ: readonly number[];
    /**
     * The slot size of each cell in bytes, 0 if the cell has no size class yet, or -1 if it has
     * several.
     */
    cls: readonly number[];
}

export interface NodeState {
    id: number;
    raft: string;
    edge: string;
    /** The node's zone, or an empty string for the default zone. */
    zone: string;
    kind: NodeView["kind"];
    /** Whether the node serving the dashboard can reach this node, or null if unknown. */
    up: boolean | null;
    downSince: number | null;
    version: string;
    role: Role;
    term: number;
    /** The ID of the leader that this node follows, or 0 if unknown. */
    leader: number;
    commit: number;
    applied: number;
    /** The minimum election timeout, or null if the node has not reported it. */
    electionMs: number | null;
    /**
     * When the node's election timer was last reset. The timer is reset when the node hears from
     * the leader, starts an election or grants a vote.
     */
    electionTimerStartedAt: number | null;
    /**
     * The highest log index that the leader knows to be replicated on this node, or null if
     * unknown.
     */
    match: number | null;
    /** The IDs of the nodes that this node cannot reach. */
    misses: readonly number[];
    /**
     * The last Raft snapshot sent to this node. The phase is "begin" while the transfer is in
     * progress.
     */
    snap: { t: number; bytes: number; phase: "begin" | "end" } | null;
    slab: SlabCells;
    metrics: Metrics | null;
    metricsAt: number | null;
}

/** The state of log replication from a leader to one follower. */
export interface Link {
    from: number;
    to: number;
    /** The moving average of the number of messages per second. */
    rate: number;
    match: number;
    t: number;
    /** When the follower last made progress or was up to date. */
    progressAt: number;
}

export interface ClusterState {
    /** The ID of the last event applied to this state, or 0 if no event has been applied. */
    seq: number;
    t: number;
    /** The ID of the node serving the dashboard, or 0 if unknown. */
    self: number;
    version: string;
    /** The ID of the oldest event in the node's journal of recent events. */
    oldest: number;
    /** The start of the node's long-term event archive, in milliseconds since the epoch. */
    since: number;
    nodes: readonly NodeState[];
    /**
     * The IDs of removed members. They are remembered so that a late event does not add a member
     * back.
     */
    removed: readonly number[];
    /** The leader's ID, or 0 if no leader is known. */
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
        slab: EMPTY_SLAB,
        metrics: null,
        metricsAt: null,
    };
}

export function displayedRole(node: NodeState, leader: number): DisplayedRole {
    if (node.up === false) return "unreachable";
    // Other nodes may report a new leader before the leader's own report arrives.
    if (node.id === leader) return "leader";
    // A partitioned leader may not know that it has been replaced, so show it as a follower.
    if (node.role === "leader" && leader !== node.id && leader !== 0) return "follower";
    return node.role;
}

export function linkKey(from: number, to: number): string {
    return `${from}>${to}`;
}

export function nodeOf(state: ClusterState, id: number): NodeState | undefined {
    return state.nodes.find((node) => node.id === id);
}

/**
 * Returns the nodes whose metrics count. Nodes that are down are left out, because their last
 * report is out of date.
 */
export function reporting(state: ClusterState): NodeState[] {
    return state.nodes.filter((node) => node.up !== false && node.metrics !== null);
}

/** Returns the IDs of the nodes that are down or have not reported yet. */
export function silent(state: ClusterState): number[] {
    const counted = reporting(state);
    return state.nodes.filter((node) => !counted.includes(node)).map(({ id }) => id);
}

/** Groups nodes by zone and sorts the groups by zone name. */
export function byZone<T extends { zone: string }>(nodes: readonly T[]): [string, T[]][] {
    const zones = [...new Set(nodes.map((node) => node.zone))].sort();
    return zones.map((zone) => [zone, nodes.filter((node) => node.zone === zone)]);
}

/**
 * Returns the interval between a node's append events as a multiple of the interval for a voter.
 * For a learner, the factor is the number of learners.
 */
export function appendStretch(state: ClusterState, id: number): number {
    const learners = state.nodes.filter((node) => node.kind === "learner");
    return learners.some((node) => node.id === id) ? learners.length : 1;
}
