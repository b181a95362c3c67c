import { type FormEvent, useEffect, useState } from "react";
import { CopyButton } from "../components/CopyButton";
import { Link } from "../components/Link";
import { Empty, Failed, Loading } from "../components/PanelState";
import { StatusSign, type Tone } from "../components/StatusSign";
import { addressed } from "../domain/commands";
import {
    countOutcomes,
    type Explanation,
    type RequestOutcome,
    readExplanation,
} from "../domain/explanation";
import { ago, bytes, count, nodeName } from "../domain/format";
import { isTruncated, nameOf, visiblePrefix } from "../domain/objectName";
import { shortOrigin } from "../domain/routes";
import { shortNames } from "../domain/siteTraffic";
import { useDisplayedTime, useLocation, useResource, useView } from "../store/hooks";
import { linkTo, navigate } from "../store/location";
import { useSiteTraffic } from "../store/siteTraffic";
import { explainQuery, OBJECT_PATH } from "./screens";
import "../styles/explain.css";

const REFRESH_MS = 3_000;
const SHOWN_EXAMPLES = 3;

const TONES: Readonly<Record<Explanation["verdict"], Tone>> = {
    cached: "good",
    "not-cached": "warn",
    failing: "bad",
    unknown: "unknown",
};

const NAMES: Readonly<Record<RequestOutcome, string>> = {
    hit: "Hit",
    peer: "Peer",
    stale: "Stale",
    origin: "Origin",
    error: "Error",
};

export function ExplainScreen() {
    const url = useLocation().query.get("url") ?? "";
    return (
        <>
            <Question url={url} />
            {url === "" ? null : <Answer url={url} />}
        </>
    );
}

function Question({ url }: { url: string }) {
    const [text, setText] = useState(url);
    // The form stays in place when the URL changes, so that it keeps the focus.
    useEffect(() => setText(url), [url]);
    const onSubmit = (event: FormEvent) => {
        event.preventDefault();
        if (text.trim() !== "") navigate(linkTo("/explain", { url: text.trim() }));
    };
    return (
        <form className="ask" onSubmit={onSubmit}>
            <h1>
                <label htmlFor="explain-url">Is this URL cached, and why?</label>
            </h1>
            <div>
                <input
                    id="explain-url"
                    type="text"
                    inputMode="url"
                    value={text}
                    placeholder="https://example.com/page"
                    spellCheck={false}
                    autoComplete="off"
                    onChange={(event) => setText(event.target.value)}
                />
                <button type="submit" className="primary">
                    Explain
                </button>
            </div>
            <Examples />
        </form>
    );
}

/** Suggests the most requested URLs as examples to explain. */
function Examples() {
    const paths = useSiteTraffic({ limit: String(SHOWN_EXAMPLES) }).traffic?.paths ?? [];
    const labels = shortNames(paths);
    if (paths.length === 0) return null;
    return (
        <p>
            Try
            {paths.map(({ name, example }, i) => (
                <Link key={name} href={linkTo("/explain", explainQuery(example))}>
                    {labels[i]}
                </Link>
            ))}
        </p>
    );
}

function Answer({ url }: { url: string }) {
    const view = useView();
    const isLive = view.source.kind === "live" && view.isLive;
    const path = isLive ? `/admin/explain?url=${encodeURIComponent(url)}` : null;
    const { data, failure, isLoading } = useResource(path, REFRESH_MS);
    const explanation = readExplanation(data);
    if (!isLive) {
        return <Empty>Explanations are only available in the live view. Press L to go live.</Empty>;
    }
    if (failure?.status === 400) return <p className="state">{failure.message}</p>;
    if (failure !== null && explanation === null)
        return <Failed what="the explanation" failure={failure} />;
    if (isLoading || explanation === null) return <Loading what="Loading the explanation" />;
    const name = nameOf(explanation.key);
    if (explanation.verdict === "unknown" && (visiblePrefix(name) !== null || isTruncated(name))) {
        return <Incomplete name={name} />;
    }
    return (
        <>
            <section className="verdict">
                <h2 className={TONES[explanation.verdict]}>
                    <StatusSign tone={TONES[explanation.verdict]} />
                    {explanation.title}
                </h2>
                <p>{explanation.text}</p>
                {name === url ? null : <code>{name}</code>}
            </section>
            {explanation.isUpload ? (
                <Holders edges={explanation.edges} />
            ) : (
                <Chain explanation={explanation} />
            )}
            <div className="answer">
                <Change change={explanation.change} />
                <LastResponse explanation={explanation} />
                <Forecast forecast={explanation.forecast} />
                <Rules rules={explanation.rules} />
            </div>
            <Requests outcomes={explanation.outcomes} />
            <ObjectLink name={name} />
        </>
    );
}

/** Shown instead of "No request yet" when the URL was shortened or redacted. */
function Incomplete({ name }: { name: string }) {
    const isCut = isTruncated(name);
    return (
        <>
            <section className="verdict">
                <h2>
                    <StatusSign tone="unknown" />
                    This URL is incomplete
                </h2>
                <p>
                    {isCut
                        ? "This URL was shortened for display. Enter the full URL above."
                        : "The dashboard hides values that may be secret. Replace REDACTED above with the value that visitors send."}
                </p>
            </section>
            {isCut ? null : <ObjectLink name={name} />}
        </>
    );
}

function ObjectLink({ name }: { name: string }) {
    return (
        <p className="more">
            <Link href={linkTo(OBJECT_PATH, { url: name })}>Copies, past events and actions</Link>
        </p>
    );
}

