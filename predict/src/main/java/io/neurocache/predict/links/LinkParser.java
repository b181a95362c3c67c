package io.neurocache.predict.links;

import io.neurocache.base.Check;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import org.jsoup.Jsoup;
import org.jsoup.nodes.Document;
import org.jsoup.nodes.Element;
import org.jspecify.annotations.Nullable;

/**
 * Finds the links of an HTML page or a style sheet, in document order.
 *
 * <p>Suitable for untrusted input: it reads only the first bytes, returns a limited number of
 * links, and skips invalid markup. The body must be decoded. Parsing may take milliseconds, so it
 * should run on the thread of a fill, after the last byte has been sent. Safe from any thread.
 */
public final class LinkParser {
    private final Limits limits;

    /**
     * Limits of a parser.
     *
     * @param bytes number of bytes read from the start of the body
     * @param links maximum number of links returned
     * @param urlLength maximum length of a URL in chars; longer ones are skipped
     */
    public record Limits(int bytes, int links, int urlLength) {
        /** Covers the head and the visible part of most pages. */
        public static final Limits DEFAULT = new Limits(128 << 10, 64, 512);

        public Limits {
            Check.argument(bytes > 0, "bytes must be positive", bytes);
            Check.argument(links > 0, "links must be positive", links);
            Check.argument(urlLength > 0, "urlLength must be positive", urlLength);
        }
    }

    public LinkParser(Limits limits) {
        this.limits = limits;
    }

    /**
     * Returns the links of an HTML page.
     *
     * @param body the page or its first bytes
     * @param charset from the Content-Type, or null to detect it from the page
     * @param url absolute URL of the page
     */
    public List<Link> html(byte[] body, @Nullable String charset, String url) {
        LinkCollector links = new LinkCollector(limits, url);
        Document document = parse(body, charset, url);
        Element base = document.selectFirst("base[href]");
        if (base != null) {
            links.rebase(base.attr("href"));
        }
        document.stream().takeWhile(_ -> !links.isFull()).forEach(each -> element(each, links));
        return links.links();
    }

    private Document parse(byte[] body, @Nullable String charset, String url) {
        int length = Math.min(body.length, limits.bytes());
        String known = charset != null && isCharset(charset) ? charset : null;
        try {
            return Jsoup.parse(new ByteArrayInputStream(body, 0, length), known, url);
        } catch (IOException e) {
            throw new UncheckedIOException("reading from memory failed", e);
        }
    }

    private static boolean isCharset(String name) {
        try {
            return Charset.isSupported(name);
        } catch (IllegalArgumentException ignored) {
            return false;
        }
    }

    private static void element(Element element, LinkCollector links) {
        switch (element.normalName()) {
            case "a", "area" -> links.add(element.attr("href"), Role.ANCHOR);
            case "link" -> link(element, links);
            case "script" -> links.add(element.attr("src"), Role.SCRIPT);
            case "img", "source" -> image(element, links);
            case "input" -> {
                if (element.attr("type").equalsIgnoreCase("image")) {
                    links.add(element.attr("src"), Role.IMAGE);
                }
            }
            case "body", "table", "td" -> links.add(element.attr("background"), Role.IMAGE);
            case "video" -> links.add(element.attr("poster"), Role.IMAGE);
            case "iframe", "frame" -> links.add(element.attr("src"), Role.FRAME);
            case "style" -> new CssScanner(element.data(), links).scan();
            default -> {}
        }
        if (element.hasAttr("style")) {
            new CssScanner(element.attr("style"), links).scan();
        }
    }

    private static void link(Element element, LinkCollector links) {
        String href = element.attr("href");
        for (String rel : element.attr("rel").toLowerCase(Locale.ROOT).split("\\s+", -1)) {
            switch (rel) {
                case "stylesheet" -> links.add(href, Role.STYLE);
                case "preload", "modulepreload" -> links.add(href, Role.PREFETCH);
                case "icon", "apple-touch-icon" -> links.add(href, Role.ICON);
                case "next", "prefetch", "prerender" -> links.add(href, Role.NEXT);
                default -> {}
            }
        }
    }

    /** Browsers choose one of several sizes, and which one is unknown, so all are just possible. */
    private static void image(Element element, LinkCollector links) {
        boolean isLazy = element.attr("loading").equalsIgnoreCase("lazy");
        boolean isImage = element.normalName().equals("img");
        links.add(isImage ? element.attr("src") : "", isLazy ? Role.LAZY_IMAGE : Role.IMAGE);
        for (String candidate : element.attr("srcset").split(",\\s", -1)) {
            String[] parts = candidate.strip().split("\\s+", 2);
            links.add(parts[0], Role.LAZY_IMAGE);
        }
    }

    /**
     * Returns the imports and images of a style sheet.
     *
     * @param body the style sheet or its first bytes, in UTF-8 or ASCII
     * @param url absolute URL of the style sheet
     */
    public List<Link> css(byte[] body, String url) {
        LinkCollector links = new LinkCollector(limits, url);
        int length = Math.min(body.length, limits.bytes());
        new CssScanner(new String(body, 0, length, StandardCharsets.UTF_8), links).scan();
        return links.links();
    }
}
