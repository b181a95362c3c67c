import { useState } from "react";
import type { Change } from "../api/config";
import { percent } from "../domain/format";
import { describeViews, type Pages, pageShare } from "../domain/siteTraffic";
import { ChangeDialog } from "./ChangeDialog";
import { FindingActions } from "./Findings";

/** Shows how many of a site's pages came from the cache, with the largest obstacle and its fix. */
export function CachedPages({ pages, seconds }: { pages: Pages; seconds: number }) {
    const [change, setChange] = useState<Change | null>(null);
    const { obstacle } = pages;
    return (
        <div className="cached-pages" data-testid="pages">
            <p>
                <small>Pages served from the cache</small>
                <b>{percent(pageShare(pages), 0)}</b>
                <small>{describeViews(pages, seconds)}</small>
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
