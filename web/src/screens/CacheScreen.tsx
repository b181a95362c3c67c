import { useState } from "react";
import type { Action } from "../api/actions";
import { ActionDialog } from "../components/ActionDialog";
import { Block } from "../components/Block";

import { OriginsTable } from "../components/OriginsTable";
import { PurgeDialog } from "../components/PurgeDialog";

import { UrlTable } from "../components/UrlTable";
import { useCanModify } from "../store/hooks";
import { useService } from "../store/traffic";
import "../styles/cache.css";

/** The Cache page, which shows origin health and the most requested objects. */
export function CacheScreen() {
    const canPurge = useCanModify("purge");
    const { traffic } = useService();
    const [isPurging, setPurging] = useState(false);
    const [action, setAction] = useState<Action | null>(null);
    return (
        <>
            <div className="title-row">
                <h1>Cache</h1>
                {canPurge ? (
                    <div className="end">
                        <button type="button" onClick={() => setPurging(true)}>
                            Purge…
                        </button>
                    </div>
                ) : null}
            </div>
            <Block title="Origins">
                <OriginsTable traffic={traffic} />
            </Block>
            <Block title="Most requested objects">
                <UrlTable />
            </Block>

            <PurgeDialog
                isOpen={isPurging}
                onClose={() => setPurging(false)}
                onChosen={setAction}
            />
            <ActionDialog action={action} onClose={() => setAction(null)} />
        </>
    );
}
