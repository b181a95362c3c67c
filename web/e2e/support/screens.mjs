import { SITE } from "./origin.mjs";
import { objectPath } from "./page.mjs";

/** All screens, each with a selector for its main content. Some are empty in recordings. */
export const SCREENS = [
    { name: "overview", path: "/ui/overview", content: ".hot li, [data-testid=past]" },
    { name: "sites", path: "/ui/", content: ".top tbody tr", isLiveOnly: true },
    {
        name: "site",
        path: `/ui/sites?site=${SITE}&status=200`,
        content: ".chips a",
        isLiveOnly: true,
    },
    { name: "cluster", path: "/ui/cluster?node=n2", content: ".node.selected" },
    { name: "cache", path: "/ui/cache", content: "[data-origin]" },
    {
        name: "key",
        path: objectPath(`https://${SITE}/app.js`),
        content: ".facts-list",
        isLiveOnly: true,
    },
    {
        name: "explain",
        path: `/ui/explain?url=${encodeURIComponent(`https://${SITE}/cart`)}`,
        content: ".chain",
        isLiveOnly: true,
    },
    {
        name: "predict",
        path: "/ui/predict",
        content: '.ahead li, p:text("Nothing has been refreshed yet.")',
    },
    { name: "events", path: "/ui/events", content: ".archive li" },
    { name: "journal", path: "/ui/events?show=journal", content: ".event-row" },
];
