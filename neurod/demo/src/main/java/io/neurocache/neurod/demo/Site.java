package io.neurocache.neurod.demo;

import static io.neurocache.neurod.demo.DemoResponse.HTML;

import com.sun.net.httpserver.HttpExchange;
import io.netty.handler.codec.http.QueryStringDecoder;
import io.neurocache.cluster.admin.AdminJson;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Holds the demo site's content and produces the response for each path. */
final class Site {
    static final int VIDEO_BYTES = 20 << 20;

    /**
     * The path of an endless collection of files, with which the playground overflows the cache.
     */
    static final String ARCHIVE = "/archive.zip";

    private static final Pattern PRODUCT = Pattern.compile("/shop/\\d{1,2}");
    private static final Duration SHOP_DELAY = Duration.ofMillis(100);

    private static final int MAX_SLOW_MILLIS = 30_000;
    private static final Map<String, String> GREETINGS =
            Map.of("en", "Good morning\n", "de", "Guten Morgen\n", "fr", "Bonjour\n");

    private final Map<String, Page> pages = new HashMap<>();
    private final RequestCounts counts;
    private final AtomicLong edition = new AtomicLong(1);
    private final AtomicLong sales = new AtomicLong();
    private final Blog blog = new Blog();
    private final Application application = new Application();

    Site(RequestCounts counts) throws IOException {
        this.counts = counts;
        addFile("/index.html", HTML, "public, max-age=60");
        addFile("/about.html", HTML, "max-age=60");
        addFile("/style.css", "text/css", "public, max-age=3600");
        addFile("/app.js", "text/javascript", "public, max-age=3600");
        addFile("/transport.html", HTML, "max-age=60");
        addFile("/transport.js", "text/javascript", "max-age=3600");
        addFile("/logo.svg", "image/svg+xml", "public, max-age=86400");
        addFile("/picture.png", "image/png", "public, max-age=86400, immutable");
        byte[] video = new byte[VIDEO_BYTES];
        new SplittableRandom(1).nextBytes(video); // A fixed seed keeps the content stable.
        pages.put(
                "/video.bin", new Page("application/octet-stream", "public, max-age=3600", video));
        pages.put("/short", Page.text("public, max-age=2", "fresh for two seconds\n"));
        pages.put("/private", Page.text("private, max-age=60", "for one reader only\n"));
    }

    private void addFile(String path, String type, String cacheControl) throws IOException {
        pages.put(path, new Page(type, cacheControl, read(path)));
    }

    private static byte[] read(String path) throws IOException {
        try (InputStream in = Site.class.getResourceAsStream("/demo" + path)) {
            if (in == null) {
                throw new FileNotFoundException("missing resource: " + path);
            }
            return in.readAllBytes();
        }
    }

    DemoResponse respond(HttpExchange exchange) throws InterruptedException {
        String path = exchange.getRequestURI().getPath();
        return switch (exchange.getRequestMethod()) {
            case "GET", "HEAD" -> get(path, exchange);
            case "POST" -> path.equals(Blog.ADMIN_API) ? blog.edit() : methodNotAllowed();
            default -> methodNotAllowed();
        };
    }

    private static DemoResponse methodNotAllowed() {
        return DemoResponse.text(405, DemoResponse.PLAIN, "no-store", "this path is read-only\n")
                .with("Allow", "GET, HEAD");
    }

    private DemoResponse get(String path, HttpExchange exchange) throws InterruptedException {
        Page page =
                pages.getOrDefault(
                        path.equals("/") ? "/index.html" : path, application.scriptAt(path));
        if (page != null) {
            return page.reply(exchange);
        }
        if (Blog.isPost(path)) {
            return blog.post();
        }
        if (PRODUCT.matcher(path).matches()) {
            return product();
        }
        Map<String, List<String>> query =
                new QueryStringDecoder(exchange.getRequestURI()).parameters();
        return switch (path) {
            case "/language" -> greeting(exchange);
            case "/slow" -> slow(exchange, number(query, "ms", 1_000, 0, MAX_SLOW_MILLIS));
            case ARCHIVE -> archived(number(query, "id", 0, 0, Integer.MAX_VALUE)).reply(exchange);
            case Blog.SITEMAP -> blog.sitemap();
            case Application.PAGE -> application.page();
            case Application.DEPLOY -> application.deploy();
            case "/news" -> news(exchange);
            case "/publish" -> publish();
            case "/sales" -> salesFigure();
            case "/fail" -> failure(number(query, "status", 503, 400, 599), "no-store");
            case "/stats" -> stats(query.get("of"));
            default -> failure(404, "public, max-age=5");
        };
    }

