import { useState } from "react";
import type { Change } from "../api/config";
import { type Site, shareCounts, shareOf, sharePercent } from "../domain/siteTraffic";
import { ChangeDialog } from "./ChangeDialog";
import { FindingActions } from "./Findings";

/** Shows how many of a site's page views did not wait, with the largest obstacle and its fix. */
export function CachedPages({ site, period }: { site: Site; period: string }) {
    const [change, setChange] = useState<Change | null>(null);
    const { obstacle } = site.pages;
    const share = shareOf([site]);
    return (
        <div className="cached-pages" data-testid="pages">
            <p>
                <small>Did not wait for the origin</small>
                <b>{sharePercent(share)}</b>
                <small>
                    {shareCounts(share)} in the last {period}
                </small>
            </p>
            {obstacle ? (
                <div>
                    <small>Largest obstacle</small>
                    <strong>{obstacle.title}</strong>
                    <p className="soft">{obstacle.text}</p>
                    <div className="buttons">
                        <FindingActions finding={obstacle} onChosen={setChange} />
                    </div>
                </div>
            ) : null}
            <ChangeDialog change={change} onClose={() => setChange(null)} />
        </div>
    );
}
