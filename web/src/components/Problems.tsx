import { useState } from "react";
import type { Change } from "../api/config";
import { duration, timeBefore } from "../domain/format";
import { keyOf, kindOf } from "../domain/problems";
import { shellQuote } from "../domain/shellQuote";
import { type Site, siteName, withoutCertificate } from "../domain/siteTraffic";
import { explainQuery } from "../screens/screens";
import type { FoundFindings } from "../store/findings";
import { useCanModify, useDisplayedTime } from "../store/hooks";
import { linkTo } from "../store/location";
import { type ShownProblem, useService } from "../store/traffic";
import { ChangeDialog } from "./ChangeDialog";
import { Link } from "./Link";
import { StatusSign } from "./StatusSign";

interface ProblemsProps {
    problems: readonly ShownProblem[];
    /** The cache key of a failing URL to link to as an example, or null if none is known. */
    failing: string | null;
    found: FoundFindings;
    /**
     * When the most recent problem ended, or null if the loaded events contain no resolved problem.
     */
    lastEndedAt: number | null;
    /**
     * Opens the dialog for a change that a problem offers. The caller owns that dialog, because it
     * must stay open when the change has solved the problem.
     */
    onChosen: (change: Change) => void;
}

interface LimitButtonProps {
    problem: ShownProblem;
    onChosen: (change: Change) => void;
}

/** Lists the current problems, most serious first, each with a suggested next step. */
export function Problems({ problems, failing, found, lastEndedAt, onChosen }: ProblemsProps) {
    const now = useDisplayedTime();
    if (problems.length === 0) {
        if (found.shown.length > 0) return null;
        return (
            <p className="calm">
                <StatusSign tone="good" />
                <span>
                    {found.isComplete && found.hiddenCount === 0
                        ? "Nothing needs your attention."
                        : "All nodes and origins are healthy."}
                    {lastEndedAt === null
                        ? null
                        : ` The last problem ended at ${timeBefore(lastEndedAt, now)}.`}
                </span>
            </p>
        );
    }
    return problems.map((problem) => (
        <article key={keyOf(problem)} className="problem">
            <h3 className={problem.severity === "error" ? "bad" : "warn"}>
                {problem.message.replace(/\.$/, "").replace(/^https?:\/\//, "")}
                <time dateTime={new Date(problem.since).toISOString()}>
                    {duration(now - problem.since)}
                </time>
            </h3>
            <p>
                {problem.effect} {problem.hint}
            </p>
            {kindOf(problem) === "origin-failing" && failing !== null ? (
                <Link href={linkTo("/explain", explainQuery(failing))}>Explain a failing URL</Link>
            ) : null}
            <LimitButton problem={problem} onChosen={onChosen} />
        </article>
    ));
}

/**
 * Shows the problems as a section of their own, or nothing if there are none. A failed certificate
 * order is left out if the page already explains it for one of the given `sites`.
 */
export function CurrentProblems({
    found,
    sites,
}: {
    found: FoundFindings;
    sites: readonly Site[];
}) {
    const isExplained = sites.some(
        ({ hosts }) => withoutCertificate(hosts)?.missing_certificate?.order_failed,
    );
    const problems = useService().problems.filter(
        (problem) => kindOf(problem) !== "certificate-order-failed" || !isExplained,
    );
    const [change, setChange] = useState<Change | null>(null);
    return (
        <>
            {problems.length === 0 ? null : (
                <section aria-label="Problems">
                    <h2 className="visually-hidden">Problems</h2>
                    <Problems
                        problems={problems}
                        failing={null}
                        found={found}
                        lastEndedAt={null}
                        onChosen={setChange}
                    />
                </section>
            )}
            <ChangeDialog change={change} onClose={() => setChange(null)} />
        </>
    );
}

/** Shows a button that applies the limit that a problem offers, if it offers one. */
function LimitButton({ problem, onChosen }: LimitButtonProps) {
    const canModify = useCanModify();
    const { setting } = problem;
    if (!setting || !canModify) return null;
    const site = problem.subject;
    const label = `Limit to ${setting.split("=")[1]} requests`;
    const change = {
        title: `${siteName(site)}: ${label}`,
        effect:
            "Further requests wait in a queue in which people go before scrapers. " +
            "Long polls hold a slot for as long as they wait.",
        query: { site, set: setting },
        command: `neuroctl site set ${shellQuote(site)} ${setting}`,
    };
    return (
        <div className="buttons">
            <button type="button" onClick={() => onChosen(change)}>
                {label}
            </button>
        </div>
    );
}
