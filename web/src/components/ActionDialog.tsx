import { type FormEvent, useEffect, useState } from "react";
import type { Action } from "../api/actions";
import { call } from "../api/http";
import { isObject } from "../api/wire";
import { describePending, describeRemoval } from "../domain/objects";
import { useResource } from "../store/hooks";
import { loadScope } from "../store/session";
import { Command } from "./CopyButton";
import { Modal } from "./Modal";

/** Asks the user to confirm an action, showing its effect and the equivalent neuroctl command. */
export function ActionDialog({ action, onClose }: { action: Action | null; onClose: () => void }) {
    return (
        <Modal isOpen={action !== null} title={action?.title ?? ""} onClose={onClose}>
            {action === null ? null : <Confirmation action={action} onClose={onClose} />}
        </Modal>
    );
}

type Progress =
    | { kind: "confirming" }
    | { kind: "running" }
    | { kind: "done"; response: unknown }
    | { kind: "failed"; error: string };

function Confirmation({ action, onClose }: { action: Action; onClose: () => void }) {
    const [typed, setTyped] = useState("");
    const [progress, setProgress] = useState<Progress>({ kind: "confirming" });
    const isConfirmed = action.confirm === null || typed === action.confirm;
    const run = async (event: FormEvent) => {
        event.preventDefault();
        if (!isConfirmed || progress.kind === "running") return;
        setProgress({ kind: "running" });
        const outcome = await action.run();
        if (outcome.ok) {
            setProgress({ kind: "done", response: outcome.value });
            return;
        }
        const isForbidden = outcome.status === 401 || outcome.status === 403;
        if (isForbidden) void loadScope();
        const error = isForbidden ? `Forbidden: ${outcome.message}` : outcome.message;
        setProgress({ kind: "failed", error });
    };
    return (
        <form className="stack" onSubmit={(event) => void run(event)}>
            {action.countPath === undefined ? null : <PurgeEstimate path={action.countPath} />}
            <p>{action.effect}</p>
            <div>
                <p className="soft">Equivalent command:</p>
                {[action.command, ...(action.moreCommands ?? [])].map((line) => (
                    <Command key={line} line={line} />
                ))}
            </div>
            {action.confirm === null || progress.kind === "done" ? null : (
                <label>
                    <span>
                        Type <code>{action.confirm}</code> to confirm
                    </span>
                    <input
                        type="text"
                        data-autofocus=""
                        value={typed}
                        onChange={(event) => setTyped(event.target.value)}
                        autoComplete="off"
                    />
                </label>
            )}
            <div role="status">
                {progress.kind === "failed" ? <p className="message">{progress.error}</p> : null}
                {progress.kind === "done" ? (
                    <Result action={action} response={progress.response} />
                ) : null}
            </div>
            <div className="dialog-end">
                <button type="button" onClick={onClose}>
                    {progress.kind === "done" ? "Close" : "Cancel"}
                </button>
                {progress.kind === "done" ? null : (
                    <button
                        type="submit"
                        data-autofocus={action.confirm === null ? "" : undefined}
                        className={action.confirm === null ? "primary" : "danger"}
                        disabled={!isConfirmed || progress.kind === "running"}
                    >
                        {progress.kind === "running" ? "Running…" : action.button}
                    </button>
                )}
            </div>
        </form>
    );
}

const PENDING_POLL_MS = 1_000;

/** Reports the result of an action. A pending purge is polled until it is confirmed. */
function Result({ action, response }: { action: Action; response: unknown }) {
    const [pending, setPending] = useState(describePending(response));
    const { index, found } = isObject(response) ? response : {};
    const { data } = useResource(pending === null ? null : `/purge/${index}`, PENDING_POLL_MS);
    useEffect(() => {
        if (data !== null) setPending(describePending(data));
    }, [data]);
    if (pending !== null) return <p className="message">{pending}</p>;
    return (
        <p className="message good">
            {found === false
                ? "The object was not cached on any node under this exact name."
                : (action.done ?? "Done. See the Events page for details.")}
        </p>
    );
}

/**
 * How long to wait for the estimate of affected objects. The user can confirm the purge without an
 * estimate.
 */
const ESTIMATE_MS = 3_000;

function PurgeEstimate({ path }: { path: string }) {
    const [text, setText] = useState("Counting the affected objects…");
    useEffect(() => {
        const abort = new AbortController();
        const timer = setTimeout(() => abort.abort(), ESTIMATE_MS);
        let isMounted = true;
        void call(path, { signal: abort.signal }).then((outcome) => {
            clearTimeout(timer);
            if (isMounted) setText(describeRemoval(outcome.ok ? outcome.value : null));
        });
        return () => {
            isMounted = false;
            abort.abort();
        };
    }, [path]);
    return <p role="status">{text}</p>;
}
