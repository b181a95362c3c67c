import { useState } from "react";
import type { Change } from "../api/config";
import { Remedy } from "../components/CachedPages";
import { ChangeDialog } from "../components/ChangeDialog";
import { ErrorBoundary } from "../components/ErrorBoundary";
import { EventSign } from "../components/EventSign";
import { Findings } from "../components/Findings";
import { FlowLegend } from "../components/FlowLegend";
import { LatestEvents } from "../components/LatestEvents";
import { Link } from "../components/Link";
import { MissingNodes } from "../components/MissingNodes";
import { Problems } from "../components/Problems";
import { RequestsChart } from "../components/RequestsChart";
import { SavePicture } from "../components/SavePicture";
import { StatusSign } from "../components/StatusSign";
import { TopPaths } from "../components/TopPaths";
import { TrafficFlow } from "../components/TrafficFlow";
import { clock } from "../domain/format";
import type { Happening } from "../domain/happenings";
import { type Headline, headline as headlineOf } from "../domain/headline";
import { kindOf } from "../domain/problems";
import { type SiteTraffic, shareCounts, siteName } from "../domain/siteTraffic";
import { useHappenings } from "../store/archive";
import { useFindings } from "../store/findings";
import { useDelay, useIsCurrent, useView } from "../store/hooks";
import { linkTo } from "../store/location";
import { useSiteTraffic } from "../store/siteTraffic";
import { peakOf, scaleOf, useRequestSeries, useService } from "../store/traffic";

const PATHS = 6;
const LISTED = 4;

/**
 * How long to wait for the first data before telling the user that the node has not responded.
 * Until then, the headline just shows dashes.
 */
const SLOW_MS = 2_000;

/**
 * Shows at a glance whether visitors are being served, and whether their responses come from the
 * cache or an origin.
 */
export function OverviewScreen() {
    const isCurrent = useIsCurrent();
    const { traffic, minute, problems } = useService();
    const day = useSiteTraffic({ window: "24h", by: "requests", limit: "1" });
    const pending = day.isPresent && day.failure === null ? "loading" : null;
    const share = day.traffic === null ? pending : day.traffic.share;
    const headline = headlineOf(share, traffic, minute, problems);
    const isFailing = problems.some((problem) => kindOf(problem) === "origin-failing");
    const by = isFailing ? "errors" : "requests";
    const top = useSiteTraffic({ window: "5m", by, limit: String(PATHS) });
    const series = useRequestSeries();
    const peak = scaleOf(Math.max(peakOf(series), traffic.total));
    const { state } = useView();
    const happened = useHappenings(state.t, series.windowMs);
    const found = useFindings("");
    const [change, setChange] = useState<Change | null>(null);
    const first = found.shown[0];
    const shown: Headline =
        headline.tone === "good" && first !== undefined
            ? { ...headline, tone: "warn", rest: `${first.title}.` }
            : headline;
    const down = state.nodes.filter(({ up }) => up === false).map(({ id }) => id);
    const missing = day.traffic?.missing_nodes ?? down;
    const purgedAt = happened.find((each) => each.kind === "purge")?.t ?? null;
    return (
        <>
            <HeadlineLine headline={shown} isCurrent={isCurrent} />
            <MissingNodes nodes={missing} />
            <div className={`overview${isCurrent ? "" : " dimmed"}`}>
                <section className="panel" aria-label="Traffic">
                    <ErrorBoundary what="the traffic">
                        <TrafficFlow
                            traffic={traffic}
                            peak={peak}
                            purgedAt={purgedAt}
                            isCurrent={isCurrent}
                        />
                        <Caption happening={happened[0]} now={traffic.t} />
                        <SavePicture traffic={traffic} headline={headline} peak={peak} />
                        <FlowLegend traffic={traffic} />
                    </ErrorBoundary>
                </section>
                <RequestsChart series={series} happenings={happened} />
                <div className="sidebar">
                    <section aria-label="Problems" className="problems">
                        <h2>Problems</h2>
                        {isCurrent ? (
                            <Problems
                                problems={problems}
                                top={top.traffic}
                                found={found}
                                lastEndedAt={happened.find(({ kind }) => kind === "up")?.t ?? null}
                                onChosen={setChange}
                            />
                        ) : (
                            <p className="calm">
                                No data is available from the node for this time.
                            </p>
                        )}
                        <Findings found={found} />
                        <ChangeDialog change={change} onClose={() => setChange(null)} />
                    </section>
                    <ErrorBoundary what="the pages">
                        {day.traffic === null ? null : <BusiestSites day={day.traffic} />}
                    </ErrorBoundary>
                    <ErrorBoundary what="the paths">
                        <TopPaths top={top} by={by} />
                    </ErrorBoundary>
                    <section aria-label="Events">
                        <h2>
                            <Link href={linkTo("/events")}>Events</Link>
                        </h2>
                        <LatestEvents happenings={happened} limit={LISTED} />
                    </section>
                </div>
            </div>
        </>
    );
}

/** Lists the counts behind the headline, and the largest obstacle, for the busiest sites. */
function BusiestSites({ day }: { day: SiteTraffic }) {
    const [change, setChange] = useState<Change | null>(null);
    const sites = day.sites.filter(({ requests }) => requests > 0).slice(0, LISTED);
    if (sites.length === 0) return null;
    return (
        <section aria-label="Came from the cache" className="busiest-sites">
            <h2>
                Came from the cache<span>last 24 h</span>
            </h2>
            {sites.map((each) => (
                <article key={each.site} className="problem">
                    <h3>
                        <Link href={linkTo("/sites", { site: each.site, last: "24h" })}>
                            {siteName(each.site)}
                        </Link>
                        <span>{shareCounts(each.share)}</span>
                    </h3>
                    {each.pages.obstacle ? (
                        <>
                            <p>Largest obstacle: {each.pages.obstacle.title}.</p>
                            <Remedy obstacle={each.pages.obstacle} onChosen={setChange} />
                        </>
                    ) : null}
                </article>
            ))}
            <ChangeDialog change={change} onClose={() => setChange(null)} />
        </section>
    );
}

function HeadlineLine({ headline, isCurrent }: { headline: Headline; isCurrent: boolean }) {
    const { state, isLoaded } = useView();
    const isSlow = useDelay(SLOW_MS);
    let { main, rest, tone } = headline;
    if (!isLoaded) rest = isSlow ? "Waiting for the node to respond." : "";
    else if (!isCurrent) [rest, tone] = [`Last updated at ${clock(state.t)}.`, "unknown"];
    return (
        <h1 className="headline" data-testid="headline">
            <StatusSign tone={tone} />
            <span>
                {main} <em className={tone}>{rest}</em>
            </span>
        </h1>
    );
}

const CAPTION_MS = 5_000;

/**
 * Briefly shows the latest event on the traffic diagram, so that the user can relate it to the
 * change in traffic.
 */
function Caption({ happening, now }: { happening: Happening | undefined; now: number }) {
    const isRecent = happening !== undefined && now - happening.t < CAPTION_MS;
    return (
        <p className="caption" role="status">
            {isRecent ? (
                <>
                    <EventSign kind={happening.kind} />
                    <b>{happening.text}</b>
                    <small>{happening.note}</small>
                </>
            ) : null}
        </p>
    );
}
