// All screens, each with a selector for its main content. Some are empty in recordings.
export const SCREENS = [
    { name: "overview", path: "/", first: ".hot li, [data-testid=past]" },
    { name: "sites", path: "/sites", first: ".top tbody tr", isLiveOnly: true },
    {
        name: "site",
        path: "/sites?site=shop.example&status=200",
        first: ".chips a",
        isLiveOnly: true,
    },
    { name: "cluster", path: "/cluster?node=n2", first: ".node.selected" },
    { name: "cache", path: "/cache", first: "[data-origin]" },
    {
        name: "key",
        path: `/cache/key/${encodeURIComponent("shop.example/app.js")}`,
        first: ".facts-list",
        isLiveOnly: true,
    },
    {
        name: "explain",
        path: `/explain?url=${encodeURIComponent("https://shop.example/cart")}`,
        first: ".chain",
        isLiveOnly: true,
    },
    { name: "predict", path: "/predict", first: ".ahead li" },
    { name: "events", path: "/events", first: ".archive li" },
    { name: "journal", path: "/events?show=journal", first: ".event-row" },
];
