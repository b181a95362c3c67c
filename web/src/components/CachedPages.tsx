import { useState } from "react";
import type { Change } from "../api/config";
import { type Finding, type Site, shareCounts, sharePercent } from "../domain/siteTraffic";
import { ChangeDialog } from "./ChangeDialog";
import { FindingActions } from "./Findings";

/** Shows a site's share of page views from the cache, with the largest obstacle and its fix. */
export function CachedPages({ site, period }: { site: Site; period: string }) {
    const [change, setChange] = useState<Change | null>(null);
    const { obstacle } = site.pages;
    const { share } = site;
    return (
        <div className="cached-pages" data-testid="pages">
            <p>
                <small>Came from the cache</small>
                <b>{sharePercent(share)}</b>
                <small>
                    {shareCounts(share)} in the last {period}
                </small>
            </p>
            {obstacle ? (
                <div>
                    <small>Largest obstacle</small>
                    <strong>{obstacle.title}</strong>
                    <Remedy obstacle={obstacle} onChosen={setChange} />
                </div>
            ) : null}
            <ChangeDialog change={change} onClose={() => setChange(null)} />
        </div>
    );
}

interface RemedyProps {
    obstacle: Finding;
    onChosen: (change: Change) => void;
}

/** Shows the button that removes an obstacle. If there is none, the advice can be unfolded. */
export function Remedy({ obstacle, onChosen }: RemedyProps) {
    return (
        <>
            {obstacle.fixes.length > 0 ? null : (
                <details>
                    <summary>What to do</summary>
                    <p className="soft">{obstacle.text}</p>
                </details>
            )}
            <div className="buttons">
                <FindingActions finding={obstacle} onChosen={onChosen} />
            </div>
        </>
    );
}
