import { type ReactNode, useState } from "react";
import type { Change } from "../api/config";
import { ChangeDialog } from "../components/ChangeDialog";
import { Command } from "../components/CopyButton";
import { FindingActions } from "../components/Findings";
import { Link } from "../components/Link";
import { CurrentProblems } from "../components/Problems";
import { MissingCertificate } from "../components/SiteCard";
import { SiteDialog } from "../components/SiteDialog";
import { awaitsPageHit, firstObstacle, firstSteps, visitCommand } from "../domain/firstRun";
import { nodeName } from "../domain/format";
import { shortOrigin } from "../domain/routes";
import type { Finding } from "../domain/siteTraffic";
import { useFindings } from "../store/findings";
import { useCanModify, useView } from "../store/hooks";
import { linkTo } from "../store/location";
import { useSiteTraffic } from "../store/siteTraffic";
import "../styles/first-run.css";

/**
 * Guides a new user through the three steps to the first cache hit. Each step is checked off
 * automatically when the node reports that it is complete, and an obstacle is shown as soon as the node knows it.
 */
export function FirstRun({ onEnd }: { onEnd: () => void }) {
    const { state } = useView();
    const canModify = useCanModify();
    const found = useFindings("");
    const { traffic, refresh } = useSiteTraffic({ window: "24h", limit: "1" });
    const [edited, setEdited] = useState<string | null>(null);
    const [change, setChange] = useState<Change | null>(null);
    const close = () => {
        setEdited(null);
        setChange(null);
        refresh();
    };

    // The busiest site comes first, and is the one that the operator is trying.
    const sites = traffic?.sites ?? [];
    const tried = sites.find(({ hosts }) => hosts.some(({ origins }) => origins.length > 0));
    const site = tried?.hosts[0];
    const origin = site?.origins[0] ?? state.origins[0]?.origins[0] ?? null;
    const obstacle = tried === undefined ? null : firstObstacle(tried);
    const steps = firstSteps(state);
    // A hit for a style or an image does not mean that the site's pages are cached.
    const hasHit = steps.hasHit && obstacle === null && !(tried && awaitsPageHit(tried));
    const hasRequest = steps.hasRequest || obstacle !== null;

    const done = hasHit ? 3 : origin === null ? 0 : hasRequest ? 2 : 1;
    // If no site is configured, routes are served on the same port as the dashboard.
    const url = site?.url ?? `${window.location.origin.replace("//neurocache-ui.", "//")}/`;
    const isTrusted = (site?.expires_ms ?? 0) > 0;
    const lastUrl = tried?.pages.obstacle?.url ?? url;
    const outlook =
        obstacle === null ? "Get your first hit in three steps." : "Your pages are not cached yet.";
    return (
        <div className="first-run">
            <h1 className="headline">
                <span>
                    {hasHit ? "That was a hit." : "Your cache is running."}{" "}
                    <em>{hasHit ? "Your site is cached." : outlook}</em>
                </span>
            </h1>
            <CurrentProblems found={found} sites={sites} />
            <ol>
                <Step
                    number={1}
                    done={done}
                    title="Add your site"
                    text="You need its host name, and the server or folder that it comes from."
                    result={`${origin ?? "An origin"} is configured`}
                    afterward={
                        <>
                            {sites.map((each) => (
                                <MissingCertificate key={each.site} hosts={each.hosts} />
                            ))}
                            {canModify && site !== undefined ? (
                                <div className="buttons">
                                    <button type="button" onClick={() => setEdited(site.host)}>
                                        Change…
                                    </button>
                                    <button type="button" onClick={() => setEdited("")}>
                                        Add a site
                                    </button>
                                </div>
                            ) : null}
                        </>
                    }
                >
                    {canModify ? (
                        <div className="buttons">
                            <button type="button" className="primary" onClick={() => setEdited("")}>
                                Add a site
                            </button>
                        </div>
                    ) : (
                        <p>To add it here, sign in with an admin token.</p>
                    )}
                    <p>
                        To try an application on this machine only, restart the node like this, then
                        open the dashboard link that it prints:
                    </p>
                    <Command line="neurod localhost:3000" />
                </Step>
                <Step
                    number={2}
                    done={done}
                    title="Send a request"
                    text="Any page of your site will do."
                    result="A request has arrived"
                >
                    <OpenSite url={url} isTrusted={isTrusted} />
                </Step>
                <Step
                    number={3}
                    done={done}
                    title="See the hit"
                    text={
                        obstacle === null
                            ? "Send the same request again. Most pages take two or three visits. If something keeps the page from being cached, it appears here."
                            : "Follow this advice, and then send the request two or three more times."
                    }
                    result="Served from the cache"
                >
                    {obstacle === null ? null : (
                        <Obstacle obstacle={obstacle} onChosen={setChange} />
                    )}
                    <OpenSite url={url} isTrusted={isTrusted} />
                    {obstacle === null ? (
                        <p>
                            Still no hit?{" "}
                            <Link href={linkTo("/explain", { url: lastUrl })}>Explain</Link> says
                            why, and what to change.
                        </p>
                    ) : null}
                </Step>
                <li className="last">
                    <button type="button" className={hasHit ? "primary" : "quiet"} onClick={onEnd}>
                        {hasHit ? "Show my sites" : "Skip"}
                    </button>
                </li>
            </ol>
            <Way
                done={done}
                node={nodeName(state.self)}
                origin={origin === null ? "none yet" : shortOrigin(origin)}
            />
            <SiteDialog site={edited} onClose={close} />
            <ChangeDialog change={change} onClose={close} />
        </div>
    );
}

function Obstacle({
    obstacle,
    onChosen,
}: {
    obstacle: Finding;
    onChosen: (change: Change) => void;
}) {
    return (
        <div className="notice" data-testid="obstacle">
            <strong>{obstacle.title}</strong>
            <p className="soft">{obstacle.text}</p>
            <div className="buttons">
                <FindingActions finding={obstacle} onChosen={onChosen} />
            </div>
        </div>
    );
}

interface StepProps {
    number: number;
    /** The number of completed steps. */
    done: number;
    title: string;
    text: string;
    result: string;
    /** What the step shows once it is complete. */
    afterward?: ReactNode;
    children: ReactNode;
}

function Step({ number, done, title, text, result, afterward, children }: StepProps) {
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
                {isDone ? afterward : null}
            </div>
        </li>
    );
}

/**
 * Shows a link and a curl command for requesting the site. The dashboard cannot send the request
 * itself, because its scripts may not access another host or port.
 */
function OpenSite({ url, isTrusted }: { url: string; isTrusted: boolean }) {
    return (
        <>
            <p>
                Open{" "}
                <a href={url} target="_blank" rel="noreferrer">
                    {url}
                </a>{" "}
                in a private window. Close all private windows between visits, because visitors who
                have a session cookie get no cached pages.
            </p>
            <p>Or run this on the node’s machine. It also works before DNS points to the node:</p>
            <Command line={visitCommand(url, isTrusted)} />
        </>
    );
}

function Way({ done, node, origin }: { done: number; node: string; origin: string }) {
    const places = [
        { x: 5, name: "You", text: done < 2 ? "no request yet" : "served", isOn: done >= 2 },
        { x: 255, name: node, text: done < 3 ? "no hit yet" : "hit", isOn: true },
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
