import type { Metrics } from "../api/wire.gen";
import { Block } from "../components/Block";
import { EvictionRules } from "../components/EvictionRules";
import { Link } from "../components/Link";
import { PrefetchBars } from "../components/PrefetchBars";
import { count, counted, duration, nodeName, percent, rate, waitingTime } from "../domain/format";
import { metric, metricText } from "../domain/metrics";
import {
    evictionRules,
    extraShare,
    mostPrefetched,
    type Warming,
    warmingByOrigin,
    warmingIn,
} from "../domain/prediction";
import { shortOrigin } from "../domain/routes";
import { useEvents, useView } from "../store/hooks";
import { linkTo } from "../store/location";
import { useLoadedWindow } from "../store/traffic";
import { explainQuery } from "./screens";
import "../styles/prediction.css";

const LISTED = 6;

/**
 * The Prediction page, which shows the benefit and cost of prefetching and compares the eviction
 * policies.
 */
export function PredictScreen() {
    const { state, historyStepMs } = useView();
    const windowMs = useLoadedWindow();
    const warming = useEvents((events, end) => warmingIn(events, end, windowMs));
    const metrics = state.nodes.map((each) => each.metrics);
    const budgets = metrics.map((each) => metric(each, "predict.budget")).filter((b) => b !== null);
    const budget = budgets.length === 0 ? null : Math.max(...budgets);
    const rules = evictionRules(metrics);
    if (historyStepMs !== null) {
        return <h1 className="panel state">Prediction data is not kept in the history.</h1>;
    }
    return (
        <>
            <h1 className="visually-hidden">Prediction</h1>
            <div className="saved">
                <p className="figure" data-testid="saved">
                    {waitingTime(warming.savedSeconds)} <span>of waiting saved</span>
                </p>
                <div>
                    <p>{explained(warming, budget, windowMs)}</p>
                    {state.nodes.map(({ id, metrics }) => (
                        <ModelProblem key={id} id={id} metrics={metrics} />
                    ))}
                </div>
            </div>
            <Block
                title="Benefit and cost of prefetching"
                note={
                    <span className="keys-of">
                        <i className="key hit" /> waits avoided
                        <i className="key extra" />
                        extra requests
                    </span>
                }
            >
                <PrefetchBars windowMs={windowMs} />
            </Block>
            <div className="two">
                <Block
                    title="Prefetch budget per origin"
                    note="extra requests since the nodes started"
                >
                    <Budgets origins={warmingByOrigin(metrics)} budget={budget ?? 0} />
                </Block>
                <Block title="Prefetched most often" note="expected visits">
                    <MostPrefetched />
                </Block>
            </div>
            {rules.length === 0 ? null : (
                <Block title="Hit ratio by eviction policy" note="weighted by fetch cost">
                    <EvictionRules rules={rules} />
                </Block>
            )}
        </>
    );
}

function explained(warming: Warming, budget: number | null, windowMs: number): string {
    if (budget === 0) return "Prefetching is off. Turn it on with neuroctl predict on.";
    const range = windowMs === 60_000 ? "minute" : duration(windowMs);
    const { waits, waitsWithout, originRequests, originRequestsWithout } = warming;
    if (waitsWithout === 0) return `There were no cache misses in the last ${range}.`;
    return (
        `In the last ${range}, visitors waited for an origin ${counted(waits, "time")}, compared with an estimated ${count(waitsWithout)} without prefetching. ` +
        `The origins received ${counted(originRequests, "request")} instead of ${count(originRequestsWithout)}.`
    );
}

function ModelProblem({ id, metrics }: { id: number; metrics: Metrics | null }) {
    const problem = metricText(metrics, "predict", "model_problem");
    if (problem === "") return null;
    return (
        <p className="soft">
            {nodeName(id)} is still using {metricText(metrics, "predict", "model")}: {problem}
        </p>
    );
}

function Budgets({ origins, budget }: { origins: [string, Warming][]; budget: number }) {
    if (origins.length === 0)
        return <p className="calm">No requests have been sent to an origin yet.</p>;
    return (
        <ul className="ahead budgets">
            {origins.map(([origin, warming]) => {
                const extra = Math.max(0, extraShare(warming) ?? 0);
                return (
                    <li key={origin}>
                        <code>{shortOrigin(origin)}</code>
                        <span className="soft">{waitingTime(warming.savedSeconds)} saved</span>
                        <i>
                            <i style={{ width: `${Math.min(1, extra / budget || 0) * 100}%` }} />
                        </i>
                        <b>
                            {percent(extra, 0)} of {percent(budget, 0)}
                        </b>
                    </li>
                );
            })}
        </ul>
    );
}

function MostPrefetched() {
    const all = useEvents((events, end) => mostPrefetched(events, end, LISTED));
    if (all.length === 0) return <p className="calm">No prefetches in the loaded events.</p>;
    return (
        <ul className="ahead">
            {all.map(({ key, times, worth }) => (
                <li key={key}>
                    <Link href={linkTo("/explain", explainQuery(key))}>
                        <code>{key}</code>
                    </Link>
                    <span className="soft">{times === 1 ? "once" : `${count(times)} times`}</span>
                    <b>{rate(worth)}</b>
                </li>
            ))}
        </ul>
    );
}
