import { memo } from "react";
import { exactTime, timeBefore } from "../domain/format";
import type { Happening } from "../domain/happenings";
import { useDashboard } from "../store/hooks";
import { visit } from "../store/timeInUrl";
import { EventSign } from "./EventSign";

interface LatestEventsProps {
    happenings: readonly Happening[];
    limit: number;
}

/**
 * Lists the most recent notable events, newest first. Clicking an event moves the dashboard to that
 * time.
 */
export const LatestEvents = memo(function LatestEvents({ happenings, limit }: LatestEventsProps) {
    const dashboard = useDashboard();
    if (happenings.length === 0) {
        return <p className="calm">Purges, deploys, outages and new leaders appear here.</p>;
    }
    return (
        <ol className="latest" aria-label="Latest events">
            {happenings.slice(0, limit).map(({ kind, text, note, t, shownAt }) => (
                <li key={`${t} ${text}`}>
                    <button
                        type="button"
                        onClick={() => visit(dashboard, shownAt)}
                        title={`${exactTime(t)}: go to this moment`}
                    >
                        <EventSign kind={kind} />
                        <span className="says">
                            {text}

                            <small>{note}</small>
                        </span>
                        <time dateTime={new Date(t).toISOString()}>
                            {timeBefore(t, dashboard.current().state.t)}
                        </time>
                    </button>
                </li>
            ))}
        </ol>
    );
});
