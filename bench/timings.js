// Reports how a page has loaded. pages.py puts this script into the page, and replaces REPORT_URL.
addEventListener("load", async () => {
    await document.fonts.ready;
    // The last image is painted a moment after the load event, and later on a busy machine.
    await Promise.all([...document.images].filter((image) => image.complete).map((image) => image.decode()));
    await new Promise((resolve) => requestAnimationFrame(() => requestAnimationFrame(resolve)));
    await new Promise((resolve) => setTimeout(resolve, 500));
    const paints = await new Promise((resolve) =>
        new PerformanceObserver(resolve).observe({ type: "largest-contentful-paint", buffered: true }));
    const [page] = performance.getEntriesByType("navigation");
    const files = [page, ...performance.getEntriesByType("resource")].filter((file) =>
        file.name.startsWith(location.origin + "/"));
    const largest = paints.getEntries().at(-1);
    const report = {
        first: performance.getEntriesByName("first-contentful-paint")[0].startTime,
        largest: largest.startTime,
        largestUrl: largest.url,
        load: page.loadEventStart,
        files: files.map((file) => [file.name, file.responseStatus, file.nextHopProtocol, file.transferSize]),
    };
    // A secure page may not fetch from a plain HTTP server, but it may navigate there.
    location = "REPORT_URL?" + encodeURIComponent(JSON.stringify(report));
});
