import type { ReactNode } from "react";
import { Block } from "../components/Block";
import { Link } from "../components/Link";
import { MechanismTable } from "../components/MechanismTable";
import { MissingNodes } from "../components/MissingNodes";
import { Failed, Loading, OnlyLive } from "../components/PanelState";
import { ForecastBars, Lines } from "../components/PredictionCharts";
import { RangePicker } from "../components/RequestsChart";
import { count, counted, NO_DATA, nodeName, percent, waitingTime } from "../domain/format";
import { columnsOf } from "../domain/history";
import { counters, metricText } from "../domain/metrics";
import {
    CHARTED,
    forecastBins,
    gainsPerMinute,
    mostPrefetched,
    type PredictionReport,
    rateOf,
    savedShares,
} from "../domain/prediction";
import { shortOrigin } from "../domain/routes";
import { reporting, silent } from "../domain/state";
import { useEvents, useIsPresent, useResource, useView } from "../store/hooks";
import { linkTo } from "../store/location";
import { type Series, useSeries } from "../store/traffic";
import { explainQuery } from "./screens";
import "../styles/prediction.css";

const LISTED = 6;
const REFRESH_MS = 2_000;

/** The number of points in a chart. With more, each share would rest on too few requests. */
const POINTS = 30;

/** The Prediction page, which shows how well the models do and what each mechanism gains and costs. */
export function PredictScreen() {
    const { state, past } = useView();
    const series = useSeries(
        POINTS,
        (metrics) => counters(metrics, CHARTED),
        (history) => columnsOf(history, CHARTED),
    );
    const sums = CHARTED.map((_, i) =>
        series.points.reduce((sum, { rates }) => sum + (rates?.[i] ?? 0), 0),
    );
    const isPresent = useIsPresent();
    const { data, failure } = useResource(isPresent ? "/admin/prediction" : null, REFRESH_MS);
    const report = isPresent && failure === null ? (data as PredictionReport | null) : null;
    /** Shows a part of the report, or why there is none. */
    const ofReport = (show: (known: PredictionReport) => ReactNode) => {
        if (report !== null) return show(report);
        if (!isPresent) return <OnlyLive />;
        return failure === null ? <Loading what="Loading" /> : <p className="calm">{NO_DATA}</p>;
    };
    if (past !== null) {
        return (
            <h1 className="panel state">
                This page cannot be rewound that far. Go back to live and choose a longer time
                range.
            </h1>
        );
    }
    return (
        <>
            <h1 className="visually-hidden">Prediction</h1>
            {isPresent && failure !== null ? <Failed what="the figures" failure={failure} /> : null}
            {report === null ? null : <Summary report={report} />}
            <MissingNodes nodes={report?.missing_nodes ?? silent(state)} />
            <div className="two prediction">
                <Block
                    title="Eviction: PPO against LRU"
                    note={<RangePicker windowMs={series.windowMs} />}
                >
                    {isPresent ? (
                        ofReport((known) => <Eviction report={known} series={series} sums={sums} />)
                    ) : (
                        <Savings series={series} sums={sums} />
                    )}
                </Block>
                <Block title="Forecasts against what happened" note="since the nodes started">
                    {ofReport((known) => (
                        <Forecasts report={known} />
                    ))}
                </Block>
                <Block title="By mechanism" note="since the nodes started">
                    {ofReport(({ total }) => (
                        <MechanismTable total={total} />
                    ))}
                    <p className="soft">
                        When a background request avoids a wait, it replaces the request that the
                        visitor would have caused. So does a read-ahead that is still running when
                        the visitor arrives, although it only shortens the wait.
                    </p>
                </Block>
                <div>
                    <Block title="All mechanisms over time" note="per minute">
                        {series.points.every(({ rates }) => rates === null) ? (
                            <p className="calm">There is no data for this period yet.</p>
                        ) : Math.max(...gainsPerMinute(sums)) === 0 ? (
                            <p className="calm">No mechanism was active in this period.</p>
                        ) : (
                            <Lines
                                label="Avoided waits and background requests per minute, over time"
                                names={["waits avoided", "origin requests"]}
                                series={series}
                                read={gainsPerMinute}
                                minTop={4}
                                format={count}
                            />
                        )}
                    </Block>
                    <Block title="Time taken from each origin" note="during the last day">
                        {ofReport((known) => (
                            <Allowances report={known} />
                        ))}
                    </Block>
                    <Block title="Prefetched most often" note="chance of a visit">
                        <MostPrefetched />
                    </Block>
                </div>
            </div>
        </>
    );
}

