import { useEffect, useState } from "react";
import { isObject } from "../api/wire";
import { bytes, count, nodeNames } from "../domain/format";
import { isConditional, nameOf } from "../domain/objectName";
import { type CachedObject, describeLifetime, readObjects } from "../domain/objects";
import { explainQuery } from "../screens/screens";
import { useDisplayedTime, useIsPresent, useLocation, useResource } from "../store/hooks";
import { linkTo, replaceQuery } from "../store/location";
import { Icon } from "./Icons";
import { Link } from "./Link";
import { Failed, Loading, OnlyLive } from "./PanelState";
import { TableScroll } from "./TableScroll";

const REFRESH_MS = 5_000;
const LISTED = 20;

// A search makes every node read all of its keys, so it waits for a pause in the typing and is
// seldom repeated.
const TYPING_MS = 300;
const SEARCH_REFRESH_MS = 30_000;

/** Lists the cluster's most requested objects, with a box that searches all stored objects. */
export function UrlTable() {
    const isPresent = useIsPresent();
    const typed = useLocation().query.get("q") ?? "";
    const [search, setSearch] = useState(typed.trim());
    useEffect(() => {
        const timer = setTimeout(() => setSearch(typed.trim()), TYPING_MS);
        return () => clearTimeout(timer);
    }, [typed]);
    if (!isPresent) return <OnlyLive />;
    return (
        <>
            <label className="search">
                <Icon name="search" size={16} />
                <span className="visually-hidden">Search URLs</span>
                <input
                    type="search"
                    data-filter=""
                    placeholder="Search all stored URLs, e.g. /product/*"
                    value={typed}
                    onChange={(event) => replaceQuery({ q: event.target.value })}
                />
            </label>
            <Results key={search} search={search} />
        </>
    );
}

function Results({ search }: { search: string }) {
    const { data, failure } = useResource(
        `/admin/top?${new URLSearchParams({ limit: String(LISTED + 1), search })}`,
        search === "" ? REFRESH_MS : SEARCH_REFRESH_MS,
    );
    if (failure?.status === 400) return <p className="calm">{failure.message}</p>;
    if (!isObject(data)) {
        return failure === null ? (
            <Loading what="Loading the objects" />
        ) : (
            <Failed what="the objects" failure={failure} />
        );
    }
    const found = readObjects(data);
    return (
        <>
            {found.length === 0 ? (
                <NoResult search={search} />
            ) : (
                <Table found={found.slice(0, LISTED)} />
            )}
            {search === "" ? null : found.length > LISTED ? (
                <p className="calm">More objects match. Enter more of the URL to see them.</p>
            ) : data.complete ? null : (
                <p className="calm">
                    Some nodes did not respond in time, so more objects may match.
                </p>
            )}
        </>
    );
}

function Table({ found }: { found: readonly CachedObject[] }) {
    return (
        <TableScroll label="URLs table">
            <table className="urls">
                <thead>
                    <tr>
                        <th scope="col">URL</th>
                        <th scope="col" className="number">
                            Hits
                        </th>
                        <th scope="col" className="number wide-only">
                            Size
                        </th>
                        <th scope="col" className="wide-only">
                            Nodes
                        </th>
                        <th scope="col">State</th>
                    </tr>
                </thead>
                <tbody>
                    {found.map((row) => (
                        <UrlRow key={row.key} object={row} />
                    ))}
                </tbody>
            </table>
        </TableScroll>
    );
}

function NoResult({ search }: { search: string }) {
    if (search === "") {
        return <p className="calm">Objects appear here after their first hits.</p>;
    }
    const isUrl = /^(\/|https?:\/\/)[^*]*$/i.test(search);
    return (
        <p className="calm">
            No stored object was found for “{search}”.{" "}
            {isUrl ? (
                <>
                    <Link href={linkTo("/explain", { url: search })}>Explain it</Link> to find out
                    whether it can be cached.
                </>
            ) : null}
        </p>
    );
}

function UrlRow({ object }: { object: CachedObject }) {
    const now = useDisplayedTime();
    const name = nameOf(object.key);
    const scheme = /^https:\/\//.exec(name)?.[0] ?? "";
    return (
        <tr>
            <th scope="row" className="url">
                <Link href={linkTo("/explain", explainQuery(object.key))} title={name}>
                    <code>
                        <span className="wide-only">{scheme}</span>
                        {name.slice(scheme.length)}
                    </code>
                </Link>
                {object.isUpload ? <small> upload</small> : null}
                {isConditional(object.key) ? <small> (conditional variant)</small> : null}
            </th>
            <td className="number">{count(object.requests)}</td>
            <td className="number wide-only">{bytes(object.size)}</td>
            <td className="wide-only">{nodeNames(object.edges)}</td>
            <td className="no-break">{describeLifetime(object, now)}</td>
        </tr>
    );
}
