import { count, perSecond } from "../domain/format";
import { shortNames } from "../domain/siteTraffic";
import { explainQuery } from "../screens/screens";
import { useLinkTo } from "../store/hooks";
import type { PolledTraffic } from "../store/siteTraffic";
import { Link } from "./Link";
import { OnlyLive } from "./PanelState";

/** Lists the paths with the most requests or the most errors in the last few minutes. */
export function TopPaths({ top, by }: { top: PolledTraffic; by: "requests" | "errors" }) {
    const linkTo = useLinkTo();
    const isErrors = by === "errors";
    const title = isErrors ? "Failing paths" : "Top paths";
    const { paths = [], seconds = 0 } = top.traffic ?? {};
    const labels = shortNames(paths);
    return (
        <section aria-label={title}>
            <h2>
                <Link href={linkTo("/sites", { last: "5m", by })}>{title}</Link>
                <span>req/s</span>
                <span>{isErrors ? "errors" : "misses"}</span>
            </h2>
            {top.isPresent ? null : <OnlyLive />}
            {top.traffic?.paths.length === 0 ? (
                <p className="calm">No {by} in the last few minutes.</p>
            ) : null}
            {top.failure === null ? null : (
                <p className="calm">Cannot load the list from the node.</p>
            )}
            <ol className="hot">
                {paths.map((path, i) => (
                    <li key={path.name}>
                        <Link href={linkTo("/explain", explainQuery(path.example))}>
                            <code title={path.name}>{labels[i]}</code>
                            <span>{perSecond(path.requests / Math.max(1, seconds))}</span>
                            <span className={isErrors ? "bad" : ""}>
                                {count(isErrors ? path.errors : path.origin)}
                            </span>
                        </Link>
                    </li>
                ))}
            </ol>
        </section>
    );
}
