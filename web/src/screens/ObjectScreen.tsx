import { useMemo, useState } from "react";
import { type Action, deleteUpload, prefetch, purge } from "../api/actions";
import type { WireEvent } from "../api/wire";
import { ActionDialog } from "../components/ActionDialog";
import { Link } from "../components/Link";
import { Panel } from "../components/Panel";
import { Empty, Failed, Loading } from "../components/PanelState";
import { describeEvent, prefetchReason } from "../domain/describeEvent";
import { type Explanation, readExplanation } from "../domain/explanation";
import {
    ago,
    bytes,
    count,
    exactTime,
    millis,
    NO_DATA,
    nodeName,
    nodeNames,
} from "../domain/format";
import { family } from "../domain/importance";
import { isUnderCache, keyOf, nameOf, purgeName, visiblePrefix } from "../domain/objectName";
import {
    type CachedObject,
    describeLifetime,
    type LocalCopy,
    readLocalCopy,
    readMissingNodes,
    readObject,
} from "../domain/objects";
import {
    useCanModify,
    useDashboard,
    useDisplayedSecond,
    useDisplayedTime,
    useIsPresent,
    useResource,
    useView,
} from "../store/hooks";
import { linkTo } from "../store/location";

const REFRESH_MS = 3_000;
const SHOWN_EVENTS = 60;

/** Shows the copies and the events of the object with the given name, and its actions. */
export function ObjectScreen({ name }: { name: string }) {
    const canPrefetch = useCanModify();
    const canPurge = useCanModify("purge");
    const [action, setAction] = useState<Action | null>(null);
    const [round, setRound] = useState(0);
    const prefix = visiblePrefix(name);
    const isLive = useIsPresent() && prefix === null;
    const encoded = encodeURIComponent(name);
    const found = useResource(isLive ? `/admin/object?key=${encoded}` : null, REFRESH_MS, round);
    // After a failure, the data is from before it, and the object may have been purged since.
    const data = isLive && found.failure === null ? found.data : null;
    const object = readObject(data);
    const isMissing = isLive && found.failure?.status === 404;
    const isUnsure = isLive && found.failure?.status === 504;
    const explained = useResource(isMissing ? `/admin/explain?url=${encoded}` : null, REFRESH_MS);
    const explanation = isMissing ? readExplanation(explained.data) : null;
    const history = useHistoryOf(name);

    // An object under /cache/ counts as an upload until it is known to have an origin.
    const isUpload =
        object?.isUpload ?? (isUnderCache(name) && !explanation?.route?.origins.length);
    const removal =
        prefix !== null
            ? purge("prefix", prefix)
            : isUpload
              ? deleteUpload(name)
              : purge("key", name);
    const close = () => {
        setAction(null);
        setRound(round + 1);
    };
    return (
        <>
            <div className="title-row">
                <Link href={linkTo("/cache")}>Cache</Link>
                <h1 className="key-title">{name}</h1>
                <div className="end">
                    <Link href={linkTo("/explain", { url: name })}>Explain</Link>
                    {canPrefetch && prefix === null && !isUpload ? (
                        <button type="button" onClick={() => setAction(prefetch(keyOf(name)))}>
                            Prefetch…
                        </button>
                    ) : null}
                    {canPurge ? (
                        <button type="button" onClick={() => setAction(removal)}>
                            {removal.button}…
                        </button>
                    ) : null}
                </div>
            </div>
            <Panel
                title={object?.isUpload ? "Upload" : "Object"}
                note={isLive ? "" : "from events"}
                padded
            >
                {isLive && found.isLoading ? <Loading what="Loading the object" /> : null}
                {isLive && found.failure !== null && !isMissing && !isUnsure ? (
                    <Failed what="the object" failure={found.failure} />
                ) : null}
                {isMissing ? <Missing explanation={explanation} /> : null}
                {isUnsure ? (
                    <Empty>No copy was found, but some nodes did not respond.</Empty>
                ) : null}
                {!isLive || object !== null ? (
                    <Facts object={object} localCopy={readLocalCopy(data)} history={history} />
                ) : null}
                {readMissingNodes(data).map((id) => (
                    <p key={id} className="soft">
                        {nodeName(id)} did not respond, and may have a copy too.
                    </p>
                ))}
            </Panel>
            <Panel title="History" note="from the loaded events, except purges by tag">
                <History events={history} />
            </Panel>
            <ActionDialog action={action} onClose={close} />
        </>
    );
}

function Missing({ explanation }: { explanation: Explanation | null }) {
    return (
        <div className="state">
            <strong>No node has a copy of this object.</strong>
            <span>{explanation?.text}</span>
        </div>
    );
}

