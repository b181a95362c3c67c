import { duration, nodeName, nodeNames } from "./format";
import type { ClusterState, NodeState } from "./state";

export type HealthLevel = "good" | "warn" | "bad" | "unknown";

export interface Health {
    level: HealthLevel;
    summary: string;
}

/** Summarizes the cluster's health. `now` is the time being displayed, which may be in the past. */
export function health(state: ClusterState, now: number): Health {
    const voters = state.nodes.filter((node) => node.kind !== "learner");
    const down = state.nodes.filter((node) => node.up === false);
    if (state.nodes.length === 0) return { level: "unknown", summary: "Waiting for data" };
    const unknown = state.nodes.filter((node) => node.up === null).map(({ id }) => id);
    if (unknown.length === state.nodes.length) return { level: "unknown", summary: "No data" };
    if (state.nodes.length === 1 && down.length === 0) {
        return { level: "good", summary: "Single node" };
    }
    if (state.leader === 0) return { level: "bad", summary: noLeader(state, now) };
    if (down.length > 0) return degraded(voters, down, now);
    if (unknown.length > 0) {
        return { level: "unknown", summary: `Unknown: no report from ${nodeNames(unknown)}` };
    }
    const all = state.nodes.length;
    const leader = nodeName(state.leader);
    return {
        level: "good",
        summary: `Healthy: ${all} of ${all} nodes, leader ${leader} (term ${state.term})`,
    };
}

function noLeader(state: ClusterState, now: number): string {
    const since = duration(now - (state.noLeaderSince ?? now));
    return `No leader for ${since}: writes are rejected, but pages are still served`;
}

function degraded(voters: readonly NodeState[], down: readonly NodeState[], now: number): Health {
    const since = Math.min(...down.map((node) => node.downSince ?? now));
    const names = down.map((node) => nodeName(node.id)).join(", ");
    const upVoters = voters.filter((node) => node.up !== false).length;
    const hasQuorum = upVoters > voters.length / 2;
    const quorum = hasQuorum ? "quorum intact" : "quorum lost, writes are rejected";
    return {
        level: hasQuorum ? "warn" : "bad",
        summary: `Degraded: ${names} unreachable for ${duration(now - since)}, ${quorum}`,
    };
}
