import { OUTCOMES, type Outcomes } from "../domain/traffic";
import type { Calls, EdgeTraffic, OriginTraffic, Traffic } from "../domain/trafficNow";

/**
 * The data shown in the traffic diagram, with nodes and origins in display order. All rates are per
 * second.
 */
export interface Scene {
    total: number;
    edges: readonly SceneEdge[];
    origins: readonly SceneOrigin[];
}

export interface SceneEdge extends Omit<EdgeTraffic, "calls"> {
    /** This node's request rates to each origin, in the order of `Scene.origins`. */
    calls: readonly Calls[];
}

export type SceneOrigin = Pick<
    OriginTraffic,
    "origin" | "name" | "ok" | "errors" | "p95" | "isFailing" | "isContacted" | "reason"
>;

/**
 * Converts traffic statistics into a scene. If there are more than `maxOrigins` origins, the least
 * busy origins are combined into one card.
 */
export function sceneOf(traffic: Traffic, maxOrigins: number): Scene {
    const isAll = traffic.origins.length <= maxOrigins;
    const load = ({ isFailing, ok, errors }: OriginTraffic) => ok + errors + (isFailing ? 1e9 : 0);
    const busiest = [...traffic.origins]
        .sort((a, b) => load(b) - load(a))
        .slice(0, isAll ? maxOrigins : maxOrigins - 1);
    const single = traffic.origins.filter((origin) => busiest.includes(origin));
    const others = traffic.origins.filter((origin) => !busiest.includes(origin));
    const groups = single.map((origin) => [origin]);
    if (others.length > 0) groups.push(others);
    return {
        total: traffic.total,
        edges: traffic.edges.map((edge) => ({
            ...edge,
            calls: groups.map((group) =>
                sumOfCalls(group.map(({ origin }) => edge.calls.get(origin))),
            ),
        })),
        origins: groups.map((group) => (group.length === 1 && group[0] ? group[0] : merged(group))),
    };
}

function merged(group: readonly OriginTraffic[]): SceneOrigin {
    return {
        ...sumOfCalls(group),
        origin: "",
        name: `${group.length} others`,
        p95: null,
        isFailing: false,
        isContacted: false,
        reason: "",
    };
}

function sumOfCalls(all: readonly (Calls | undefined)[]): Calls {
    return {
        ok: all.reduce((sum, calls) => sum + (calls?.ok ?? 0), 0),
        errors: all.reduce((sum, calls) => sum + (calls?.errors ?? 0), 0),
    };
}

/**
 * Interpolates between the rates of two scenes, so that the diagram changes smoothly. A `share` of
 * 0 gives the rates of `from`, and 1 gives the rates of `to`.
 */
export function blend(from: Scene, to: Scene, share: number): Scene {
    const mix = (a: number, b: number) => a + (b - a) * share;
    const mixCalls = (a: Calls | undefined, b: Calls) => ({
        ok: mix(a?.ok ?? 0, b.ok),
        errors: mix(a?.errors ?? 0, b.errors),
    });
    const mixOutcomes = (a: Outcomes, b: Outcomes) =>
        Object.fromEntries(
            OUTCOMES.map((outcome) => [outcome, mix(a[outcome], b[outcome])]),
        ) as Record<(typeof OUTCOMES)[number], number>;
    return {
        total: mix(from.total, to.total),
        edges: to.edges.map((edge) => {
            const before = from.edges.find(({ id }) => id === edge.id) ?? edge;
            return {
                ...edge,
                by: mixOutcomes(before.by, edge.by),
                total: mix(before.total, edge.total),
                calls: edge.calls.map((calls, i) => mixCalls(before.calls[i], calls)),
            };
        }),
        origins: to.origins.map((origin) => {
            const before = from.origins.find((each) => each.origin === origin.origin);
            return { ...origin, ...mixCalls(before, origin) };
        }),
    };
}
