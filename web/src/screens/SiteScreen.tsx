import { useState } from "react";
import type { Action } from "../api/actions";
import type { Change } from "../api/config";
import { ActionDialog } from "../components/ActionDialog";
import { Audits, useAudits } from "../components/Audit";
import { ChangeDialog } from "../components/ChangeDialog";
import { Findings } from "../components/Findings";
import { Link } from "../components/Link";
import { MissingNodes } from "../components/MissingNodes";
import { Empty, Failed, Loading } from "../components/PanelState";
import { CurrentProblems } from "../components/Problems";
import { PurgeDialog } from "../components/PurgeDialog";
import { Certificate, SiteCard } from "../components/SiteCard";
import { SiteChanges } from "../components/SiteChanges";
import { SiteDialog } from "../components/SiteDialog";
import { TableScroll } from "../components/TableScroll";
import { TopList } from "../components/TopList";
import { removeSite } from "../domain/changes";
import { bytes, count, duration } from "../domain/format";
import {
    describeSavings,
    type ListName,
    MEASURES,
    type Measure,
    type Site,
    type SiteTraffic,
    sharePercent,
    shortNames,
    siteName,
    totalOf,
} from "../domain/siteTraffic";
import { useFindings } from "../store/findings";
import { useLocation } from "../store/hooks";
import { linkTo, pushQuery } from "../store/location";
import { useSiteTraffic } from "../store/siteTraffic";
import { explainQuery } from "./screens";
import "../styles/site.css";

const WINDOWS = { "5m": "5 min", "1h": "1 h", "24h": "24 h", "7d": "7 d", "30d": "30 d" };
const PERIODS = {
    "5m": "5 minutes",
    "1h": "hour",
    "24h": "24 hours",
    "7d": "7 days",
    "30d": "30 days",
};
const LIMITS = { "10": "Top 10", "100": "Top 100" };

/**
 * The ranked lists. Clicking a row sets the query parameter named by `filter`, which restricts all
 * lists to that row's requests.
 */
const LISTS = [
    { name: "paths", title: "Paths", filter: "url" },
    { name: "clients", title: "Clients", filter: "client" },
    { name: "agents", title: "User agents", filter: "agent" },
    { name: "statuses", title: "Statuses", filter: "status" },
    { name: "reasons", title: "Why requests reach the origin", filter: "reason" },
] as const;

const REASONS = new Map([
    ["expired", "Expired"],
    ["uncacheable", "Not cacheable"],
    ["first", "First request for the URL"],
    ["variant", "First request for a variant"],
    ["purged", "Purged"],
    ["evicted", "Evicted"],
]);

/** Returns `value` if it is one of the choices, and the default value `usual` otherwise. */
function chosen<T extends string>(value: string | null, choices: Record<T, unknown>, usual: T): T {
    return value !== null && Object.hasOwn(choices, value) ? (value as T) : usual;
}

/**
 * The Sites page, which shows the traffic of each site over time and ranks the top paths and
 * clients, for one site or for all sites.
 */
