import { describePast } from "../domain/describePast";
import { ago, clock, clockOn, count, duration, exactTime, nodeName } from "../domain/format";
import { useDashboard, useTick, useView } from "../store/hooks";
import type { View } from "../store/view";
import { StatusSign } from "./StatusSign";

/**
 * Shows notices at the top of the page when the view is paused, the connection is lost, events are
 * missing or the node has been upgraded.
 */
export function Banners() {
    const view = useView();
    return (
        <section aria-label="Notices">
            <PastBanner view={view} />
            <ConnectionBanner view={view} />
            <MissingBanner view={view} />
            {view.problem === null ? null : (
                <div className="banner bad" role="alert">
                    <strong>Cannot open the recording.</strong> {view.problem}
                </div>
            )}
            {view.skew === null ? null : (
                <div className="banner warn" role="status">
                    <strong>The node was upgraded. Reload the page.</strong> This page is from
                    version {view.skew.from}, but the node is now running {view.skew.to}.
                    <div className="end">
                        <button type="button" onClick={() => window.location.reload()}>
                            Reload
                        </button>
                    </div>
                </div>
            )}
        </section>
    );
}

function PastBanner({ view }: { view: View }) {
    const now = useTick();
    const { source, state, newCount, past, pendingTime } = view;
    const present = now + view.clockOffset;
    if (pendingTime !== null) {
        return (
            <div className="banner" role="status" aria-busy="true">
                Loading the data from {clockOn(pendingTime, present)}…
            </div>
        );
    }
    if (!view.isLoaded || view.isLive) return null;
    const word = view.isPlaying ? "Replaying" : "Paused at";
    return (
        <div className="banner" data-testid="past">
            {source.kind === "recording" ? (
                <span>
                    {view.isPlaying ? "Replaying" : "Paused:"} {source.name}, recorded{" "}
                    {exactTime(state.t)}.
                </span>
            ) : (
                <span>
                    {word} {clockOn(state.t, present)}, {ago(state.t, present)}.{" "}
                    {past === null
                        ? "Pages that can be rewound show that time."
                        : describePast(past, state.t)}
                </span>
            )}
            {source.kind === "recording" ? (
                <Malformed count={source.malformed} />
            ) : newCount > 0 ? (
                <span className="soft">{count(newCount)} new events</span>
            ) : null}
        </div>
    );
}

function Malformed({ count: malformed }: { count: number }) {
    if (malformed === 0) return null;
    return <span>{count(malformed)} malformed lines were skipped.</span>;
}

function ConnectionBanner({ view }: { view: View }) {
    const dashboard = useDashboard();
    const now = useTick(500);
    const { connection, state } = view;
    if (view.source.kind === "recording") return null;
    if (connection.phase === "unauthorized") {
        return (
            <div className="banner bad" role="alert">
                <strong>Not signed in.</strong> The dashboard requires a token. Click{" "}
                <em>Sign in</em> above.
            </div>
        );
    }
    if (connection.phase !== "reconnecting" && connection.phase !== "offline") return null;
    const name = state.self === 0 ? "The node" : nodeName(state.self);
    return (
        <div className="banner" role="status" data-testid="lost">
            <StatusSign tone="warn" />
            <span>
                {name} is not responding.{" "}
                {view.isLoaded ? `Showing data from ${clock(state.t)}. ` : ""}
                Trying again in {duration(connection.retryAt - now)}.
            </span>
            <div className="end">
                <OtherNode view={view} />
                <button type="button" onClick={() => dashboard.reconnect()}>
                    Retry now
                </button>
            </div>
        </div>
    );
}

/** Links to the dashboard of another node. */
function OtherNode({ view }: { view: View }) {
    const { nodes, self } = view.state;
    const other = nodes.find((node) => node.id !== self && node.edge !== "" && node.up !== false);
    if (other === undefined) return null;
    return (
        <a className="button" href={`${window.location.protocol}//${other.edge}/ui/`}>
            Use {nodeName(other.id)} instead
        </a>
    );
}

function MissingBanner({ view }: { view: View }) {
    const dashboard = useDashboard();
    if (view.dropped === 0 && view.notice === null) return null;
    return (
        <div className="banner warn" role="status" data-testid="gap">
            {view.dropped > 0 ? (
                <span>
                    <strong>{count(view.dropped)} events were dropped</strong> because the dashboard
                    could not keep up. The state is up to date, but the event list has a gap.
                </span>
            ) : null}
            {view.notice === null ? null : <span>{view.notice}</span>}
            <div className="end">
                <button type="button" onClick={() => dashboard.dismissNotices()}>
                    Dismiss
                </button>
            </div>
        </div>
    );
}
