import { nameOf } from "../domain/objectName";

/** The screens in navigation order; `key` is the letter after `g` in the keyboard shortcut. */
export const SCREENS = [
    { path: "/sites", name: "Sites", key: "s" },
    { path: "/overview", name: "Overview", key: "o" },
    { path: "/explain", name: "Explain", key: "x" },
    { path: "/cache", name: "Cache", key: "a" },
    { path: "/predict", name: "Prediction", key: "p" },
    { path: "/cluster", name: "Cluster", key: "c" },
    { path: "/events", name: "Events", key: "e" },
] as const;

export type ScreenName = (typeof SCREENS)[number]["name"];

/** Returns the path of the screen that a path displays. The dashboard opens on the first screen. */
export function screenPath(path: string): string {
    return path === "/" ? SCREENS[0].path : path;
}

/** The path of an object's page. Like the Explain page, it has the object's name in `url`. */
export const OBJECT_PATH = "/cache/object";

/** Returns the query parameters that open the Explain page for a cache key or a URL. */
export function explainQuery(key: string): { url: string } {
    return { url: nameOf(key) };
}
