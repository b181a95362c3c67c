import { type FormEvent, type ReactNode, useState } from "react";
import type { Change } from "../api/config";
import { call } from "../api/http";
import { LIFETIMES, type LifetimeKey, rollBack, setLifetime } from "../domain/changes";
import { useCanModify, useResource } from "../store/hooks";
import { Modal } from "./Modal";

const HISTORY = "/admin/config/history";
const HISTORY_MS = 5_000;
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
    const { data } = useResource(canModify ? HISTORY : null, HISTORY_MS);
    const last = lastVersion(data);
    // Fetch the version again, because the polled value may predate a recent change. Falling back
    // to the polled value is safe, since the node refuses to undo any version but the latest.
    const undo = async (polled: number) => {
        const history = await call(HISTORY);
        onChosen(rollBack(lastVersion(history.ok ? history.value : null) ?? polled));
    };
    const choose = (event: FormEvent<HTMLFormElement>) => {
        event.preventDefault();
        const data = new FormData(event.currentTarget);
        const value = (name: string) => String(data.get(name)).replace(/\s/g, "");
        setFormOpen(false);
        onChosen(setLifetime(site, value("path"), value("key") as LifetimeKey, value("time")));
    };
    return (
        <div className="buttons">
            {site === "" ? null : (
                <button type="button" disabled={!canModify} onClick={() => setFormOpen(true)}>
                    {TITLE}
                </button>
            )}
            <button type="button" disabled={!canModify} onClick={onAdd}>
                Add a site
            </button>
            {last === undefined ? null : (
                <button type="button" disabled={!canModify} onClick={() => void undo(last)}>
                    Undo the last change
                </button>
            )}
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

function lastVersion(history: unknown): number | undefined {
    return (history as { versions: { version: number }[] } | null)?.versions[0]?.version;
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
