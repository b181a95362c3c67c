package io.neurocache.edge.cache.prefetch;

import java.io.StringReader;
import java.net.URI;
import java.time.Duration;
import java.time.format.DateTimeParseException;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.LongFunction;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import javax.xml.stream.XMLInputFactory;
import javax.xml.stream.XMLStreamException;
import javax.xml.stream.XMLStreamReader;
import org.jspecify.annotations.Nullable;

/**
 * Searches the segment templates of a DASH manifest for the segments that follow a given segment
 * (ISO/IEC 23009-1 §5.3.9.4), so that they can be prefetched. Manifests that contain a DTD are
 * rejected.
 *
 * <p>Each instance performs a single search and is not thread-safe.
 */
final class DashSearch {
    /**
     * The maximum length of a URI. The limit is needed because resolving a URI takes time quadratic
     * in its length.
     */
    static final int MAX_URI_CHARS = 1024;

    private static final int MAX_VALUE_CHARS = 256;
    private static final int MAX_DEPTH = 16;
    private static final int STEPS_PER_URI = 500;
    private static final List<String> ATTRIBUTES =
            List.of(
                    "type",
                    "mediaPresentationDuration",
                    "id",
                    "bandwidth",
                    "media",
                    "duration",
                    "timescale",
                    "startNumber");
    private static final Pattern TEMPLATE =
            Pattern.compile("([^$]*)\\$(Number|Time)(?:%0([1-9]\\d?)d)?\\$([^$]*)");

    private final String key;
    private final Predicate<String> isCurrent;
    private final int count;
    private List<String> next = List.of();

    /**
     * The remaining work budget. Examining one segment costs one step. The work must be bounded
     * because a tiny manifest can describe billions of segments.
     */
    private long steps = 300_000;

    /**
     * Creates a search.
     *
     * @param key the cache key of the current segment
     * @param isCurrent tests whether a URL refers to the current segment
     * @param count the maximum number of segments to return
     */
    DashSearch(String key, Predicate<String> isCurrent, int count) {
        this.key = key;
        this.isCurrent = isCurrent;
        this.count = count;
    }

    /**
     * Returns the URLs of the segments after the current segment, or an empty list if none are
     * found.
     *
     * @throws IllegalArgumentException if the manifest is invalid
     */
    List<String> in(URI manifest, String text) {
        XMLInputFactory factory = XMLInputFactory.newDefaultFactory();
        // Reject DTDs rather than ignoring them, because the parser throws an undeclared exception
        // when it skips a malformed DTD.
        factory.setProperty("jdk.xml.dtd.support", "deny");
        factory.setProperty("jdk.xml.maxElementDepth", MAX_DEPTH);
        try {
            String withoutBom = text.startsWith("\uFEFF") ? text.substring(1) : text;
            XMLStreamReader xml = factory.createXMLStreamReader(new StringReader(withoutBom));
            xml.nextTag();
            read(xml, manifest, new HashMap<>(), new long[0]);
            return next;
        } catch (XMLStreamException | DateTimeParseException | ArithmeticException e) {
            throw new IllegalArgumentException(e);
        }
    }

    /**
     * Reads an element and its children, starting with the values inherited from its parent.
     *
     * @param values the attributes seen so far, keyed by names such as {@code Period@duration}.
     *     This method adds to the map.
     * @param times the start time of each segment, or an empty array if there is no timeline
     */
    private void read(XMLStreamReader xml, URI outer, Map<String, String> values, long[] times)
            throws XMLStreamException {
        String level = xml.getLocalName();
        URI base = outer;
        readAttributes(xml, values);
        while (next.isEmpty() && steps > 0 && hasChild(xml, level)) {
            switch (xml.getLocalName()) {
                case "Period", "AdaptationSet", "Representation" ->
                        read(xml, base, new HashMap<>(values), times);
                // Use only the first BaseURL, because players treat the rest as fallbacks.
                case "BaseURL" ->
                        base =
                                base.equals(outer)
                                        ? resolve(outer, xml.getElementText().strip())
                                        : base;
                case "SegmentTemplate" -> readAttributes(xml, values);
                case "SegmentTimeline" -> times = readTimeline(xml);
                default -> {}
            }
        }
        if (level.equals("Representation")) {
            search(base, values, times);
        }
    }

