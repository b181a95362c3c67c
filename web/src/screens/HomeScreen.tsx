import { lazy, useEffect, useState } from "react";
import { call } from "../api/http";
import { firstSteps } from "../domain/firstRun";
import { isSiteTraffic, totalOf } from "../domain/siteTraffic";
import { useView } from "../store/hooks";
import { SiteScreen } from "./SiteScreen";

const FirstRunPage = lazy(async () => ({ default: (await import("./FirstRun")).FirstRun }));

/** Shows the sites, or the getting-started guide if a new cluster has not had a cache hit yet. */
export function HomeScreen() {
    const { source, isLive, isLoaded, state } = useView();
    const [step, setStep] = useState<"none" | "first" | "skipped">("none");
    const { isNew, hasHit } = firstSteps(state);
    const mayBeFirst = isLoaded && source.kind === "live" && isLive && isNew && !hasHit;
    // Once the guide is shown, keep it open until the user dismisses it, even after the first hit.
    useEffect(() => {
        if (!mayBeFirst) return;
        void awaitsFirstHit().then((isFirst) => {
            if (isFirst) setStep((before) => (before === "none" ? "first" : before));
        });
    }, [mayBeFirst]);
    return step === "first" ? <FirstRunPage onEnd={() => setStep("skipped")} /> : <SiteScreen />;
}

/**
 * Checks the sites' history, because a node's live counters start from zero after a restart. The
 * guide is also skipped for an observed site, which never has a hit.
 */
async function awaitsFirstHit(): Promise<boolean> {
    const audit = await call("/admin/audit");
    const sites = audit.ok ? (audit.value as { sites: { observing: boolean }[] }).sites : [];
    if (sites.some((site) => site.observing)) return false;
    const outcome = await call("/admin/traffic?window=30d&limit=1");
    return outcome.ok && isSiteTraffic(outcome.value) && totalOf(outcome.value.sites).cached === 0;
}
