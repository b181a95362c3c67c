import { useState } from "react";
import type { Change } from "../api/config";
import { duration, nodeNames, timeBefore } from "../domain/format";
import { effectOf, failingUrl, keyOf, kindOf, type Problem, usesOrigin } from "../domain/problems";
import { shellQuote } from "../domain/shellQuote";
import { type Site, type SiteTraffic, siteName, withoutCertificate } from "../domain/siteTraffic";
import { reporting, silent } from "../domain/state";
import { explainQuery } from "../screens/screens";
import type { FoundFindings } from "../store/findings";
import { useCanModify, useDisplayedTime, useLocation, useView } from "../store/hooks";
import { linkTo } from "../store/location";
import { useService } from "../store/traffic";
import { ChangeDialog } from "./ChangeDialog";
import { Link } from "./Link";
import { StatusSign } from "./StatusSign";

interface ProblemsProps {
    problems: readonly Problem[];
    /** The URLs with the most errors, or null if they are not known. */
    top: SiteTraffic | null;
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
    problem: Problem;
    onChosen: (change: Change) => void;
}

/** Lists the current problems, most serious first, each with a suggested next step. */
export function Problems({ problems, top, found, lastEndedAt, onChosen }: ProblemsProps) {
    const now = useDisplayedTime();
    const { state } = useView();
    if (problems.length === 0) return <NoProblems found={found} lastEndedAt={lastEndedAt} />;
    return problems.map((problem) => {
        const isOrigin = kindOf(problem) === "origin-failing";
        const failing = isOrigin && top !== null ? failingUrl(top, problem.subject) : null;
        return (
            <article key={keyOf(problem)} className="problem">
                <h3 className={problem.severity === "error" ? "bad" : "warn"}>
                    {problem.message.replace(/\.$/, "").replace(/^https?:\/\//, "")}
                    <time dateTime={new Date(problem.since).toISOString()}>
                        {duration(now - problem.since)}
                    </time>
                </h3>
                <p>
                    {state.nodes.length > 1 ? `Seen by ${nodeNames(problem.nodes)}. ` : null}
                    {effectOf(problem)} {problem.hint}
                </p>
                {failing === null ? null : (
                    <Link href={linkTo("/explain", explainQuery(failing))}>
                        Explain a failing URL
                    </Link>
                )}
                <LimitButton problem={problem} onChosen={onChosen} />
            </article>
        );
    });
}

/** Says that all is well, but only if every node has reported that. */
function NoProblems({ found, lastEndedAt }: Pick<ProblemsProps, "found" | "lastEndedAt">) {
    const now = useDisplayedTime();
    const { state, isLoaded } = useView();
    const unheard = silent(state);
    if (!isLoaded || reporting(state).length === 0 || unheard.length > 0) {
        return (
            <p className="calm" aria-busy={!isLoaded}>
                <StatusSign tone="unknown" />
                <span>
                    {!isLoaded
                        ? "Loading…"
                        : reporting(state).length === 0
                          ? "No data is available for this time."
                          : `There is no report from ${nodeNames(unheard)}. No other node reports a problem.`}
                </span>
            </p>
        );
    }
    if (found.shown.length > 0) return null;
    return (
        <p className="calm">
            <StatusSign tone="good" />
            <span>
                {found.isComplete && found.hiddenCount === 0
                    ? "Nothing needs your attention."
                    : "No node reports a problem."}
                {lastEndedAt === null
                    ? null
                    : ` The last problem ended at ${timeBefore(lastEndedAt, now)}.`}
            </span>
        </p>
    );
}

/**
 * Shows the problems as a section of their own, or nothing if there are none. A failed certificate
 * order is left out if the page already explains it for one of the given `sites`. The page of one
 * site also leaves out the failures of other sites' origins.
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
    const isOneSite = Boolean(useLocation().query.get("site"));
    const isElsewhere = (problem: Problem) =>
        isOneSite &&
        kindOf(problem) === "origin-failing" &&
        sites.every((site) => site.hosts.length > 0 && !usesOrigin(site, problem.subject));
    const problems = useService()
        .problems.filter(
            (problem) => kindOf(problem) !== "certificate-order-failed" || !isExplained,
        )
        .filter((problem) => !isElsewhere(problem));
    const [change, setChange] = useState<Change | null>(null);
    return (
        <>
            {problems.length === 0 ? null : (
                <section aria-label="Problems">
                    <h2 className="visually-hidden">Problems</h2>
                    <Problems
                        problems={problems}
                        top={null}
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