    /**
     * Advances to the next element inside the given parent. Returns false on reaching the parent's
     * end tag.
     */
    private static boolean hasChild(XMLStreamReader xml, String parent) throws XMLStreamException {
        while (xml.next() != XMLStreamReader.START_ELEMENT) {
            if (xml.isEndElement() && xml.getLocalName().equals(parent)) {
                return false;
            }
        }
        return true;
    }

    private static void readAttributes(XMLStreamReader xml, Map<String, String> values) {
        for (String name : ATTRIBUTES) {
            String value = xml.getAttributeValue(null, name);
            if (value != null && value.length() <= MAX_VALUE_CHARS) {
                values.put(xml.getLocalName() + '@' + name, value);
            }
        }
    }

    private long[] readTimeline(XMLStreamReader xml) throws XMLStreamException {
        LongStream.Builder times = LongStream.builder();
        long time = 0;
        while (hasChild(xml, "SegmentTimeline")) {
            time = number(xml.getAttributeValue(null, "t"), time);
            long duration = number(xml.getAttributeValue(null, "d"), 0);
            for (long i = number(xml.getAttributeValue(null, "r"), 0); i >= 0 && steps-- > 0; i--) {
                times.add(time);
                time += duration;
            }
        }
        return times.build().toArray();
    }

    private void search(URI base, Map<String, String> values, long[] times) {
        steps -= STEPS_PER_URI;
        String bandwidth = Long.toString(number(values.get("Representation@bandwidth"), 0));
        Matcher media =
                TEMPLATE.matcher(
                        values.getOrDefault("SegmentTemplate@media", "")
                                .replace("$Bandwidth$", bandwidth)
                                .replace(
                                        "$RepresentationID$",
                                        values.getOrDefault("Representation@id", "")));
        if (!media.matches()) {
            return;
        }
        String format = "%s%0" + number(media.group(3), 1) + "d%s";
        String start = media.group(1);
        String end = media.group(4);
        LongFunction<String> url =
                n -> resolve(base, String.format(Locale.ROOT, format, start, n, end)).toString();
        String pathEnd = end.split("\\?", -1)[0];
        long first = number(values.get("SegmentTemplate@startNumber"), 1);
        LongStream numbers =
                media.group(2).equals("Time")
                        ? LongStream.of(times)
                        : LongStream.range(first, first + segmentCount(values, times));
        next =
                numbers.takeWhile(_ -> steps-- > 0)
                        .dropWhile(n -> !key.contains(n + pathEnd) || !isCurrent.test(url.apply(n)))
                        .skip(1)
                        .limit(count)
                        .mapToObj(url)
                        .toList();
    }

    /**
     * Returns the number of available segments. The result is 0 for a live stream without a
     * timeline, because the encoder may still be writing the next segment.
     */
    private static long segmentCount(Map<String, String> values, long[] times) {
        String length =
                values.getOrDefault("Period@duration", values.get("MPD@mediaPresentationDuration"));
        if (times.length > 0 || length == null || "dynamic".equals(values.get("MPD@type"))) {
            return times.length;
        }
        long millis = Duration.parse(length.replace("0Y0M", "")).toMillis();
        return Math.ceilDiv(
                millis * number(values.get("SegmentTemplate@timescale"), 1),
                1_000 * number(values.get("SegmentTemplate@duration"), 0));
    }

    private URI resolve(URI base, String uri) {
        steps -= STEPS_PER_URI;
        if (uri.length() > MAX_URI_CHARS) {
            throw new IllegalArgumentException("a URI in the manifest is too long");
        }
        return base.resolve(uri);
    }

    private static long number(@Nullable String text, long absent) {
        return text == null ? absent : Long.parseLong(text);
    }
}
