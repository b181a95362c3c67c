import { useState } from "react";
import {
    type Action,
    promote,
    remove,
    snapshot as takeSnapshot,
    transferLeader,
} from "../api/actions";
import { ActionDialog } from "../components/ActionDialog";
import { ClusterGraph } from "../components/ClusterGraph";
import { HealthLine } from "../components/HealthLine";
import { RoleMark } from "../components/Icons";
import { Panel } from "../components/Panel";
import { Empty } from "../components/PanelState";
import { SlabPanel } from "../components/SlabPanel";
import { TableScroll } from "../components/TableScroll";
import { ago, bytes, count, duration, logIndex, NO_DATA, nodeName } from "../domain/format";
import { metric } from "../domain/metrics";
import { byZone, type ClusterState, displayedRole, type NodeState } from "../domain/state";
import { useCanModify, useDisplayedTime, useLocation, useView } from "../store/hooks";
import { selectNode } from "../store/location";

export function ClusterScreen() {
    const [action, setAction] = useState<Action | null>(null);
    const canModify = useCanModify();
    return (
        <>
            <div className="title-row">
                <h1>Cluster</h1>
                <HealthLine />
                <div className="end">
                    {canModify ? (
                        <button type="button" onClick={() => setAction(takeSnapshot())}>
                            Take snapshot…
                        </button>
                    ) : null}
                </div>
            </div>
            <Panel title="Nodes and messages" className="graph-large">
                <ClusterGraph />
            </Panel>
            <Panel title="Nodes" note="click a name to select a node">
                <MemberTable onAction={setAction} />
            </Panel>
            <SlabPanel />
            <ActionDialog action={action} onClose={() => setAction(null)} />
        </>
    );
}

const COLUMNS = [
    ["Node", false],
    ["Role", false],
    ["Term", true],
    ["Commit", true],
    ["Applied", true],
    ["Lag", true],
    ["Match", true],
    ["Snapshot", false],
    ["Uptime", true],
    ["Version", false],
] as const;

function MemberTable({ onAction }: { onAction: (action: Action) => void }) {
    const { state } = useView();
    const canModify = useCanModify();
    if (state.nodes.length === 0) {
        return (
            <Empty command="neuroctl status">
                No information about the cluster's nodes has arrived yet.
            </Empty>
        );
    }
    return (
        <TableScroll label="Nodes table">
            <table>
                <thead>
                    <tr>
                        {COLUMNS.map(([name, isNumber]) => (
                            <th key={name} scope="col" className={isNumber ? "number" : ""}>
                                {name}
                            </th>
                        ))}
                        {canModify ? (
                            <th scope="col">
                                <span className="visually-hidden">Actions</span>
                            </th>
                        ) : null}
                    </tr>
                </thead>
                {byZone(state.nodes).map(([zone, nodes], _, zones) => (
                    <tbody key={zone}>
                        {zone !== "" || zones.length > 1 ? (
                            <tr>
                                <th
                                    scope="rowgroup"
                                    className="soft"
                                    colSpan={COLUMNS.length + (canModify ? 1 : 0)}
                                >
                                    Zone {zone || "default"}
                                </th>
                            </tr>
                        ) : null}
                        {nodes.map((node) => (
                            <MemberRow
                                key={node.id}
                                node={node}
                                state={state}
                                onAction={onAction}
                            />
                        ))}
                    </tbody>
                ))}
            </table>
        </TableScroll>
    );
}

interface MemberRowProps {
    node: NodeState;
    state: ClusterState;
    onAction: (action: Action) => void;
}

function MemberRow({ node, state, onAction }: MemberRowProps) {
    const now = useDisplayedTime();
    const canModify = useCanModify();
    const isSelected = useLocation().query.get("node") === nodeName(node.id);
    const role = displayedRole(node, state.leader);
    const uptime = metric(node.metrics, "node.uptime_s");
    const known = node.up !== false && uptime !== null && node.metricsAt !== null;
    return (
        <tr className={isSelected ? "selected" : ""}>
            <th scope="row">
                <button
                    type="button"
                    aria-pressed={isSelected}
                    onClick={() => selectNode(isSelected ? null : node.id)}
                >
                    {nodeName(node.id)}
                </button>
            </th>
            <td>
                <span className="role">
                    <RoleMark role={role} />
                    {role}
                    {node.kind === "leaving" ? " (leaving)" : ""}
                    {node.up === false && node.downSince !== null ? (
                        <span className="soft">for {duration(now - node.downSince)}</span>
                    ) : null}
                </span>
            </td>
            <td className="number">{node.term}</td>
            <td className="number">{logIndex(node.commit)}</td>
            <td className="number">{logIndex(node.applied)}</td>
            <td className="number">{count(lagOf(node, state))}</td>
            <td className="number">{role === "leader" ? NO_DATA : logIndex(node.match)}</td>
            <td>{snapshotOf(node, now)}</td>
            <td className="number">{known ? duration(uptime * 1000) : NO_DATA}</td>
            <td>{node.version || NO_DATA}</td>
            {canModify ? (
                <td className="number">
                    <MemberActions node={node} state={state} onAction={onAction} />
                </td>
            ) : null}
        </tr>
    );
}

function lagOf(node: NodeState, state: ClusterState): number | null {
    const highest = Math.max(...state.nodes.map((each) => each.commit));
    return node.commit === 0 ? null : highest - node.commit;
}

function snapshotOf(node: NodeState, now: number): string {
    if (node.snap === null) return NO_DATA;
    const { phase, t } = node.snap;
    return phase === "begin" ? `receiving ${bytes(node.snap.bytes)}` : `received ${ago(t, now)}`;
}

function MemberActions({ node, state, onAction }: MemberRowProps) {
    const voters = state.nodes.filter((each) => each.kind === "voter").length;
    const isLeader = node.id === state.leader;
    return (
        <span className="chips nowrap">
            {node.kind === "learner" ? (
                <button type="button" onClick={() => onAction(promote(node.id))}>
                    Promote…
                </button>
            ) : null}
            {node.kind === "voter" && !isLeader && node.up !== false ? (
                <button type="button" onClick={() => onAction(transferLeader(node.id))}>
                    Make leader…
                </button>
            ) : null}
            {state.nodes.length > 1 ? (
                <button
                    type="button"
                    onClick={() =>
                        onAction(remove(node.id, node.kind === "voter" ? voters - 1 : voters))
                    }
                >
                    Remove…
                </button>
            ) : null}
        </span>
    );
}
