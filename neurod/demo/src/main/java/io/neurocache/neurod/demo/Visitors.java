package io.neurocache.neurod.demo;

import io.neurocache.cluster.admin.AdminJson;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/**
 * Measures the benefit of prefetching by sending identical simulated traffic to the demo site's two
 * shops, only one of which the cache keeps warm. Run it as {@code Visitors EDGE ORIGIN SECONDS}.
 *
 * <p>All results are counted rather than estimated: the simulated visitors count cache misses, and
 * the origin counts the requests that it receives. Each page view loads a product page followed by
 * its image. Views arrive at random intervals, and product popularity follows Zipf's law. The cache
 * must be configured to trust this program's {@code X-Forwarded-For} header.
 */
public final class Visitors {
    /**
     * The rate of page views in each shop. Refreshes start only after several forecasts have come
     * true, and GPT-2 needs about six visits to a page before it expects another. At this rate, the
     * popular products get there within two lifetimes.
     */
    private static final double VIEWS_PER_SECOND = 60;

    private static final int CLIENTS = 250;
    private static final int TIMEOUT_MILLIS = 30_000;

    /**
     * The maximum number of concurrent page views. On a busy machine, any additional page views are
     * delayed. Without this limit, hundreds of requests would pile up ahead of the demo's other
     * traffic, which comes from the same address.
     */
    private static final int MAX_CONCURRENT_VIEWS = 24;

    private Visitors() {}

    /**
     * Compares the two shops and prints the result.
     *
     * @param args the cache's base URL, the origin's base URL and the duration in seconds
     * @throws IOException if the origin's statistics cannot be fetched
     * @throws InterruptedException if the thread is interrupted during the run
     * @throws ExecutionException if a page view fails
     */
    public static void main(String[] args)
            throws IOException, InterruptedException, ExecutionException {
        if (args.length != 3 || !args[2].matches("\\d{1,4}")) {
            System.err.println("usage: Visitors EDGE ORIGIN SECONDS");
            System.exit(2);
        }
        System.out.println(compare(args[0], args[1], Duration.ofSeconds(Long.parseLong(args[2]))));
    }

    static String compare(String edge, String origin, Duration time)
            throws IOException, InterruptedException, ExecutionException {
        Shop warm = new Shop(edge, Site.WARM_SHOP, "198.51.100.");
        Shop cold = new Shop(edge, Site.COLD_SHOP, "203.0.113.");
        RequestCounts.All before = originCounts(origin);
        SplittableRandom random = new SplittableRandom(1);
        List<Future<Integer>> warmViews = new ArrayList<>();
        List<Future<Integer>> coldViews = new ArrayList<>();
        try (ExecutorService threads = Executors.newFixedThreadPool(MAX_CONCURRENT_VIEWS)) {
            long start = System.nanoTime();
            for (long at = 0;
                    at < time.toNanos();
                    at += (long) (random.nextExponential() * 1e9 / VIEWS_PER_SECOND)) {
                Thread.sleep(Duration.ofNanos(start + at - System.nanoTime()));
                int product = (int) Math.pow(Site.PRODUCTS + 1, random.nextDouble());
                int client = 1 + random.nextInt(CLIENTS);
                warmViews.add(threads.submit(() -> warm.view(product, client)));
                coldViews.add(threads.submit(() -> cold.view(product, client)));
            }
        }
        RequestCounts.All after = originCounts(origin);
        long with = warm.requestsIn(after) - warm.requestsIn(before);
        long without = cold.requestsIn(after) - cold.requestsIn(before);
        return String.format(
                Locale.ROOT,
                "Of %d requests, %d had to wait for the origin, compared with %d without"
                    + " prefetching.%nThe origin received %d requests instead of %d (%+.0f %%).",
                2 * warmViews.size(), // Each view requests a page and its image.
                waits(warmViews),
                waits(coldViews),
                with,
                without,
                100.0 * (with - without) / Math.max(1, without));
    }

    private static int waits(List<Future<Integer>> views)
            throws InterruptedException, ExecutionException {
        int waits = 0;
        for (Future<Integer> view : views) {
            waits += view.get();
        }
        return waits;
    }

    private static RequestCounts.All originCounts(String origin) throws IOException {
        try (InputStream in = open(origin + "/stats").getInputStream()) {
            return AdminJson.read(
                    new String(in.readAllBytes(), StandardCharsets.UTF_8), RequestCounts.All.class);
        }
    }

    private static HttpURLConnection open(String url) throws IOException {
        var connection = (HttpURLConnection) URI.create(url).toURL().openConnection(Proxy.NO_PROXY);
        connection.setConnectTimeout(TIMEOUT_MILLIS);
        connection.setReadTimeout(TIMEOUT_MILLIS);
        return connection;
    }

    /**
     * A client for one of the two shops.
     *
     * @param network the prefix of the visitors' IP addresses. Each shop uses a different prefix so
     *     that the cache does not confuse the two shops' visitors.
     */
    private record Shop(String edge, String prefix, String network) {

        /**
         * Loads a product page and its image, and returns how many of the two requests were cache
         * misses.
         */
        int view(int product, int client) throws IOException {
            String page = edge + prefix + product;
            return get(page, edge + "/", network + client)
                    + get(page + ".svg", page, network + client);
        }

        private static int get(String url, String referrer, String client) throws IOException {
            HttpURLConnection connection = open(url);
            connection.setRequestProperty("User-Agent", "Mozilla/5.0");
            connection.setRequestProperty("Accept", url.endsWith(".svg") ? "image/*" : "text/html");
            connection.setRequestProperty("Referer", referrer);
            connection.setRequestProperty("X-Forwarded-For", client);
            try (InputStream body = connection.getInputStream()) {
                body.readAllBytes();
            }
            boolean isHit =
                    String.valueOf(connection.getHeaderField("Cache-Status")).contains("; hit");
            return isHit ? 0 : 1;
        }

        long requestsIn(RequestCounts.All counts) {
            return counts.paths().entrySet().stream()
                    .filter(path -> path.getKey().startsWith(prefix))
                    .mapToLong(path -> path.getValue().requests())
                    .sum();
        }
    }
}
