import { type ComponentType, lazy } from "react";
import { OverviewScreen } from "./OverviewScreen";
import { SiteScreen } from "./SiteScreen";
import type { ScreenName } from "./screens";

function onDemand(load: () => Promise<ComponentType>) {
    return lazy(async () => ({ default: await load() }));
}

/**
 * The component for each screen. The first two are part of the initial download, so that they work
 * even if the node fails later. The others are loaded when the user first opens them.
 */
export const PAGES: Readonly<Record<ScreenName, ComponentType>> = {
    Sites: SiteScreen,
    Overview: OverviewScreen,
    Explain: onDemand(async () => (await import("./ExplainScreen")).ExplainScreen),
    Cache: onDemand(async () => (await import("./CacheScreen")).CacheScreen),
    Prediction: onDemand(async () => (await import("./PredictScreen")).PredictScreen),
    Cluster: onDemand(async () => (await import("./ClusterScreen")).ClusterScreen),
    Events: onDemand(async () => (await import("./EventsScreen")).EventsScreen),
};

export const ObjectPage = lazy(async () => ({
    default: (await import("./ObjectScreen")).ObjectScreen,
}));
