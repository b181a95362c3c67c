import { useDeferredValue, useMemo, useState } from "react";
import type { WireEvent } from "../api/wire";
import { clock, count, exactTime, nodeNames } from "../domain/format";
import { type Entry, type Happening, happeningOf, latestEntries } from "../domain/happenings";
import { useArchive } from "../store/archive";
import { useDashboard, useLocation, useView } from "../store/hooks";
import { pushQuery } from "../store/location";
import { visit } from "../store/timeInUrl";
import { EventSign } from "./EventSign";
import { Panel } from "./Panel";
import { TextFilter } from "./TextFilter";

const PAGE = 100;
const MAX_ENTRIES = 4_000;
const NONE: readonly Entry[] = [];
const FILTERS = [
    ["", "All"],
    ["incident", "Incidents"],
    ["purge", "Purges"],
    ["deploy", "Deployments"],
    ["config", "Configuration"],
    ["leader,cluster", "Cluster"],
] as const;
const DAY = new Intl.DateTimeFormat("en-GB", { weekday: "long", day: "numeric", month: "long" });

/**
 * Lists the archived events of the last 90 days, grouped by day. Clicking an event opens the
 * overview at that time.
 */
export function Archive() {
    const { journal } = useDashboard();
    const { revision } = useView();
    const { query } = useLocation();
    const kinds = FILTERS.find(([each]) => each === query.get("kinds"))?.[0] ?? "";
    const text = useDeferredValue(query.get("q") ?? "");
    const [limit, setLimit] = useState(PAGE);
    // The search covers what the rows show, which includes words that the node does not store.
    const loaded = text === "" ? limit : MAX_ENTRIES;
    const page = useArchive(`${new URLSearchParams({ kinds, limit: String(loaded) })}`);
    // The node searches the events that are too old to be loaded.
    const search = new URLSearchParams({ kinds, q: text.trim(), limit: String(MAX_ENTRIES) });
    const isSearched = text !== "" && page.hasMore;
    const older = useArchive(isSearched ? `${search}` : null);
    const found = isSearched ? older.entries : NONE;
    const isLoading = page.isLoading || (isSearched && older.isLoading);
    const error = page.error || (isSearched ? older.error : "");
    // biome-ignore lint/correctness/useExhaustiveDependencies: the journal changes with `revision`.
    const archived = useMemo(() => journal.events.findLast(isArchived), [journal, revision]);
    // biome-ignore lint/correctness/useExhaustiveDependencies: only `archived` events change the rows.
    const rows = useMemo(
        () =>
            latestEntries([...page.entries, ...found], journal.events)
                .filter(({ kind }) => kinds === "" || kinds.includes(kind))
                .map((entry) => rowOf(entry, Math.max(entry.until, journal.state.t)))
                .filter((row) =>
                    `${row.text} ${row.note}`.toLowerCase().includes(text.trim().toLowerCase()),
                ),
        [journal, archived, page, found, kinds, text],
    );
    const days = [...Map.groupBy(rows.slice(0, limit), ({ t }) => DAY.format(t))];
    const hasMore = rows.length > limit || (page.hasMore && loaded < MAX_ENTRIES);
    const filters = (
        <>
            <fieldset className="chips plain">
                <legend className="visually-hidden">Event type</legend>
                {FILTERS.map(([each, name]) => (
                    <button
                        key={each}
                        type="button"
                        aria-pressed={each === kinds}
                        onClick={() => pushQuery({ kinds: each })}
                    >
                        {name}
                    </button>
                ))}
            </fieldset>
            <TextFilter />
        </>
    );
    return (
        <Panel title="Last 90 days" actions={filters} className="archive" padded>
            {error === "" ? null : <p role="alert">{error}</p>}
            {days.length > 0 || isLoading || error !== "" ? null : (
                <p className="calm">No matching events.</p>
            )}
            {days.map(([day, entries]) => (
                <div key={day}>
                    <h3>{day}</h3>
                    <ol className="latest">
                        {entries.map((row) => (
                            <Row key={row.key} row={row} />
                        ))}
                    </ol>
                </div>
            ))}
            {page.hasMore && limit === MAX_ENTRIES && !page.isLoading ? (
                <p className="soft">
                    Only the latest {count(MAX_ENTRIES)} events are loaded. Filter by type to see
                    older events.
                </p>
            ) : null}
            {hasMore && limit < MAX_ENTRIES ? (
                <button type="button" onClick={() => setLimit(Math.min(MAX_ENTRIES, limit * 3))}>
                    Load older
                </button>
            ) : null}
        </Panel>
    );
}

function isArchived({ type }: WireEvent): boolean {
    return type === "archived";
}

interface ArchiveRow extends Happening {
    key: string;
}

function rowOf(entry: Entry, now: number): ArchiveRow {
    const happening = happeningOf(entry, now);
    const seen = entry.kind === "incident" ? `, seen by ${nodeNames(entry.nodes)}` : "";
    return { ...happening, note: happening.note + seen, key: `${entry.id} ${entry.since}` };
}

function Row({ row: { kind, text, note, t, shownAt } }: { row: ArchiveRow }) {
    const dashboard = useDashboard();
    return (
        <li>
            <button
                type="button"
                onClick={() => visit(dashboard, shownAt, "/overview")}
                title={`${exactTime(t)}: go to this moment`}
            >
                <time dateTime={new Date(t).toISOString()}>{clock(t)}</time>
                <EventSign kind={kind} />
                <span className="says">
                    {text}
                    <small>{note}</small>
                </span>
            </button>
        </li>
    );
}
