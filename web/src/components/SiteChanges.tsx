import { type FormEvent, type ReactNode, useState } from "react";
import type { Change } from "../api/config";
import { LIFETIMES, type LifetimeKey, setLifetime } from "../domain/changes";
import { useCanModify } from "../store/hooks";
import { useVersions } from "../store/versions";
import { Modal } from "./Modal";
import { RestoreDialog } from "./RestoreDialog";

const TITLE = "Change a lifetime";

interface SiteChangesProps {
    site: string;
    onAdd: () => void;
    onChosen: (change: Change) => void;
}

/**
 * Shows the buttons that edit origins.yaml. The button for changing a lifetime appears only when a
 * site is selected.
 */
export function SiteChanges({ site, onAdd, onChosen }: SiteChangesProps) {
    const canModify = useCanModify();
    const [isFormOpen, setFormOpen] = useState(false);
    const [isRestoring, setRestoring] = useState(false);
    const { versions, hasStartup } = useVersions(canModify);
    const choose = (event: FormEvent<HTMLFormElement>) => {
        event.preventDefault();
        const data = new FormData(event.currentTarget);
        const value = (name: string) => String(data.get(name)).replace(/\s/g, "");
        setFormOpen(false);
        onChosen(setLifetime(site, value("path"), value("key") as LifetimeKey, value("time")));
    };
    return (
        <div className="buttons">
            {canModify && site !== "" ? (
                <button type="button" onClick={() => setFormOpen(true)}>
                    {TITLE}
                </button>
            ) : null}
            {canModify ? (
                <button type="button" onClick={onAdd}>
                    Add a site
                </button>
            ) : null}
            {canModify && (hasStartup || versions.length > 1) ? (
                <button type="button" onClick={() => setRestoring(true)}>
                    Restore a version
                </button>
            ) : null}
            <RestoreDialog
                isOpen={isRestoring}
                onClose={() => setRestoring(false)}
                onChosen={onChosen}
            />
            <Modal isOpen={isFormOpen} title={TITLE} onClose={() => setFormOpen(false)}>
                <form className="stack" onSubmit={choose}>
                    {LIFETIME}
                    <div className="dialog-end">
                        <button type="button" onClick={() => setFormOpen(false)}>
                            Cancel
                        </button>
                        <button type="submit" className="primary">
                            Show the change
                        </button>
                    </div>
                </form>
            </Modal>
        </div>
    );
}

function field(name: string, label: string, example: string, required = true): ReactNode {
    return (
        <label>
            {label}
            <input
                type="text"
                name={name}
                placeholder={example}
                required={required}
                autoComplete="off"
                autoCapitalize="off"
                spellCheck={false}
            />
        </label>
    );
}

const LIFETIME = (
    <>
        {field("path", "Paths (leave empty for the whole site)", "/img/**", false)}
        {field("time", "Lifetime", "30s, 10m, 1h or 7d")}
        <label>
            How to apply it
            <select name="key">
                {Object.entries(LIFETIMES).map(([key, { label }]) => (
                    <option key={key} value={key}>
                        {label}
                    </option>
                ))}
            </select>
        </label>
    </>
);
