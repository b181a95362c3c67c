import { useState } from "react";
import type { Change } from "../api/config";
import { bytes } from "../domain/format";
import type { Site } from "../domain/siteTraffic";
import { ChangeDialog } from "./ChangeDialog";
import { FindingActions } from "./Findings";

const PARTS = [
    ["compression", "Compression"],
    ["deltas", "Deltas"],
    ["images", "Images"],
] as const;

/** Shows the bytes that a site's visitors did not have to download, and how to save more. */
export function SavedBytes({ site, period }: { site: Site; period: string }) {
    const [change, setChange] = useState<Change | null>(null);
    const advice = site.image_advice;
    return (
        <div className="saved-bytes" data-testid="saved-bytes">
            <dl>
                <div
                    title={`The bytes that visitors did not have to download in the last ${period}`}
                >
                    <dt>Bytes saved</dt>
                    <dd className="total">{bytes(site.body_savings.total)}</dd>
                </div>
                {PARTS.map(([part, title]) => (
                    <div key={part}>
                        <dt>{title}</dt>
                        <dd>{bytes(site.body_savings[part])}</dd>
                    </div>
                ))}
            </dl>
            {advice ? (
                <div>
                    <strong>{advice.title}</strong>
                    {advice.fixes.map((fix) => (
                        <p key={fix.label} className="soft">
                            {fix.saving} {fix.risk} <code>{fix.command}</code>
                        </p>
                    ))}
                    <div className="buttons">
                        <FindingActions finding={advice} onChosen={setChange} />
                    </div>
                </div>
            ) : null}
            <ChangeDialog change={change} onClose={() => setChange(null)} />
        </div>
    );
}
