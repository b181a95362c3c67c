import type { FormEvent } from "react";
import type { Change } from "../api/config";
import { restore } from "../domain/changes";
import { useVersions, type Version } from "../store/versions";
import { Modal } from "./Modal";
import { Failed, Loading } from "./PanelState";

interface RestoreDialogProps {
    isOpen: boolean;
    onClose: () => void;
    onChosen: (change: Change) => void;
}

/** Lets the user choose an earlier version of origins.yaml. The caller then shows the change. */
export function RestoreDialog({ isOpen, ...props }: RestoreDialogProps) {
    return (
        <Modal isOpen={isOpen} title="Restore a version" onClose={props.onClose}>
            <Choice {...props} />
        </Modal>
    );
}

function Choice({ onClose, onChosen }: Omit<RestoreDialogProps, "isOpen">) {
    const { versions, hasStartup, failure } = useVersions();
    const [current, ...earlier] = versions;
    if (failure !== null) return <Failed what="the versions" failure={failure} />;
    if (current === undefined) return <Loading what="Loading the versions" />;
    const choose = (event: FormEvent<HTMLFormElement>) => {
        event.preventDefault();
        onClose();
        onChosen(restore(Number(new FormData(event.currentTarget).get("version"))));
    };
    return (
        <form className="stack" onSubmit={choose}>
            <p>
                The nodes use version {current.version} of origins.yaml, from {timeOf(current)}.
            </p>
            <label>
                Version to restore
                {/* biome-ignore lint/a11y/noAutofocus: the form appears after its dialog has opened. */}
                <select name="version" autoFocus>
                    {earlier.map((each) => (
                        <option key={each.version} value={each.version}>
                            Version {each.version}, from {timeOf(each)}
                        </option>
                    ))}
                    {hasStartup ? (
                        <option value={0}>The startup configuration of this node</option>
                    ) : null}
                </select>
            </label>
            <div className="dialog-end">
                <button type="button" onClick={onClose}>
                    Cancel
                </button>
                <button type="submit" className="primary">
                    Show the change
                </button>
            </div>
        </form>
    );
}

function timeOf({ applied }: Version): string {
    return new Date(applied).toLocaleString("en-GB", { dateStyle: "medium", timeStyle: "medium" });
}
