import { nodeNames } from "../domain/format";

/** Names the nodes that the figures beside it leave out, if there are any. */
export function MissingNodes({ nodes }: { nodes: readonly number[] }) {
    if (nodes.length === 0) return null;
    return <p className="calm">These numbers exclude {nodeNames(nodes)}, which did not respond.</p>;
}
