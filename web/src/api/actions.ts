import { shellQuote } from "../domain/shellQuote";
import { siteInWords } from "../domain/siteTraffic";
import { type Outcome, post, toLeader } from "./http";

/**
 * An operation that the user can run on the cluster, along with the text of its confirmation
 * dialog.
 */
export interface Action {
    title: string;
    effect: string;
    /** The API path that counts the objects that a purge would remove. */
    countPath?: string;
    /** The equivalent neuroctl command. */
    command: string;
    /** The text that the user must type to confirm the action, or null if a click is enough. */
    confirm: string | null;
    button: string;
    /** The message to show when the action has completed, if it differs from the default. */
    done?: string;
    run: () => Promise<Outcome<unknown>>;
}

export type PurgeScope = "key" | "tag" | "prefix";

const UNCOUNTED = "The number of matching objects is not known in advance.";

const CONFIRMATION =
    "The purge is confirmed once every node has stopped serving the purged content.";

const PURGE = {
    button: "Purge",
    done: "Confirmed. No node will serve the purged content again.",
};

const TAG_DONE =
    "Confirmed. No node will serve content with exactly this tag again. The nodes do not report whether anything had the tag, so check its spelling if a page stays the same.";

function targetOf(scope: PurgeScope, name: string) {
    return { key: { keys: [name] }, tag: { tags: [name] }, prefix: { prefix: name } }[scope];
}

function countPath(scope: PurgeScope, name: string, site?: string): string | undefined {
    if (scope === "tag") return undefined;
    return `/admin/purge?${new URLSearchParams({ [scope]: name, ...(site && { site }) })}`;
}

/** Purges whatever matches a name, on every site and among the uploads. */
export function purge(scope: PurgeScope, name: string): Action {
    const flag = scope === "key" ? "" : `--${scope} `;
    const isPage = scope !== "tag" && /^https?:\/\/[^/]+\/(?!cache\/)/.test(name);
    const effects = [
        ...(scope === "tag"
            ? ["Removes every object with this tag, on every site.", UNCOUNTED]
            : []),
        ...(isPage ? [] : ["Any matching uploads are deleted, and cannot be fetched again."]),
    ];
    return {
        ...PURGE,
        title: `Purge ${scope} ${name}`,
        effect: [...effects, CONFIRMATION].join(" "),
        countPath: countPath(scope, name),
        done: scope === "tag" ? TAG_DONE : PURGE.done,
        command: `neuroctl cache purge ${flag}${shellQuote(name)}`,
        confirm: scope === "prefix" ? name : null,
        run: () => post("/purge", targetOf(scope, name)),
    };
}

/** Turns a purge into the deletion of the uploads that it has been found to match. */
export function asDeletion(action: Action): Action {
    return {
        ...action,
        confirm: action.confirm ?? "delete",
        button: "Delete",
        done: "Deleted. No node will serve the content again.",
    };
}

/** Returns the purge of an upload, which cannot be undone. */
export function deleteUpload(name: string): Action {
    return {
        ...asDeletion(purge("key", name)),
        title: `Delete the upload ${name}`,
        effect: "The nodes hold the only copies. Requests for it will fail until it is uploaded again.",
        countPath: undefined,
        done: "Deleted. No node will serve the upload again.",
    };
}

/**
 * Works like {@link purge}, but the node keeps the purge within the site that has these hosts.
 * `origin` is put in front of a path. If it is empty, a path stands for each of the hosts.
 */
export function purgeOnSite(
    hosts: readonly string[],
    scope: PurgeScope,
    typed: string,
    origin: string,
): Action {
    const [site = ""] = hosts;
    const isPath = scope !== "tag" && /^\/(?!\/)/.test(typed);
    const name = isPath ? origin + typed : typed;
    const anywhere = purge(scope, name);
    const reach = `Only pages and files of ${namesOf(hosts)} are removed.`;
    return {
        ...anywhere,
        title: `Purge ${scope === "key" ? "" : `${scope} `}${name}`,
        effect: [reach, ...(scope === "tag" ? [UNCOUNTED] : []), CONFIRMATION].join(" "),
        countPath: countPath(scope, name, site),
        command: `${anywhere.command} --site ${shellQuote(site)}`,
        confirm: scope === "prefix" ? typed : null,
        run: () => post("/purge", { ...targetOf(scope, name), site }),
    };
}

/** Purges every page and file of the site that has these hosts. */
export function purgeSite(hosts: readonly string[]): Action {
    const [site = ""] = hosts;
    return {
        ...PURGE,
        title: `Purge ${siteInWords(site)}`,
        effect: `Removes everything that is cached for ${namesOf(hosts)}. Uploads are kept. The origin will receive more requests until the cache has filled again.`,
        command: `neuroctl cache purge --all --site ${shellQuote(site)}`,
        confirm: null,
        run: () => post("/purge", { all: true, site }),
    };
}

function namesOf(hosts: readonly string[]): string {
    return hosts.map(siteInWords).join(", ");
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
