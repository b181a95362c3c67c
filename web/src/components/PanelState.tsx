import type { ReactNode } from "react";
import type { Outcome } from "../api/http";
import { ago } from "../domain/format";
import { STALE_MS, useDelay } from "../store/hooks";
import type { View } from "../store/view";
import { Command, CopyButton } from "./CopyButton";

const SKELETON_MS = 300;

/** Returns a label for outdated data; null if it is current. */
export function staleness(view: View, displayedTime: number): string | null {
    if (view.source.kind === "recording" || !view.isLoaded) return null;
    const { phase } = view.connection;
    if (phase === "reconnecting" || phase === "offline" || phase === "unauthorized") {
        return `as of ${ago(view.state.t, displayedTime)}`;
    }
    if (view.isLive && displayedTime - view.state.t > STALE_MS) {
        return `outdated: last data ${ago(view.state.t, displayedTime)}`;
    }
    return null;
}

/** Shows a skeleton at first, and a text if loading takes longer. */
export function Loading({ what = "Connecting to the node" }: { what?: string }) {
    const isLong = useDelay(SKELETON_MS);
    return (
        <div className="state" aria-busy="true">
            {isLong ? (
                <span>{what}…</span>
            ) : (
                <>
                    <span className="skeleton" />
                    <span className="skeleton" />
                </>
            )}
        </div>
    );
}

/** Shown instead of missing data, with an optional command that creates some. */
export function Empty({ children, command }: { children: ReactNode; command?: string }) {
    return (
        <div className="state">
            <span>{children}</span>
            {command === undefined ? null : <Command line={command} />}
        </div>
    );
}

/** Shown in the past instead of what nodes know only for the present. */
export function OnlyLive() {
    return <p className="calm">Known only for the present. Press L to go back to live.</p>;
}

type Failure = Exclude<Outcome<unknown>, { ok: true }>;

export function Failed({ what, failure }: { what: string; failure: Failure }) {
    const next = nextStep(failure.status);
    const detail = `${what}: ${failure.status} ${failure.code}: ${failure.message}`;
    return (
        <div className="state" role="alert">
            <strong>Cannot load {what}.</strong>
            <span>
                {failure.message} {next}
            </span>
            <CopyButton text={detail} label="Copy details" />
        </div>
    );
}

function nextStep(status: number): string {
    if (status === 0) return "Check that the node is running. The page retries automatically.";
    if (status === 401) return "Sign in at the top of the page.";
    if (status === 404) return "The node may be too old for this feature.";
    return "The page retries automatically.";
}