function Summary({ report: { total, nodes } }: { report: PredictionReport }) {
    const waits = total.all.waits_avoided;
    return (
        <>
            {total.pages === 0 ? null : (
                <div className="saved" data-testid="warm-pages">
                    <p className="figure">
                        {count(total.warm_pages)}{" "}
                        <span>of {counted(total.pages, "page")} warm</span>
                    </p>
                    <p>Visitors get a warm page without waiting for the application.</p>
                </div>
            )}
            <div className="saved">
                <p className="figure" data-testid="saved">
                    {count(waits)} <span>{waits === 1 ? "wait" : "waits"} avoided</span>
                </p>
                <div>
                    <p>
                        Since the nodes started, the origins have received{" "}
                        {counted(total.received, "request")}, including{" "}
                        {count(total.all.origin_requests)} sent in the background to spare visitors
                        a wait.
                    </p>
                    {nodes.some(({ prefetching }) => prefetching) ? null : (
                        <p>Prefetching is off. Turn it on with neuroctl predict on.</p>
                    )}
                    {nodes
                        .filter(({ model_problem }) => model_problem !== "")
                        .map(({ node, model, model_problem }) => (
                            <p key={node} className="soft">
                                {node} is still using {model}: {model_problem}
                            </p>
                        ))}
                </div>
            </div>
        </>
    );
}

interface Charted {
    series: Series;
    sums: readonly number[];
}

function Eviction({ report, series, sums }: Charted & { report: PredictionReport }) {
    const nodes = reporting(useView().state);
    const agents = report.nodes.filter(({ updates }) => typeof updates === "number");
    const hasEvicted = agents.some(({ hit_ratio }) => typeof hit_ratio === "number");
    if (agents.length === 0)
        return <p className="calm">No node reports a PPO agent. It runs with --eviction ppo.</p>;
    if (!hasEvicted && rateOf(sums, "storage.evictions") === 0) {
        return (
            <p className="calm">
                The cache has not had to evict anything yet. The comparison appears once it is full,
                because until then every policy keeps the same objects.
            </p>
        );
    }
    const updates = agents.reduce((sum, each) => sum + (each.updates ?? 0), 0);
    return (
        <>
            <Savings series={series} sums={sums} />
            <p>The agent has taken {counted(updates, "training step")}.</p>
            {nodes.map(({ id, metrics }) => {
                const live = metricText(metrics, "predict", "policy_live");
                return live === "" || live === "ppo" ? null : (
                    <p key={id} className="soft">
                        {nodeName(id)} is currently using {live}, because its agent fell behind.
                    </p>
                );
            })}
        </>
    );
}

/** Compares what the cache saved in the charted period with what LRU would have saved. */
function Savings({ series, sums }: Charted) {
    const [saved, savedByLru] = savedShares(sums);
    if (saved === null) return <p className="calm">No requests were compared in this period.</p>;
    return (
        <>
            <Lines
                label="The share of the origin's cost that the cache saved and that LRU would have saved, over time"
                names={["origin cost saved", "with LRU"]}
                series={series}
                read={savedShares}
                minTop={0.04}
                format={(level) => percent(level, 0)}
            />
            <p>
                In this period, the cache saved <b>{percent(saved)}</b> of the origin's cost. LRU
                would have saved <b>{percent(savedByLru)}</b> on the same requests.
            </p>
        </>
    );
}

function Forecasts({ report }: { report: PredictionReport }) {
    const bins = forecastBins(report.total);
    const models = report.nodes.map(({ model }) => (model === "rate" ? "the rate rule" : "GPT-2"));
    if (bins.every(({ checked }) => checked === 0)) {
        return (
            <p className="calm">
                No forecast has been checked yet. GPT-2 makes one for each object that two visitors
                have requested, and the result is known one lifetime later.
            </p>
        );
    }
    return (
        <>
            <ForecastBars bins={bins} />
            <p>
                For each object, {[...new Set(models)].join(" or ")} forecasts the chance of a visit
                within one lifetime. The forecasts are grouped by that chance. If they are accurate,
                the two bars of each group are equally high.
            </p>
        </>
    );
}

function Allowances({ report }: { report: PredictionReport }) {
    const allowedSeconds = report.allowed_seconds;
    const allowances = Object.entries(report.spent_seconds).sort(([, a], [, b]) => b - a);
    if (allowances.length === 0) return <p className="calm">Nothing has been refreshed yet.</p>;
    return (
        <ul className="ahead allowances">
            {allowances.map(([origin, spentSeconds]) => (
                <li key={origin}>
                    <code>{shortOrigin(origin)}</code>
                    <span className="soft">{waitingTime(spentSeconds)}</span>
                    <i>
                        <i
                            style={{
                                width: `${Math.min(1, spentSeconds / allowedSeconds || 0) * 100}%`,
                            }}
                        />
                    </i>
                    <b>of {waitingTime(allowedSeconds)}</b>
                </li>
            ))}
        </ul>
    );
}

function MostPrefetched() {
    const all = useEvents((events, end) => mostPrefetched(events, end, LISTED));
    if (all.length === 0) return <p className="calm">No prefetches in the loaded events.</p>;
    return (
        <ul className="ahead">
            {all.map(({ key, times, chance }) => (
                <li key={key}>
                    <Link href={linkTo("/explain", explainQuery(key))}>
                        <code>{key}</code>
                    </Link>
                    <span className="soft">{times === 1 ? "once" : `${count(times)} times`}</span>
                    <b>{percent(chance, 0)}</b>
                </li>
            ))}
        </ul>
    );
}
