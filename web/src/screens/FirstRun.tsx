import { type ReactNode, useState } from "react";
import { Command, CopyButton } from "../components/CopyButton";
import { firstSteps } from "../domain/firstRun";
import { millis, nodeName } from "../domain/format";
import { readRoutes } from "../domain/objects";
import { shortOrigin } from "../domain/routes";
import { useResource, useView } from "../store/hooks";
import "../styles/first-run.css";

const REFRESH_MS = 2_000;

const ORIGINS = `origins:
  - { pattern: "**", origin: "http://127.0.0.1:9000", default-ttl: 10m }`;

/** Three steps to the first hit, in the order in which they have to happen. The node ticks them. */
export function FirstRun({ onEnd }: { onEnd: () => void }) {
    const { state } = useView();
    const { data } = useResource("/admin/origins", REFRESH_MS);
    const routes = data === null ? state.origins : readRoutes(data);
    const origin = routes[0]?.origins[0] ?? null;
    const { hasRequest, hasHit } = firstSteps(state);
    const [responses, setResponses] = useState<readonly string[]>([]);
    const done = hasHit ? 3 : hasRequest ? 2 : origin === null ? 0 : 1;
    const url = `${window.location.origin}/`;
    const again = (
        <SendRequest url={url} onResponse={(text) => setResponses([...responses, text])} />
    );
    return (
        <div className="first-run">
            <h1 className="headline">
                <span>
                    {hasHit ? "That was a hit." : "Your cache is running."}{" "}
                    <em>
                        {hasHit
                            ? `Point your site's traffic at port ${window.location.port || 443}.`
                            : "Three steps to the first hit."}
                    </em>
                </span>
            </h1>
            <ol>
                <Step
                    number={1}
                    done={done}
                    title="Add an origin"
                    text="The server that has your site."
                    result={`${origin ?? "An origin"} is configured`}
                >
                    <p>
                        Save these lines as <code>origins.yaml</code> with its address, and apply
                        them:
                    </p>
                    <div className="lines">
                        <pre>{ORIGINS}</pre>
                        <CopyButton text={ORIGINS} />
                    </div>
                    <Command line="neuroctl config apply origins.yaml" />
                </Step>
                <Step
                    number={2}
                    done={done}
                    title="Send a request"
                    text="Any page of your site will do. The first one comes from the origin."
                    result={responses[0] ?? "The origin answered"}
                >
                    {again}
                </Step>
                <Step
                    number={3}
                    done={done}
                    title="See the hit"
                    text="Send the same request again. This time the origin is not asked."
                    result={responses[1] ?? "Served without the origin"}
                >
                    {again}
                </Step>
                <li className="last">
                    <button type="button" className={hasHit ? "primary" : "quiet"} onClick={onEnd}>
                        {hasHit ? "Open the overview" : "Skip"}
                    </button>
                </li>
            </ol>
            <Way
                done={done}
                node={nodeName(state.self)}
                origin={origin === null ? "none yet" : shortOrigin(origin)}
            />
        </div>
    );
}

interface StepProps {
    number: number;
    /** The number of steps that are done. */
    done: number;
    title: string;
    text: string;
    result: string;
    children: ReactNode;
}

function Step({ number, done, title, text, result, children }: StepProps) {
    const isDone = number <= done;
    const isNow = number === done + 1;
    return (
        <li
            className={isDone ? "done" : isNow ? "now" : ""}
            aria-current={isNow ? "step" : undefined}
        >
            <i>{isDone ? "✓" : number}</i>
            <div>
                <h2>{title}</h2>
                <p className={isDone ? "good" : ""}>{isDone ? result : text}</p>
                {isNow ? children : null}
            </div>
        </li>
    );
}

interface SendRequestProps {
    url: string;
    onResponse: (text: string) => void;
}

function SendRequest({ url, onResponse }: SendRequestProps) {
    const [failure, setFailure] = useState("");
    const send = async () => {
        const begin = performance.now();
        // The browser's own cache must not respond, nor make the edge ask the origin again.
        const headers = { "cache-control": "max-age=86400", pragma: "none" };
        const response = await fetch(url, { cache: "no-store", headers }).catch(() => null);
        const ms = millis(performance.now() - begin);
        if (response?.ok) onResponse(`${response.status} in ${ms}`);
        setFailure(
            response === null
                ? "The node did not answer."
                : response.ok
                  ? ""
                  : `The answer was ${response.status}. Does the origin run?`,
        );
    };
    return (
        <>
            <div className="lines">
                <code>curl -i {url.replace("//neurocache-ui.", "//")}</code>
                <button type="button" onClick={() => void send()}>
                    Send it
                </button>
            </div>
            <p role="status" className="bad">
                {failure}
            </p>
        </>
    );
}

function Way({ done, node, origin }: { done: number; node: string; origin: string }) {
    const places = [
        { x: 5, name: "You", text: done < 2 ? "no request yet" : "served", isOn: done >= 2 },
        { x: 255, name: node, text: done < 2 ? "empty" : "1 object", isOn: true },
        { x: 505, name: "Origin", text: origin, isOn: done >= 1 },
    ];
    return (
        <svg viewBox="0 0 640 320" className="way" aria-hidden="true">
            <path className={done >= 2 ? "hit on" : ""} d="M135 160H255" />
            <path className={done === 2 ? "origin on" : ""} d="M385 160H505" />
            {places.map(({ x, name, text, isOn }) => (
                <g key={x} className={isOn ? "on" : ""} transform={`translate(${x} 118)`}>
                    <rect width="130" height="84" rx="10" />
                    <text className="name" x="18" y="38">
                        {name}
                    </text>
                    <text x="18" y="59">
                        {text}
                    </text>
                </g>
            ))}
        </svg>
    );
}