export function SiteScreen() {
    const { query } = useLocation();
    const site = query.get("site") ?? "";
    const last = chosen(query.get("last"), WINDOWS, "1h");
    const by = chosen(query.get("by"), MEASURES, "requests");
    const limit = chosen(query.get("top"), LIMITS, "10");
    const filters = Object.fromEntries(
        [...query].filter(([name]) => LISTS.some(({ filter }) => filter === name)),
    );
    const polled = useSiteTraffic({ site, window: last, by, limit, history: "true", ...filters });
    const audits = useAudits(site);
    const found = useFindings(site);
    const { traffic, failure } = polled;
    const only = traffic?.sites.length === 1 ? traffic.sites[0] : undefined;
    const withCards = traffic?.sites.filter(({ history }) => history.length > 0) ?? [];
    // The page owns these dialogs, because they must outlast a site's card to offer an undo.
    const [edited, setEdited] = useState<string | null>(null);
    const [change, setChange] = useState<Change | null>(null);
    const close = () => {
        setEdited(null);
        setChange(null);
        polled.refresh();
    };
    return (
        <>
            <div className="title-row">
                <h1>{only === undefined ? "Sites" : siteName(only.site)}</h1>
                {site === "" ? null : <Link href={linkTo("/sites", { last })}>All sites</Link>}
                <div className="end">
                    <Choice label="Period" name="last" value={last} choices={WINDOWS} />
                </div>
            </div>
            {polled.isPresent ? <CurrentProblems found={found} sites={withCards} /> : null}
            {!polled.isPresent ? (
                <p className="calm">
                    <span>
                        This page shows only live data. The{" "}
                        <Link href={linkTo("/overview")}>overview</Link> shows the traffic at the
                        selected time.
                    </span>
                </p>
            ) : failure?.status === 404 && site !== "" ? (
                <div className="site">
                    <Empty>No site is configured for the host {site}.</Empty>
                    <SiteChanges site="" onAdd={() => setEdited("")} onChosen={setChange} />
                </div>
            ) : failure !== null ? (
                <Failed what="the traffic" failure={failure} />
            ) : traffic === null ? (
                <Loading what="Loading the traffic" />
            ) : null}
            {traffic === null ? null : (
                <div className="site" aria-busy={polled.isLoading}>
                    {/* An observed site has no hits, so its report matters more than its charts. */}
                    <Audits
                        audits={audits.filter((each) => each.observing)}
                        showsNames={traffic.sites.length > 1}
                    />
                    <Sites
                        traffic={traffic}
                        last={last}
                        onChange={setEdited}
                        onRemove={setChange}
                    />
                    <Saved traffic={traffic} period={PERIODS[last]} />
                    <SiteChanges
                        site={only?.site ?? ""}
                        onAdd={() => setEdited("")}
                        onChosen={setChange}
                    />
                    <Audits
                        audits={audits.filter((each) => !each.observing)}
                        showsNames={traffic.sites.length > 1}
                    />
                    <section aria-label="Findings">
                        {found.shown.length > 0 ? <h2>Findings</h2> : null}
                        <Findings found={found} />
                    </section>

                    <div className="title-row">
                        <Choice label="Rank by" name="by" value={by} choices={TITLES} />
                        <span className="soft">in the last {duration(traffic.seconds * 1000)}</span>
                        <Filters filters={filters} />
                        <div className="end wide-only">
                            {" "}
                            <Choice label="Rows" name="top" value={limit} choices={LIMITS} />
                        </div>
                    </div>
                    <Lists traffic={traffic} by={by} />
                </div>
            )}
            <SiteDialog site={edited} onClose={close} />
            <ChangeDialog change={change} onClose={close} />
        </>
    );
}

const TITLES = Object.fromEntries(Object.entries(MEASURES).map(([by, { title }]) => [by, title]));

interface ChoiceProps {
    label: string;
    /** The name of the query parameter that stores the selected value. */
    name: string;
    value: string;
    choices: Record<string, string>;
}

function Choice({ label, name, value, choices }: ChoiceProps) {
    return (
        <fieldset className="plain choice" aria-label={label}>
            {Object.entries(choices).map(([each, text]) => (
                <button
                    key={each}
                    type="button"
                    aria-pressed={each === value}
                    onClick={() => pushQuery({ [name]: each })}
                >
                    {text}
                </button>
            ))}
        </fieldset>
    );
}

function Saved({ traffic, period }: { traffic: SiteTraffic; period: string }) {
    return (
        <>
            <p className="savings" data-testid="saved">
                {traffic.sites.length === 0
                    ? "No sites are configured yet."
                    : describeSavings(totalOf(traffic.sites), period)}
            </p>
            <MissingNodes nodes={traffic.missing_nodes} />
        </>
    );
}

interface SitesProps {
    traffic: SiteTraffic;
    last: keyof typeof PERIODS;
    onChange: (site: string) => void;
    onRemove: (removal: Change) => void;
}

/** Shows a card for each of the busiest sites, and a table of any remaining sites. */
function Sites({ traffic, last, onChange, onRemove }: SitesProps) {
    const { sites } = traffic;
    const [purging, setPurging] = useState<Site>();
    const [action, setAction] = useState<Action | null>(null);
    const charted = sites.filter(({ history }) => history.length > 0);
    const others = sites.filter(({ history }) => history.length === 0);
    // Sort the cards by name, so that they do not swap places as the traffic changes.
    charted.sort((a, b) => a.site.localeCompare(b.site));
    return (
        <>
            {charted.map((each) => (
                <SiteCard
                    key={each.site}
                    site={each}
                    href={sites.length === 1 ? null : linkTo("/sites", { site: each.site, last })}
                    period={PERIODS[last]}
                    onPurge={() => setPurging(each)}
                    onChange={() => onChange(each.site)}
                    onRemove={() => onRemove(removeSite(each.hosts))}
                />
            ))}
            {others.length === 0 ? null : <SiteTable sites={others} last={last} />}
            <PurgeDialog
                isOpen={purging !== undefined}
                site={purging}
                onClose={() => setPurging(undefined)}
                onChosen={setAction}
            />
            <ActionDialog action={action} onClose={() => setAction(null)} />
        </>
    );
}

