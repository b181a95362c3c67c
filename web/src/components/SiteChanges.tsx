import { type FormEvent, type ReactNode, useState } from "react";
import type { Change } from "../api/config";
import { call } from "../api/http";
import { addSite, LIFETIMES, type LifetimeKey, rollBack, setLifetime } from "../domain/changes";
import { useCanModify, useResource } from "../store/hooks";
import { ChangeDialog } from "./ChangeDialog";
import { Modal } from "./Modal";

const HISTORY = "/admin/config/history";
const HISTORY_MS = 5_000;
const ADD = "Add a site";

/**
 * Shows the buttons that edit origins.yaml. The button for changing a lifetime appears only when a
 * site is selected.
 */
export function SiteChanges({ site }: { site: string }) {
    const canModify = useCanModify();
    const [form, setForm] = useState<string | null>(null);
    const [change, setChange] = useState<Change | null>(null);
    const { data } = useResource(canModify ? HISTORY : null, HISTORY_MS);
    const last = lastVersion(data);
    // Fetch the version again, because the polled value may predate a recent change. Falling back
    // to the polled value is safe, since the node refuses to undo any version but the latest.
    const undo = async (polled: number) => {
        const history = await call(HISTORY);
        setChange(rollBack(lastVersion(history.ok ? history.value : null) ?? polled));
    };
    const choose = (event: FormEvent<HTMLFormElement>) => {
        event.preventDefault();
        const data = new FormData(event.currentTarget);
        const value = (name: string) => String(data.get(name)).replace(/\s/g, "");
        setForm(null);
        setChange(
            form === ADD
                ? addSite(value("host"), value("origin"))
                : setLifetime(site, value("path"), value("key") as LifetimeKey, value("time")),
        );
    };
    return (
        <div className="buttons">
            {(site === "" ? [ADD] : ["Change a lifetime", ADD]).map((title) => (
                <button
                    key={title}
                    type="button"
                    disabled={!canModify}
                    onClick={() => setForm(title)}
                >
                    {title}
                </button>
            ))}
            {last === undefined ? null : (
                <button type="button" disabled={!canModify} onClick={() => void undo(last)}>
                    Undo the last change
                </button>
            )}
            <Modal isOpen={form !== null} title={form ?? ""} onClose={() => setForm(null)}>
                <form className="stack" onSubmit={choose}>
                    {form === ADD ? SITE : LIFETIME}
                    <div className="dialog-end">
                        <button type="button" onClick={() => setForm(null)}>
                            Cancel
                        </button>
                        <button type="submit" className="primary">
                            Show the change
                        </button>
                    </div>
                </form>
            </Modal>
            <ChangeDialog change={change} onClose={() => setChange(null)} />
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

const SITE = (
    <>
        {field("host", "Host name", "shop.example")}
        {field("origin", "Origin server", "http://10.0.0.5:3000")}
    </>
);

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
