import { type FormEvent, useState } from "react";
import { type Action, type PurgeScope, purge, purgeOnSite, purgeSite } from "../api/actions";
import { isSiteTraffic, type Site, siteInWords } from "../domain/siteTraffic";
import { useResource } from "../store/hooks";
import { Modal } from "./Modal";

const WHOLE_SITE = "whole site";
type Scope = PurgeScope | typeof WHOLE_SITE;

const SCOPES: readonly Scope[] = ["key", "tag", "prefix"];

const LABELS = { key: "URL or key", tag: "Tag", prefix: "URL or key prefix" };
const LABELS_ON_SITE = { key: "Path or URL", tag: "Tag", prefix: "Path or URL prefix" };

interface PurgeDialogProps {
    isOpen: boolean;
    /** The site within which every purge stays, if any. */
    site?: Site;
    onClose: () => void;
    onChosen: (action: Action) => void;
}

/**
 * Lets the user choose what to purge. The caller then asks for confirmation in a separate dialog.
 */
export function PurgeDialog({ isOpen, site, onClose, onChosen }: PurgeDialogProps) {
    const title = site?.hosts.length
        ? `Purge from ${siteInWords(site.site)}`
        : "Purge cached objects";
    return (
        <Modal isOpen={isOpen} title={title} onClose={onClose}>
            <Choice site={site} onClose={onClose} onChosen={onChosen} />
        </Modal>
    );
}

const TRAFFIC_MS = 60_000;

/**
 * Returns the scheme and host to put in front of a path, or an empty string if the node does that
 * itself. A wildcard site has many hosts, so this uses the host of its most requested URL.
 */
function useOriginOfPaths(site: Site | undefined): string {
    const wildcard = site?.hosts.find(({ host }) => host.startsWith("*"));
    const query = new URLSearchParams({ site: site?.site ?? "", limit: "1" });
    const { data } = useResource(wildcard ? `/admin/traffic?${query}` : null, TRAFFIC_MS);
    const top = isSiteTraffic(data) ? data.paths[0]?.name : undefined;
    return /^https?:\/\/[^/]+/.exec(top ?? wildcard?.url ?? "")?.[0] ?? "";
}

function Choice({ site, onClose, onChosen }: Omit<PurgeDialogProps, "isOpen">) {
    const hosts = site?.hosts.map(({ host }) => host) ?? [];
    // Routes that belong to no site have a card too, but a purge cannot be limited to them.
    const isOnSite = hosts.length > 0;
    const [scope, setScope] = useState<Scope>(isOnSite ? WHOLE_SITE : "key");
    const [typed, setTyped] = useState("");
    const origin = useOriginOfPaths(site);
    const scopes: readonly Scope[] = isOnSite ? [WHOLE_SITE, ...SCOPES] : SCOPES;
    const name = typed.trim();
    const isComplete = scope === WHOLE_SITE || name !== "";
    const choose = (event: FormEvent) => {
        event.preventDefault();
        if (!isComplete) return;
        onClose();
        if (scope === WHOLE_SITE) onChosen(purgeSite(hosts));
        else onChosen(isOnSite ? purgeOnSite(hosts, scope, name, origin) : purge(scope, name));
    };
    return (
        <form className="stack" onSubmit={choose}>
            <fieldset className="plain chips">
                <legend className="visually-hidden">Purge by</legend>
                {scopes.map((each) => (
                    <button
                        key={each}
                        type="button"
                        aria-pressed={each === scope}
                        onClick={() => setScope(each)}
                    >
                        {each === "key" && isOnSite ? "URL" : each}
                    </button>
                ))}
            </fieldset>
            {scope === WHOLE_SITE ? (
                <p>
                    All of the site’s pages and files will be removed from the cache on every node.
                </p>
            ) : (
                <div className="field">
                    <label>
                        {(isOnSite ? LABELS_ON_SITE : LABELS)[scope]}
                        <input
                            type="text"
                            data-autofocus=""
                            value={typed}
                            onChange={(event) => setTyped(event.target.value)}
                            autoComplete="off"
                            autoCapitalize="off"
                            spellCheck={false}
                        />
                    </label>
                    {origin === "" || scope === "tag" ? null : (
                        <small className="soft">
                            A path refers to {origin}. For another host, enter the full URL.
                        </small>
                    )}
                </div>
            )}
            <div className="dialog-end">
                <button type="button" onClick={onClose}>
                    Cancel
                </button>
                <button type="submit" className="primary" disabled={!isComplete}>
                    Continue
                </button>
            </div>
        </form>
    );
}
