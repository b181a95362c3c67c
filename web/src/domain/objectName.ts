/**
 * An object has one name on all pages, which is the address at which clients request it. For a page
 * or a file of a site, that is its URL with the query, and all of its variants share that name. For
 * an upload or any other object with a plain key, it is /cache/KEY. The node's events and lists
 * contain cache keys, which `nameOf` turns into names. Links and actions take names.
 */

const UNDER_CACHE = "/cache/";

/** The suffix of the key under which a route with conditions stores its variant of a URL. */
const CONDITIONAL = /#conditional$/;

export function nameOf(key: string): string {
    const plain = key.replace(CONDITIONAL, "");
    return /^https?:\/\//i.test(plain) ? plain : `${UNDER_CACHE}${plain}`;
}

/** Returns the cache key that a name stands for. */
export function keyOf(name: string): string {
    return isUnderCache(name) ? name.slice(UNDER_CACHE.length) : name;
}

export function isUnderCache(name: string): boolean {
    return name.startsWith(UNDER_CACHE);
}

/** Returns whether a key belongs to the variant that only some requests for its URL get. */
export function isConditional(key: string): boolean {
    return CONDITIONAL.test(key);
}

/**
 * Converts a name to the form used in purge events. The scheme is removed from URLs because a purge
 * matches both http and https.
 */
export function purgeName(name: string): string {
    return keyOf(name).replace(/^https?:(?=\/\/)/i, "");
}

/**
 * Returns the part of a name before the first redacted secret, or null if nothing was redacted. A
 * redacted name does not identify an object, so actions have to use this prefix instead.
 */
export function visiblePrefix(name: string): string | null {
    const hidden = name.indexOf("REDACTED");
    return hidden < 0 ? null : name.slice(0, hidden);
}

/** Returns whether a list has cut off the end of a URL's path or query. */
export function isTruncated(name: string): boolean {
    return /\.\.\.(\?|$)/.test(name);
}
