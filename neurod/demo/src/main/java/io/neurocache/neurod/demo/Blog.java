package io.neurocache.neurod.demo;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Pattern;

/**
 * Imitates the parts of a Ghost blog on which the cache's preset for Ghost relies: the headers and
 * the generator tag of its pages, its sitemap, and its response to an edit. This class is
 * thread-safe.
 */
final class Blog {
    /** The path to which an editor sends a new post. It is the only one that accepts a POST. */
    static final String ADMIN_API = "/ghost/api/admin/posts/";

    static final String SITEMAP = "/sitemap.xml";

    /**
     * The paths of the posts. The two sections are identical, so that the playground can turn
     * prefetching off for one of them and compare the results.
     */
    private static final Pattern POST = Pattern.compile("/(warm|cold)/\\d{1,2}/");

    private static final Duration RENDER_TIME = Duration.ofMillis(40);

    /** Every page shows the revision, as the pages of a real blog list its latest posts. */
    private final AtomicLong revision = new AtomicLong(1);

    static boolean isPost(String path) {
        return POST.matcher(path).matches();
    }

    DemoResponse post() throws InterruptedException {
        String html =
                """
                <!doctype html>
                <meta name="generator" content="Ghost 6.0">
                <title>A post</title>
                <p>revision %d</p>
                """
                        .formatted(revision.get());
        Thread.sleep(RENDER_TIME);
        return DemoResponse.text(200, DemoResponse.HTML, "public, max-age=0", html);
    }

    /** Returns an empty sitemap, whose {@code ETag} changes with each edit. */
    DemoResponse sitemap() {
        return DemoResponse.text(200, "text/xml", "public, max-age=3600", "<urlset/>\n")
                .with("ETag", "\"" + revision.get() + "\"");
    }

    /** Changes every page, and announces that as Ghost does. */
    DemoResponse edit() {
        String text = "every page is now at revision " + revision.incrementAndGet() + "\n";
        return DemoResponse.text(201, DemoResponse.PLAIN, "no-store", text)
                .with("X-Cache-Invalidate", "/*");
    }
}
