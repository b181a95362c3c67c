import { shellQuote } from "../domain/shellQuote";
import { type Outcome, post, toLeader } from "./http";

/**
 * An operation that the user can run on the cluster, along with the text of its confirmation
 * dialog.
 */
export interface Action {
    title: string;
    effect: string;
    /** The API path that estimates how many objects would be removed. Only purges set it. */
    countPath?: string;
    /** The equivalent neuroctl command. */
    command: string;
    /** Further commands, if the action takes more than one. */
    moreCommands?: readonly string[];
    /** The text that the user must type to confirm the action, or null if a click is enough. */
    confirm: string | null;
    button: string;
    /** The message to show when the action has completed, if it differs from the default. */
    done?: string;
    run: () => Promise<Outcome<unknown>>;
}

export type PurgeScope = "key" | "tag" | "prefix";

const UNCOUNTED =
    "Removes every object with this tag on all nodes. The number of matching objects is not known in advance. ";

export function purge(scope: PurgeScope, name: string): Action {
    const flag = scope === "key" ? "" : `--${scope} `;
    const target = { key: { keys: [name] }, tag: { tags: [name] }, prefix: { prefix: name } }[
        scope
    ];
    return {
        title: `Purge ${scope} ${name}`,
        effect: `${scope === "tag" ? UNCOUNTED : ""}The purge is confirmed once every node has stopped serving the purged content.`,
        countPath:
            scope === "tag" ? undefined : `/admin/purge?${scope}=${encodeURIComponent(name)}`,
        command: `neuroctl cache purge ${flag}${shellQuote(name)}`,
        confirm: scope === "prefix" ? name : null,
        button: "Purge",
        done: "Confirmed. No node will serve the purged content again.",
        run: () => post("/purge", target),
    };
}

/**
 * Purges every page of a site. A prefix cannot express a wildcard host, so a site with such a host
 * is purged together with all other sites.
 */
export function purgeSite(hosts: readonly string[]): Action {
    const isExact = hosts.length > 0 && !hosts.some((host) => host.startsWith("*"));
    const [prefix = "https://*", ...more] = isExact ? hosts.map((host) => `https://${host}/`) : [];
    const first = purge("prefix", prefix);
    const others = more.map((each) => purge("prefix", each));
    const scope = isExact
        ? `Removes everything that is cached for ${hosts.join(", ")}.`
        : "This site has no fixed list of hosts, so this removes the cached pages of all sites.";
    return {
        ...first,
        title: `Purge ${isExact ? hosts[0] : "all sites"}`,
        effect: `${scope} Objects under /cache/ are kept. The origin will receive more requests until the cache has filled again.`,
        countPath: undefined,
        moreCommands: others.map(({ command }) => command),
        confirm: null,
        run: async () => {
            // Nodes apply purges in order, so the last confirmation also covers the earlier purges.
            let outcome = await first.run();
            for (const each of others) {
                if (outcome.ok) outcome = await each.run();
            }
            return outcome;
        },
    };
}

export function prefetch(key: string): Action {
    return {
        title: `Prefetch ${key}`,
        effect: "Every node fetches the object from a peer or the origin before a client requests it.",
        command: `neuroctl cache prefetch ${shellQuote(key)}`,
        confirm: null,
        button: "Prefetch",
        run: () => toLeader({ op: "prefetch", keys: [key] }),
    };
}

export function transferLeader(id: number): Action {
    return {
        title: `Transfer leadership to n${id}`,
        effect: `n${id} becomes the leader. Writes pause for tens of milliseconds; cached objects are served without interruption.`,
        command: `neuroctl cluster transfer-leader ${id}`,
        confirm: null,
        button: "Transfer",
        run: () => toLeader({ op: "transferLeader", member: id }),
    };
}

export function promote(id: number): Action {
    return {
        title: `Promote n${id} to voter`,
        effect: `n${id} will vote in elections and count toward the quorum.`,
        command: `neuroctl cluster promote ${id}`,
        confirm: null,
        button: "Promote",
        run: () => toLeader({ op: "promoteMember", member: id }),
    };
}

export function remove(id: number, left: number): Action {
    const voters = left === 1 ? "1 voter remains" : `${left} voters remain`;
    return {
        title: `Remove n${id} from the cluster`,
        effect: `n${id} will stop receiving the Raft log. ${voters}, with a quorum of ${Math.floor(left / 2) + 1}. Other nodes will stop fetching from its cache.`,
        command: `neuroctl cluster remove ${id}`,
        confirm: `n${id}`,
        button: "Remove",
        run: () => toLeader({ op: "removeMember", member: id }),
    };
}

export function snapshot(): Action {
    return {
        title: "Take a snapshot",
        effect: "The node writes its state to disk and truncates its log. It keeps serving requests.",
        command: "neuroctl snapshot save",
        confirm: null,
        button: "Take snapshot",
        run: () => toLeader({ op: "snapshot" }),
    };
}
