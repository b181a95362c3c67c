import type { ClusterState } from "./state";

/** Commands that talk to an edge; all others talk to the nodes of the cluster. */
const FOR_EDGES = /^neuroctl (config|site|cache (put|get|origins)) /;

const DEFAULT_NODE = "127.0.0.1:7000";
const DEFAULT_EDGE = "127.0.0.1:8080";

/** Adds the addresses of this cluster to a neuroctl command, so that it works as it is. */
export function addressed(command: string, state: ClusterState, edge: string): string {
    if (!command.startsWith("neuroctl ")) return command;
    if (FOR_EDGES.test(command)) {
        // Only browsers are sure to resolve the names under localhost.
        const address = edge.replace(/^neurocache-ui\.localhost(?=:|$)/, "127.0.0.1");
        return address === DEFAULT_EDGE ? command : `${command} --edge ${address}`;
    }
    const nodes = state.nodes.filter((node) => node.up !== false && node.raft !== "");
    const addresses = nodes.map((node) => node.raft).slice(0, 3);
    if (addresses.length === 0 || addresses.includes(DEFAULT_NODE)) return command;
    return `${command} --endpoints ${addresses.join(",")}`;
}
