import { useState } from "react";
import type { Change } from "../api/config";
import { counted } from "../domain/format";
import type { Finding, Fix } from "../domain/siteTraffic";
import { siteName } from "../domain/siteTraffic";
import { explainQuery } from "../screens/screens";
import type { FoundFindings } from "../store/findings";
import { useCanModify } from "../store/hooks";
import { linkTo } from "../store/location";
import { ChangeDialog } from "./ChangeDialog";
import { Link } from "./Link";

/**
 * Lists the findings, which are the main causes of avoidable origin load, with a button for each
 * suggested fix.
 */
export function Findings({ found }: { found: FoundFindings }) {
    // Keep the dialog's state outside the list, so that the dialog stays open when applying a fix
    // removes its finding.
    const [change, setChange] = useState<Change | null>(null);
    return (
        <div className="findings">
            {found.shown.map((finding) => (
                <article key={finding.id} className="problem">
                    <h3 className="warn">{finding.title}</h3>
                    <p>{finding.text}</p>
                    <div className="buttons">
                        <FindingActions finding={finding} onChosen={setChange} />
                        <button
                            type="button"
                            className="hide"
                            onClick={() => found.hide(finding.id)}
                        >
                            Hide
                        </button>
                    </div>
                </article>
            ))}
            {found.hiddenCount === 0 ? null : (
                <button type="button" className="hide" onClick={found.showAll}>
                    Show {counted(found.hiddenCount, "hidden finding")}
                </button>
            )}
            <ChangeDialog change={change} onClose={() => setChange(null)} />
        </div>
    );
}

interface FindingActionsProps {
    finding: Finding;
    onChosen: (change: Change) => void;
}

/** Shows a button for each of a finding's fixes, and a link that explains its most affected URL. */
export function FindingActions({ finding, onChosen }: FindingActionsProps) {
    const fixes = useCanModify() ? finding.fixes : [];
    return (
        <>
            {fixes.map((fix) => (
                <button
                    key={fix.label}
                    type="button"
                    title={fix.saving}
                    onClick={() => onChosen(changeOf(finding, fix))}
                >
                    {fix.label}
                </button>
            ))}
            <Link href={linkTo("/explain", explainQuery(finding.url))}>Explain</Link>
        </>
    );
}

function changeOf({ site }: Finding, fix: Fix): Change {
    return {
        title: `${siteName(site)}: ${fix.label}`,
        effect: `${fix.saving} ${fix.risk}`,
        query: { site, path: fix.paths.join("\n"), set: fix.settings.join("\n") },
        command: fix.command,
    };
}
