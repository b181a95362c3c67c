import { type FormEvent, useEffect, useState } from "react";
import { type Action, asDeletion } from "../api/actions";
import { lostReply, NO_RESPONSE } from "../api/http";
import { isObject } from "../api/wire";
import { describePending } from "../domain/objects";
import { type Estimate, useEstimate } from "../store/estimate";
import { useResource } from "../store/hooks";
import { loadScope } from "../store/session";
import { Command } from "./CopyButton";
import { useFocusAfter } from "./focus";
import { Modal } from "./Modal";

/** Asks the user to confirm an action, showing its effect and the equivalent neuroctl command. */
export function ActionDialog({ action, onClose }: { action: Action | null; onClose: () => void }) {
    return (
        <Modal isOpen={action !== null} title={action?.title ?? ""} onClose={onClose}>
            {action === null ? null : <Confirmation chosen={action} onClose={onClose} />}
        </Modal>
    );
}

type Progress =
    | { kind: "confirming" }
    | { kind: "running" }
    | { kind: "done"; response: unknown }
    | { kind: "failed"; error: string };

function Confirmation({ chosen, onClose }: { chosen: Action; onClose: () => void }) {
    const [typed, setTyped] = useState("");
    const [progress, setProgress] = useState<Progress>({ kind: "confirming" });
    const estimate = useEstimate(chosen.countPath);
    const action = estimate?.hasUploads ? asDeletion(chosen) : chosen;
    const isConfirmed =
        !estimate?.isInvalid && (action.confirm === null || typed === action.confirm);
    const isOver = progress.kind === "done" || progress.kind === "failed";
    const closeButton = useFocusAfter(isOver ? progress : null);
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
        const error =
            outcome.status === NO_RESPONSE
                ? lostReply("This may or may not have been done")
                : outcome.message;
        setProgress({ kind: "failed", error });
    };
    return (
        <form className="stack" onSubmit={(event) => void run(event)}>
            {estimate === null || progress.kind === "done" ? null : (
                <p role="status" className={estimate.isInvalid ? "message" : undefined}>
                    {estimate.text}
                </p>
            )}
            <p>{action.effect}</p>
            <div>
                <p className="soft">Equivalent command:</p>
                <Command line={action.command} />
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
                    <Result action={action} response={progress.response} estimate={estimate} />
                ) : null}
            </div>
            <div className="dialog-end">
                <button type="button" ref={closeButton} onClick={onClose}>
                    {isOver ? "Close" : "Cancel"}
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

const CHECK_NAME = "Check the spelling, including the host and the port.";

const PENDING_POLL_MS = 1_000;

interface ResultProps {
    action: Action;
    response: unknown;
    estimate: Estimate | null;
}

/** Reports the result of an action. A pending purge is polled until it is confirmed. */
function Result({ action, response, estimate }: ResultProps) {
    const [pending, setPending] = useState(describePending(response));
    const { index, found } = isObject(response) ? response : {};
    const { data } = useResource(pending === null ? null : `/purge/${index}`, PENDING_POLL_MS);
    useEffect(() => {
        if (data !== null) setPending(describePending(data));
    }, [data]);
    if (pending !== null) return <p className="message">{pending}</p>;
    if (found === false) {
        return (
            <p className="notice">
                Nothing was removed, because no cached object matches. {CHECK_NAME}
            </p>
        );
    }
    if (found === undefined && estimate?.isEmpty) {
        return (
            <p className="notice">
                The purge is confirmed, but no cached object matched when this dialog opened.{" "}
                {CHECK_NAME}
            </p>
        );
    }
    return (
        <p className="message good">{action.done ?? "Done. See the Events page for details."}</p>
    );
}