    /**
     * Returns a numeric query parameter clamped to the given range, or {@code fallback} if the
     * parameter is missing or not a number.
     */
    private static int number(
            Map<String, List<String>> query, String name, int fallback, int min, int max) {
        String digits = query.getOrDefault(name, List.of("")).getFirst();
        return digits.matches("\\d{1,9}")
                ? Math.clamp(Integer.parseInt(digits), min, max)
                : fallback;
    }

    /**
     * Returns a product page. Its short lifetime is justified, because it differs every time. The
     * cache would otherwise advise the user to keep the page for longer.
     */
    private DemoResponse product() throws InterruptedException {
        Thread.sleep(SHOP_DELAY);
        String html =
                "<!doctype html><title>Product</title><p>%d sold today</p>\n"
                        .formatted(sales.incrementAndGet());
        return DemoResponse.text(200, HTML, "public, max-age=10", html);
    }

    /** Returns a figure that expires often, which gives the nodes a popular object to refresh. */
    private DemoResponse salesFigure() throws InterruptedException {
        Thread.sleep(SHOP_DELAY);
        String text = sales.get() + " sold today\n";
        return DemoResponse.text(200, DemoResponse.PLAIN, "public, max-age=10", text);
    }

    /** Returns a file of 16, 32, 64 or 128 KB whose content depends only on its ID. */
    private static Page archived(int id) {
        SplittableRandom random = new SplittableRandom(id);
        byte[] body = new byte[16_000 << random.nextInt(4)];
        random.nextBytes(body);
        return new Page("application/octet-stream", "public, max-age=86400", body);
    }

    private DemoResponse greeting(HttpExchange exchange) {
        String wanted = exchange.getRequestHeaders().getFirst("Accept-Language");
        String first = wanted == null || wanted.length() < 2 ? "en" : wanted.substring(0, 2);
        String language = GREETINGS.containsKey(first) ? first : "en";
        return Page.text("public, max-age=60", GREETINGS.getOrDefault(language, ""))
                .reply(exchange)
                .with("Vary", "Accept-Language")
                .with("Content-Language", language);
    }

    private static DemoResponse slow(HttpExchange exchange, int millis)
            throws InterruptedException {
        Thread.sleep(millis);
        String text = "this took the origin " + millis + " ms\n";
        return Page.text("public, max-age=60", text).reply(exchange);
    }

    /**
     * Returns the news page, which demonstrates purging. It may be cached for an hour, but its
     * content changes as soon as the next edition is published.
     */
    private DemoResponse news(HttpExchange exchange) {
        return Page.text("public, max-age=3600", "edition " + edition.get() + "\n")
                .reply(exchange)
                .with("Cache-Tag", "news");
    }

    private DemoResponse publish() {
        String text = "edition " + edition.incrementAndGet() + " is out\n";
        return DemoResponse.text(200, DemoResponse.PLAIN, "no-store", text);
    }

    private static DemoResponse failure(int status, String cacheControl) {
        String text = "the demo origin returns " + status + " for this path\n";
        return DemoResponse.text(status, DemoResponse.PLAIN, cacheControl, text);
    }

    private DemoResponse stats(@Nullable List<String> paths) {
        Record stats = paths == null ? counts.all() : counts.of(paths.getFirst());
        return DemoResponse.text(
                200, "application/json", "no-store", AdminJson.write(stats) + "\n");
    }
}
