import { useEffect, useState } from "react";
import { type Applied, apply, type Change, type Preview, preview } from "../api/config";
import type { Outcome } from "../api/http";
import { shellQuote } from "../domain/shellQuote";
import { Command, CopyButton } from "./CopyButton";
import { useFocusAfter } from "./focus";
import { Modal } from "./Modal";

/**
 * Shows a change to origins.yaml, applies it on all nodes, and offers to undo it. If the node reads
 * its configuration from a local file, the dialog offers a patch for that file instead.
 */
export function ChangeDialog({ change, onClose }: { change: Change | null; onClose: () => void }) {
    return (
        <Modal isOpen={change !== null} title={change?.title ?? ""} onClose={onClose}>
            {change === null ? null : <Review change={change} onClose={onClose} />}
        </Modal>
    );
}

interface ReviewProps {
    change: Change;
    onClose: () => void;
    /** Returns to the form that the change came from, if there is one. */
    onBack?: () => void;
}

/** The contents of a {@link ChangeDialog}, for a dialog that shows a form first. */
export function Review({ change, onClose, onBack }: ReviewProps) {
    const [shown, setShown] = useState<Preview | null>(null);
    const [applied, setApplied] = useState<Applied | null>(null);
    const [undone, setUndone] = useState<Applied | null>(null);
    const [error, setError] = useState("");
    const [isBusy, setBusy] = useState(false);
    async function run<T>(step: Promise<Outcome<T>>, done: (value: T) => void) {
        setBusy(true);
        const outcome = await step;
        setBusy(false);
        setError(outcome.ok ? "" : outcome.message);
        if (outcome.ok) done(outcome.value);
    }
    // biome-ignore lint/correctness/useExhaustiveDependencies: load the preview once per change.
    useEffect(() => void run(preview(change), setShown), [change]);
    const isSame = shown?.changes.length === 0;
    const result = undone ?? applied;
    const isRefused = shown !== null && shown.refusal !== "";
    const hasMoved = applied !== null && shown?.lost_host !== "";
    const closeButton = useFocusAfter(shown === null || isBusy ? null : result || error || null);
    return (
        <div className="stack">
            <p>{change.effect}</p>
            {shown === null || isSame ? null : <Diff lines={shown.changes} />}
            {shown === null || result !== null ? null : <Warnings shown={shown} />}
            {isRefused ? <FileChange shown={shown} /> : <Commands lines={change.command} />}
            <div role="status">
                {isSame ? (
                    <p className="message good">origins.yaml already contains this change.</p>
                ) : null}
                {error !== "" ? <p className="message report">{error}</p> : null}
                {error === "" && result !== null ? (
                    <Result done={undone === null ? "Applied" : "Undone"} applied={result} />
                ) : null}
            </div>
            {hasMoved ? <Moved version={applied.version} /> : null}
            {undone === null ? null : (
                <p className="soft">
                    Pages that are already cached remain in the cache until they expire or you purge
                    them.
                </p>
            )}
            <div className="dialog-end">
                {onBack === undefined || applied !== null ? null : (
                    // biome-ignore lint/a11y/noAutofocus: the form that had the focus is gone.
                    <button type="button" autoFocus onClick={onBack}>
                        Back
                    </button>
                )}
                {shown === null || applied === null || undone !== null || hasMoved ? null : (
                    <button
                        type="button"
                        disabled={isBusy}
                        onClick={() => void run(apply(shown.replaced, applied.version), setUndone)}
                    >
                        Undo
                    </button>
                )}
                <button type="button" ref={closeButton} data-autofocus="" onClick={onClose}>
                    {applied === null && !isRefused ? "Cancel" : "Close"}
                </button>
                {applied !== null || isRefused ? null : (
                    <button
                        type="button"
                        className="primary"
                        disabled={shown === null || isSame || isBusy}
                        onClick={() =>
                            shown !== null && void run(apply(shown.text, shown.base), setApplied)
                        }
                    >
                        Apply
                    </button>
                )}
            </div>
        </div>
    );
}

function Warnings({ shown: { warnings, dropped_access, lost_host } }: { shown: Preview }) {
    const all = [
        ...warnings,
        ...dropped_access.map((rule) => `this drops the access rule ${rule}`),
    ];
    if (lost_host !== "") {
        all.unshift(
            `a site would take over ${lost_host}, and the dashboard cannot share a host name with a site; you would have to sign in again under another name, and could not undo the change here`,
        );
    }
    return all.map((warning) => (
        <p key={warning} className="notice">
            Warning: {warning}.
        </p>
    ));
}

/** Says how to go on once a site has taken over the dashboard's host name. */
function Moved({ version }: { version: number }) {
    return (
        <>
            <p>
                The dashboard has moved to another host name. Run this command to get a sign-in
                link:
            </p>
            <Command line="neuroctl ui" />
            <p>To undo the change, {version > 1 ? "run:" : "sign in again and remove the site."}</p>
            {version > 1 ? <Command line={`neuroctl config rollback ${version - 1}`} /> : null}
        </>
    );
}

function Commands({ lines }: { lines: string }) {
    return lines
        .split("\n")
        .map((line) => (line === "" ? null : <Command key={line} line={line} />));
}

const PATCH_NAME = "origins.patch";

/** Explains how to make a change in a node's local origins.yaml. */
function FileChange({ shown: { refusal, file, patch } }: { shown: Preview }) {
    if (patch === "") return <p>{refusal} Open the dashboard of that node to get a patch.</p>;
    return (
        <>
            <p>
                This node reads its configuration from a file, so the change must be made there.
                Apply the patch on every node, or wherever you maintain the file. The node reloads
                it within seconds.
            </p>
            <div className="buttons">
                <button type="button" className="primary" onClick={() => download(patch)}>
                    Download the patch
                </button>
                <CopyButton text={patch} label="Copy the patch" />
            </div>
            <Command line={`patch ${shellQuote(file)} ${PATCH_NAME}`} />
        </>
    );
}

function download(patch: string) {
    const link = document.createElement("a");
    link.href = `data:text/x-diff;charset=utf-8,${encodeURIComponent(patch)}`;
    link.download = PATCH_NAME;
    link.click();
}

const TAGS = { "+": "ins", "-": "del" } as const;

function Diff({ lines }: { lines: readonly string[] }) {
    return (
        <figure className="diff">
            <figcaption>origins.yaml</figcaption>
            {lines.map((line, i) => {
                const Tag = TAGS[line[0] as keyof typeof TAGS] ?? "span";
                // biome-ignore lint/suspicious/noArrayIndexKey: lines are not unique and are never reordered.
                return <Tag key={i}>{line}</Tag>;
            })}
        </figure>
    );
}

function Result({ done, applied }: { done: string; applied: Applied }) {
    const failed = applied.nodes.filter(({ problem }) => problem !== "");
    if (failed.length === 0) {
        return (
            <p className="message good">{`${done}. All nodes use version ${applied.version}.`}</p>
        );
    }
    return (
        <p className="message report">
            {`${done} as version ${applied.version}, but it is not fully in effect:`}
            {failed.map(({ node, problem }) => `\nn${node}: ${problem}`)}
        </p>
    );
}