/** Returns the events that affect an object up to the displayed time, newest first. */
function useHistoryOf(name: string): readonly WireEvent[] {
    const dashboard = useDashboard();
    const view = useView();
    const second = useDisplayedSecond();
    // biome-ignore lint/correctness/useExhaustiveDependencies: update at most once per second.
    return useMemo(() => {
        const found: WireEvent[] = [];
        const { events } = dashboard.log;
        for (let i = view.position; i >= 0 && found.length < SHOWN_EVENTS; i--) {
            const event = events[i];
            if (event !== undefined && isAbout(event, name)) found.push(event);
        }
        return found;
    }, [dashboard, second, name]);
}

function isAbout(event: WireEvent, name: string): boolean {
    switch (event.type) {
        case "fill":
        case "evict":
        case "prefetch":
            return nameOf(event.key ?? "") === name;
        case "purge":
            return isPurged(event.scope, event.names, purgeName(name));
        default:
            return false;
    }
}

function isPurged(scope: string, names: readonly string[], key: string): boolean {
    if (scope === "all") return true;
    if (scope === "prefix") return names.some((prefix) => key.startsWith(prefix));
    return scope === "keys" && names.includes(key);
}

interface FactsProps {
    object: CachedObject | null;
    localCopy: LocalCopy | null;
    history: readonly WireEvent[];
}

function Facts({ object, localCopy, history }: FactsProps) {
    const now = useDisplayedTime();
    const { state } = useView();
    const fill = history.find((event) => event.type === "fill");
    const prefetched = history.find((event) => event.type === "prefetch");
    return (
        <dl className="facts-list">
            <Fact name={`State on ${nodeName(state.self)}`} value={cacheState(localCopy, object)} />
            <Fact name={`Stored on ${nodeName(state.self)}`} value={storedAt(localCopy, now)} />
            <Fact
                name="Size"
                value={bytes(object?.size ?? (fill?.type === "fill" ? fill.bytes : null))}
            />
            <Fact
                name="Lifetime"
                value={object === null ? NO_DATA : describeLifetime(object, now)}
            />
            <Fact name="Cached on" value={nodeNames(object?.edges ?? []) || NO_DATA} />
            <Fact name="Hits" value={count(object?.requests ?? null)} />
            {object?.isUpload ? null : (
                <>
                    <Fact
                        name="Last fetch"
                        value={
                            fill?.type === "fill"
                                ? `${ago(fill.t, now)} from ${fill.from}, ${millis(fill.ms)}`
                                : NO_DATA
                        }
                    />
                    <Fact
                        name="Prefetch reason"
                        value={prefetched === undefined ? NO_DATA : prefetchReason(prefetched)}
                    />
                </>
            )}
            <Fact name="CRC-32C" value={object?.hash || NO_DATA} isCode />
        </dl>
    );
}

function cacheState(localCopy: LocalCopy | null, object: CachedObject | null): string {
    if (object === null) return NO_DATA;
    if (localCopy === null) return object.edges.length > 0 ? "cached on other nodes" : "not cached";
    return localCopy.fresh ? "fresh" : "stale";
}

function storedAt(localCopy: LocalCopy | null, now: number): string {
    if (localCopy === null || localCopy.storedAt === null) return NO_DATA;
    return `${ago(localCopy.storedAt, now)}, ${bytes(localCopy.bytes)}`;
}

function Fact({ name, value, isCode }: { name: string; value: string; isCode?: boolean }) {
    return (
        <div className={isCode ? "whole" : ""}>
            <dt>{name}</dt>
            <dd className={isCode ? "mono" : ""}>{value}</dd>
        </div>
    );
}

function History({ events }: { events: readonly WireEvent[] }) {
    const dashboard = useDashboard();
    const now = useDisplayedTime();
    if (events.length === 0) {
        return <Empty>The loaded events contain no fetches or purges of this object.</Empty>;
    }
    return (
        <ol aria-label="Events for this key">
            {events.map((event) => (
                <li key={event.seq}>
                    <button
                        type="button"
                        className="row-button"
                        title={`${exactTime(event.t)}: go to this event`}
                        onClick={() => dashboard.seekTo(event.seq)}
                    >
                        <span className="when">{ago(event.t, now)}</span>
                        <span className={`mark ${family(event)}`} />
                        <span className="says">
                            {nodeName(event.node)}: {describeEvent(event)}
                        </span>
                    </button>
                </li>
            ))}
        </ol>
    );
}