function SiteTable({ sites, last }: { sites: readonly Site[]; last: string }) {
    return (
        <TableScroll label="Sites table">
            <table className="sites">
                <thead>
                    <tr>
                        <th scope="col">Site</th>
                        <th scope="col" className="number">
                            From the cache
                        </th>
                        <th scope="col" className="wide-only">
                            Largest obstacle
                        </th>
                        <th scope="col" className="number wide-only">
                            Origin requests
                        </th>
                        <th scope="col" className="number wide-only">
                            Requests
                        </th>
                        <th scope="col" className="number wide-only">
                            Errors
                        </th>
                        <th scope="col" className="number wide-only">
                            Sent
                        </th>
                        <th scope="col" className="number wide-only">
                            Saved
                        </th>
                        <th scope="col">Certificate</th>
                    </tr>
                </thead>
                <tbody>
                    {sites.map((each) => (
                        <tr key={each.site} className="no-break">
                            <th scope="row">
                                <Link href={linkTo("/sites", { site: each.site, last })}>
                                    {siteName(each.site)}
                                </Link>
                            </th>
                            <td className="number">{sharePercent(each.share)}</td>
                            <td className="wide-only">{each.pages.obstacle?.title}</td>
                            <td className="number wide-only">{count(each.origin)}</td>
                            <td className="number wide-only">{count(each.requests)}</td>
                            <td className="number wide-only">{count(each.errors)}</td>
                            <td className="number wide-only">{bytes(each.bytes)}</td>
                            <td className="number wide-only">{bytes(each.body_savings.total)}</td>
                            <td>
                                <Certificate site={each} />
                            </td>
                        </tr>
                    ))}
                </tbody>
            </table>
        </TableScroll>
    );
}

/** Returns a link to this page with one filter set to `value`, or removed if `value` is null. */
function filtered(query: URLSearchParams, name: string, value: string | null): string {
    const others = Object.fromEntries([...query].filter(([each]) => each !== name));
    return linkTo("/sites", value === null ? others : { ...others, [name]: value });
}

function Filters({ filters }: { filters: Record<string, string> }) {
    const { query } = useLocation();
    return (
        <div className="chips">
            {Object.entries(filters).map(([name, value]) => (
                <Link key={name} className="button" href={filtered(query, name, null)}>
                    <span className="visually-hidden">Remove the filter </span>
                    {name} <code>{value || "none"}</code> <span aria-hidden="true">✕</span>
                </Link>
            ))}
        </div>
    );
}

function textOf(list: ListName, name: string): string {
    if (list === "reasons") return REASONS.get(name) ?? name;
    return list === "statuses" && name === "0" ? "Client disconnected" : name || "None";
}

function Lists({ traffic, by }: { traffic: SiteTraffic; by: Measure }) {
    const { query } = useLocation();
    // Compute the total from the status list, because every request has exactly one status and
    // there are few distinct statuses.
    const total = traffic.statuses.reduce((sum, each) => sum + each[MEASURES[by].field], 0);
    const paths = shortNames(traffic.paths);
    const lists = LISTS.map(({ name: list, title, filter }) => (
        <TopList
            key={list}
            title={title}
            entries={traffic[list]}
            by={by}
            total={total}
            label={({ name, example }, i) => (
                <>
                    <Link href={filtered(query, filter, name)} title={name}>
                        {list === "paths" ? <code>{paths[i]}</code> : textOf(list, name)}
                    </Link>
                    {list === "paths" ? (
                        <Link href={linkTo("/explain", explainQuery(example))}>
                            Explain<span className="visually-hidden"> {paths[i]}</span>
                        </Link>
                    ) : null}
                </>
            )}
        />
    ));
    return (
        <>
            <div className="two">{lists.slice(0, 2)}</div>
            <div className="two">
                {lists[2]}
                <div>{lists.slice(3)}</div>
            </div>
            <p className="chips soft">
                <i className="key hit" /> cache <i className="key origin" /> origin
                <i className="key error" /> error <i className="key local" /> redirected, rejected
                or abandoned
                <span className="end">
                    Click a row to see only its requests.{" "}
                    {traffic.estimated ? " The lists are estimated from a sample." : null}
                </span>
            </p>
        </>
    );
}
