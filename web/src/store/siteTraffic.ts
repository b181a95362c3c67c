import { useState } from "react";
import { isSiteTraffic, type SiteTraffic } from "../domain/siteTraffic";
import { type Resource, useIsPresent, useResource, useView } from "./hooks";

const REFRESH_MS = 5_000;

export interface PolledTraffic extends Pick<Resource, "failure" | "isLoading"> {
    isPresent: boolean;
    /**
     * The latest result. It is kept while a new query is loading, so that the layout does not jump.
     */
    traffic: SiteTraffic | null;
    /** Polls at once, for example because a site has just been changed. */
    refresh: () => void;
}

/** Polls /admin/traffic while the dashboard is showing live data. */
export function useSiteTraffic(query: Readonly<Record<string, string>>): PolledTraffic {
    const isPresent = useIsPresent();
    const { isLoaded } = useView();
    const path = isPresent && isLoaded ? `/admin/traffic?${new URLSearchParams(query)}` : null;
    const [round, setRound] = useState(0);
    const { data, failure, isLoading } = useResource(path, REFRESH_MS, round);
    const [last, setLast] = useState<SiteTraffic | null>(null);
    // A site that has been removed must not keep showing its last figures.
    const known = isSiteTraffic(data) && failure?.status !== 404 ? data : null;
    if (!isLoading && known !== last) setLast(known);
    const refresh = () => setRound((before) => before + 1);
    return { isPresent, traffic: isPresent ? last : null, failure, isLoading, refresh };
}
