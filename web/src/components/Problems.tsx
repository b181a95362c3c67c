import { duration, timeBefore } from "../domain/format";
import { kindOf } from "../domain/problems";
import { explainQuery } from "../screens/screens";
import type { FoundFindings } from "../store/findings";
import { useDisplayedTime } from "../store/hooks";
import { linkTo } from "../store/location";
import type { ShownProblem } from "../store/traffic";
import { Link } from "./Link";
import { StatusSign } from "./StatusSign";

interface ProblemsProps {
    problems: readonly ShownProblem[];
    /** The key of a URL that fails, or null. */
    failing: string | null;
    found: FoundFindings;
    /** Null if there was none in the loaded events. */
    lastEndedAt: number | null;
}

/** What needs attention, worst first, with the next step. */
export function Problems({ problems, failing, found, lastEndedAt }: ProblemsProps) {
    const now = useDisplayedTime();
    if (problems.length === 0) {
        if (found.shown.length > 0) return null;
        return (
            <p className="calm">
                <StatusSign tone="good" />
                <span>
                    {found.isComplete && found.hiddenCount === 0
                        ? "Nothing needs you."
                        : "Nodes and origins are well."}
                    {lastEndedAt === null
                        ? null
                        : ` The last problem ended at ${timeBefore(lastEndedAt, now)}.`}
                </span>
            </p>
        );
    }
    return problems.map((problem) => (
        <article key={problem.id} className="problem">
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
        </article>
    ));
}
