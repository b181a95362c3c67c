import { useMemo } from "react";
import { count, millis, NO_DATA, percent, perSecond, timeOfDay } from "../domain/format";
import { ratio } from "../domain/metrics";
import { samplesIn } from "../domain/samples";
import { originRows } from "../domain/traffic";
import type { OriginTraffic, Traffic } from "../domain/trafficNow";
import { ratesOver } from "../domain/trafficSeries";
import { useDashboard, useView } from "../store/hooks";
import { Empty } from "./PanelState";
import { Sparkline } from "./Sparkline";
import { StatusSign } from "./StatusSign";
import { TableScroll } from "./TableScroll";

const TREND_MS = 300_000;
const POINTS = 40;

/**
 * Lists the origins with their health, request rates and response times, as measured by the nodes.
 */
export function OriginsTable({ traffic }: { traffic: Traffic }) {
    const trends = useTrends(traffic);
    if (traffic.origins.length === 0) {
        return (
            <Empty command="neuroctl config apply origins.yaml">
                No origins are configured, so cache misses return 404. To add an origin, list it in
                origins.yaml and run:
            </Empty>
        );
    }
    return (
        <TableScroll label="Origins table">
            <table>
                <thead>
                    <tr>
                        <th scope="col">Origin</th>
                        <th scope="col" className="wide-only">
                            Routes
                        </th>
                        <th scope="col" className="wide-only">
                            Last 5 min
                        </th>
                        <th scope="col" className="number">
                            req/s
                        </th>
                        <th scope="col" className="number wide-only">
                            p50
                        </th>
                        <th scope="col" className="number">
                            p95
                        </th>
                        <th scope="col" className="number">
                            Errors
                        </th>
                    </tr>
                </thead>
                <tbody>
                    {traffic.origins.map((origin, i) => (
                        <OriginRow key={origin.origin} origin={origin} trend={trends[i] ?? []} />
                    ))}
                </tbody>
            </table>
        </TableScroll>
    );
}

/** Returns a time series of each origin's request rate over the last five minutes. */
function useTrends(traffic: Traffic): (number | null)[][] {
    const dashboard = useDashboard();
    const { position } = useView();
    // biome-ignore lint/correctness/useExhaustiveDependencies: recompute only when `traffic` changes.
    return useMemo(() => {
        const names = traffic.origins.map(({ origin }) => origin);
        const samples = samplesIn(dashboard.log.events, position, TREND_MS);
        const span = { end: traffic.t, windowMs: TREND_MS, points: POINTS };
        const points = ratesOver(samples, span, (metrics) => {
            const rows = originRows(metrics);
            return names.map((name) => rows.find((row) => row.origin === name)?.requests ?? 0);
        });
        return names.map((_, i) => points.map(({ rates }) => rates?.[i] ?? null));
    }, [dashboard, traffic]);
}

const SHOWN_ROUTES = 3;

function OriginRow({ origin, trend }: { origin: OriginTraffic; trend: (number | null)[] }) {
    const { name, routes, ok, errors, p50, p95, isFailing, isContacted, since, reason } = origin;
    const failure = `${reason || "failing"}${since === null ? "" : ` since ${timeOfDay(since)}`}`;
    const more = routes.length - SHOWN_ROUTES;
    return (
        <tr className={isFailing ? "failing" : ""} data-origin={name}>
            <th scope="row">
                <span className="who">
                    <StatusSign tone={isFailing ? "bad" : isContacted ? "good" : "unknown"} />
                    <span>
                        {name}
                        <small>
                            {isFailing ? failure : isContacted ? "healthy" : "no recent requests"}
                        </small>
                    </span>
                </span>
            </th>
            <td className="wide-only">
                {routes.slice(0, SHOWN_ROUTES).map((route) => (
                    <code key={route}>{route} </code>
                ))}
                {more > 0 ? <span className="soft">and {count(more)} more</span> : null}
            </td>
            <td className="wide-only">
                <Sparkline values={trend} width={96} height={24} />
            </td>
            <td className="number">{perSecond(ok + errors)}</td>
            <td className="number wide-only">{wholeMillis(p50)}</td>
            <td className="number">{wholeMillis(p95)}</td>
            <td className="number">{percent(ratio(errors, ok + errors), 0)}</td>
        </tr>
    );
}

function wholeMillis(value: number | null): string {
    return value === null ? NO_DATA : value < 10 ? millis(value) : `${count(value)} ms`;
}
