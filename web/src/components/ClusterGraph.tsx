import { type KeyboardEvent, useMemo } from "react";
import { countdown } from "../domain/countdown";
import { logIndex, nodeName, nodeNames } from "../domain/format";
import { type GraphLayout, layoutZones, NARROW, WIDE } from "../domain/graphLayout";
import { originNames, shortOrigin } from "../domain/routes";
import { type ClusterState, displayedRole } from "../domain/state";
import { useLocation, useView } from "../store/hooks";
import { selectNode } from "../store/location";
import { GraphEdges } from "./GraphEdges";
import { GraphLegend } from "./GraphLegend";
import { GraphNode } from "./GraphNode";
import { MessageDots } from "./MessageDots";
import { useNarrow, useReducedMotion } from "./media";

const MAX_ORIGINS = 8;

/** Draws the cluster's members and origins as a graph, and animates the messages between them. */
export function ClusterGraph() {
    const { state } = useView();
    const layout = useLayout(state);
    const selected = useLocation().query.get("node");
    const reducesMotion = useReducedMotion();
    const ids = [...layout.nodes.keys()];
    return (
        <>
            <div className="graph" data-testid="graph">
                <svg viewBox={`0 0 ${layout.width} ${layout.height}`} role="group">
                    <title>Nodes and messages</title>
                    <Zones layout={layout} />
                    <GraphEdges state={state} layout={layout} showsRates={reducesMotion} />
                    <Origins layout={layout} />
                    {state.nodes.map((node) => {
                        const position = layout.nodes.get(node.id);
                        return position === undefined ? null : (
                            <GraphNode
                                key={node.id}
                                node={node}
                                countdown={countdown(node, state)}
                                role={displayedRole(node, state.leader)}
                                position={position}
                                radius={layout.nodeRadius}
                                isSelected={selected === nodeName(node.id)}
                                onKey={(event) => onNodeKey(event, node.id, ids)}
                            />
                        );
                    })}
                </svg>
                {reducesMotion ? null : <MessageDots layout={layout} />}
            </div>
            <GraphLegend />
            <GraphTable state={state} />
        </>
    );
}

/**
 * Returns the graph layout, which is recomputed only when the members, the origins or the graph
 * size change.
 */
function useLayout(state: ClusterState): GraphLayout {
    const members = JSON.stringify(state.nodes.map(({ id, zone }) => ({ id, zone })));
    const origins = originNames(state.origins).slice(0, MAX_ORIGINS).join("\n");
    const size = useNarrow() ? NARROW : WIDE;
    return useMemo(
        () => layoutZones(JSON.parse(members), origins === "" ? [] : origins.split("\n"), size),
        [members, origins, size],
    );
}

function Zones({ layout }: { layout: GraphLayout }) {
    return [...layout.zones].map(([name, frame]) => (
        <g key={name} className="zone">
            <rect {...frame} rx="10" />
            <text x={frame.x + 12} y={frame.y + 19}>
                {shortened(name || "default")}
            </text>
        </g>
    ));
}

function onNodeKey(event: KeyboardEvent<SVGGElement>, id: number, ids: readonly number[]): void {
    const at = ids.indexOf(id);
    const step = { ArrowRight: 1, ArrowDown: 1, ArrowLeft: -1, ArrowUp: -1 }[event.key];
    if (step !== undefined) {
        const next = ids[(at + step + ids.length) % ids.length];
        const group = event.currentTarget.parentNode;
        group?.querySelector<SVGGElement>(`[data-node="${next}"]`)?.focus();
    } else if (event.key === "Enter" || event.key === " ") selectNode(id);
    else if (event.key === "Escape") selectNode(null);
    else return;
    event.preventDefault();
}

function Origins({ layout }: { layout: GraphLayout }) {
    return [...layout.origins].map(([name, position]) => (
        <g key={name} transform={`translate(${position.x} ${position.y})`}>
            <path className="origin-mark" d="M-11-9h22v18h-22zM-11-3h22M-11 3h22" />
            <circle cx="-7" cy="-6" r="1.2" fill="var(--soft)" />
            <circle cx="-7" cy="0" r="1.2" fill="var(--soft)" />
            <circle cx="-7" cy="6" r="1.2" fill="var(--soft)" />
            <text className="origin-name" y="23">
                {shortened(shortOrigin(name))}
            </text>
            <title>origin {name}</title>
        </g>
    ));
}

function shortened(name: string): string {
    return name.length > 18 ? `${name.slice(0, 17)}…` : name;
}

/** Presents the information in the graph as a table for screen readers. */
function GraphTable({ state }: { state: ClusterState }) {
    return (
        <div className="visually-hidden">
            <table>
                <caption>Cluster nodes</caption>
                <thead>
                    <tr>
                        <th scope="col">Node</th>
                        <th scope="col">Role</th>
                        <th scope="col">Term</th>
                        <th scope="col">Commit</th>
                        <th scope="col">Cannot reach</th>
                    </tr>
                </thead>
                <tbody>
                    {state.nodes.map((node) => (
                        <tr key={node.id}>
                            <th scope="row">{nodeName(node.id)}</th>
                            <td>{displayedRole(node, state.leader)}</td>
                            <td>{node.term}</td>
                            <td>{logIndex(node.commit)}</td>
                            <td>{nodeNames(node.misses) || "none"}</td>
                        </tr>
                    ))}
                </tbody>
            </table>
        </div>
    );
}