/** Stands in for the chain, because an upload has no route and no origin. */
function Holders({ edges }: Pick<Explanation, "edges">) {
    return <p className="holders">It is stored on {holdersOf(edges).join(", ")}.</p>;
}

function holdersOf(edges: Explanation["edges"]): string[] {
    return edges.filter((edge) => edge.stored).map((edge) => nodeName(edge.id));
}

interface Step {
    label: string;
    value: string;
    detail?: string;
    note?: string;
}

/**
 * The steps that can determine whether a URL is cached, in the order in which they are displayed.
 */
const DECIDERS = ["route", "origin", "response", "cache"];

function Chain({ explanation }: { explanation: Explanation }) {
    const now = useDisplayedTime();
    const { of } = explanation.decidedBy;
    const decides = DECIDERS.indexOf(of === "request" ? "response" : of);
    const steps = [
        routeStep(explanation),
        originStep(explanation, now),
        headerStep(explanation),
        storedStep(explanation),
    ];
    return (
        <ol className={`chain ${TONES[explanation.verdict]}`}>
            {steps.map((step, index) => (
                <li key={step.label} className={index === decides ? "decides" : ""}>
                    <small>{step.label}</small>
                    <strong>{step.value}</strong>
                    {step.detail ? <code>{step.detail}</code> : null}
                    {step.note ? <small>{step.note}</small> : null}
                </li>
            ))}
        </ol>
    );
}

function routeStep({ route }: Explanation): Step {
    if (route === null) return { label: "Route", value: "No match" };
    const file = route.file.split("/").pop() ?? "";
    return {
        label: "Route",
        value: `${route.pattern} matched`,
        detail: route.origins.map(shortOrigin).join(", "),
        note: route.line === 0 ? file : `${file}, line ${route.line}`,
    };
}

function originStep({ origin }: Explanation, now: number): Step {
    if (origin === null) return { label: "Origin", value: "Not contacted yet" };
    if (origin.error !== "") {
        return {
            label: "Origin",
            value: "No response",
            detail: origin.error,
            note: `last tried ${ago(origin.time, now)}`,
        };
    }
    return {
        label: "Origin",
        value: origin.status === 304 ? "304, unchanged" : String(origin.status),
        detail: origin.took === null ? "" : `${count(origin.took)} ms`,
        note: `${origin.address === "" ? "" : `from ${origin.address}, `}${ago(origin.time, now)}`,
    };
}

function headerStep({ decidedBy }: Explanation): Step {
    const label = "Deciding header";
    if (decidedBy.field === "") return { label, value: "None" };
    return {
        label,
        value: decidedBy.field,
        detail: decidedBy.value,
        note: decidedBy.of === "request" ? "sent by the visitor" : "",
    };
}

function storedStep({ stored, edges }: Explanation): Step {
    const holders = holdersOf(edges);
    return {
        label: "Stored",
        value: holders.length > 0 ? "Yes" : "No",
        detail: stored === null ? "" : bytes(stored.bytes),
        note: holders.length > 0 ? `on ${holders.join(", ")}` : "",
    };
}

function Change({ change }: Pick<Explanation, "change">) {
    const line = addressed(change.line, useView().state, window.location.host);
    return (
        <section>
            <h2>What to change</h2>
            <p>{change.text}</p>
            {change.line === "" ? null : (
                <div className="line">
                    <code>{line}</code>
                    <CopyButton text={line} />
                </div>
            )}
            {change.place === "" ? null : <small>{change.place}</small>}
        </section>
    );
}

function LastResponse({ explanation }: { explanation: Explanation }) {
    const { response, decidedBy, node } = explanation;
    if (response.length === 0) return null;
    return (
        <section>
            <h2>
                Last response <small>by {nodeName(node)}</small>
            </h2>
            <dl className="headers">
                {response.map(({ name, value }) => (
                    <div
                        key={name}
                        className={
                            decidedBy.of === "response" && name === decidedBy.field ? "decides" : ""
                        }
                    >
                        <dt>{name.toLowerCase()}</dt>
                        <dd>{value}</dd>
                    </div>
                ))}
            </dl>
        </section>
    );
}

function Forecast({ forecast }: Pick<Explanation, "forecast">) {
    if (forecast === null) return null;
    return (
        <section data-testid="forecast">
            <h2>Forecast</h2>
            <p>{forecast.text}</p>
            <p>
                <strong>{forecast.decision}</strong>
            </p>
        </section>
    );
}

function Rules({ rules }: Pick<Explanation, "rules">) {
    if (rules.length === 0) return null;
    return (
        <section>
            <h2>Rules that apply</h2>
            <dl className="headers">
                {rules.map(({ place, text }) => (
                    <div key={place + text}>
                        <dt>{place}</dt>
                        <dd>{text}</dd>
                    </div>
                ))}
            </dl>
        </section>
    );
}

function Requests({ outcomes }: Pick<Explanation, "outcomes">) {
    if (outcomes.length === 0) return null;
    return (
        <section className="requests">
            <h2>
                {outcomes.length === 1 ? "Last request" : `Last ${outcomes.length} requests`}
                {countOutcomes(outcomes).map(({ outcome, requests }) => (
                    <small key={outcome}>
                        <i className={`key ${outcome}`} /> {NAMES[outcome]} {requests}
                    </small>
                ))}
            </h2>
            <div aria-hidden="true">
                {outcomes.map((outcome, index) => (
                    // biome-ignore lint/suspicious/noArrayIndexKey: requests have no ID to use as a key.
                    <i key={index} className={outcome} />
                ))}
            </div>
        </section>
    );
}
