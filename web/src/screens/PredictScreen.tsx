import { Block } from "../components/Block";
import { EvictionRules } from "../components/EvictionRules";
import { Link } from "../components/Link";
import { PrefetchBars } from "../components/PrefetchBars";
import { bytes, count, duration, millis, NO_DATA, percent } from "../domain/format";
import { ratio } from "../domain/metrics";
import {
    evictionRules,
    fetchedAhead,
    type PrefetchSummary,
    prefetchSummary,
} from "../domain/prediction";
import { useEvents, useView } from "../store/hooks";
import { linkTo } from "../store/location";
import { useLoadedWindow } from "../store/traffic";
import { explainQuery } from "./screens";
import "../styles/prediction.css";

const LISTED = 6;

/** What prediction is worth, what it costs, and how it decides. */
export function PredictScreen() {
    const { state } = useView();
    const windowMs = useLoadedWindow();
    const summary = useEvents((events, end) => prefetchSummary(events, end, windowMs));
    return (
        <>
            <h1 className="visually-hidden">Prediction</h1>
            <Summary summary={summary} windowMs={windowMs} />
            <Block
                title="Prefetched objects"
                note={
                    <span className="keys-of">
                        <i className="key hit" />
                        used
                        <i className="key unused" />
                        not used
                    </span>
                }
            >
                <PrefetchBars windowMs={windowMs} />
            </Block>
            <div className="two">
                <Block title="Fetched ahead" note="used">
                    <Ahead />
                </Block>
                <Block title="Hit ratio by eviction rule">
                    <EvictionRules rules={evictionRules(state.nodes.map((each) => each.metrics))} />
                </Block>
            </div>
        </>
    );
}

function Summary({ summary, windowMs }: { summary: PrefetchSummary; windowMs: number }) {
    return (
        <div className="saved">
            <p className="figure" data-testid="waits">
                {count(summary.used)} <span>{summary.used === 1 ? "wait" : "waits"} avoided</span>
            </p>
            <p>{explained(summary, windowMs === 60_000 ? "minute" : duration(windowMs))}</p>
        </div>
    );
}

function explained(summary: PrefetchSummary, range: string): string {
    const { used, unused, savedMs, wastedBytes, originBytes } = summary;
    if (summary.isOff) return "Prefetching is off. Turn it on with neuroctl predict on.";
    if (summary.isPaused) {
        return `${count(used)} of ${count(used + unused)} prefetched objects were used. At least one node has paused prefetching, because too few of its own were.`;
    }
    if (used + unused === 0) return `Nothing was prefetched in the last ${range}.`;
    const sooner = savedMs === null ? "" : `, and got it ${millis(Math.round(savedMs))} sooner`;
    const share = ratio(wastedBytes, originBytes);
    const cost = share === null ? "" : `, ${percent(share, 0)} of what the origins sent`;
    return (
        `In the last ${range}, ${count(used)} requests found an object that had been fetched ahead${sooner}. ` +
        `Another ${bytes(wastedBytes)} was fetched and never used${cost}.`
    );
}

function Ahead() {
    const all = useEvents((events, end) => fetchedAhead(events, end, LISTED));
    if (all.length === 0) return <p className="calm">No prefetches in the loaded events.</p>;
    return (
        <ul className="ahead">
            {all.map(({ key, times, used }) => (
                <li key={key}>
                    <Link href={linkTo("/explain", explainQuery(key))}>
                        <code>{key}</code>
                    </Link>
                    <span className="soft">{times === 1 ? "once" : `${count(times)} times`}</span>
                    <b>{used === null ? NO_DATA : percent(used, 0)}</b>
                </li>
            ))}
        </ul>
    );
}
