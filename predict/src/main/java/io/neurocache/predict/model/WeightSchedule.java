package io.neurocache.predict.model;

import io.neurocache.base.Check;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * How much more hits on the objects of some sites count, for each half hour of the day in UTC. The
 * text of a schedule has one line per site, with log2 of each weight:
 *
 * <pre>
 * neurocache-schedule 1 saves 0.1210
 * 555500000000000000000000000000000000000000000055 https://example.com
 * </pre>
 *
 * <p>Immutable; safe from any thread.
 *
 * @param saved share of the cost of misses and failures that it saved when it was judged
 * @param sites with different names
 */
public record WeightSchedule(double saved, List<Site> sites) {
    /** Half hours in a day. */
    public static final int SLOTS = 48;

    /** The maximum number of sites. */
    public static final int MAX_SITES = 8;

    /** No site has weights. */
    public static final WeightSchedule NONE = new WeightSchedule(0, List.of());

    private static final int MAX_LEVEL = 5;
    private static final int SLOT_MINUTES = 30;
    private static final Pattern HEAD = Pattern.compile("neurocache-schedule 1 saves (\\d\\.\\d+)");
    private static final Pattern LINE =
            Pattern.compile("([0-" + MAX_LEVEL + "]{" + SLOTS + "}) (\\S+)");

    /**
     * The weights of a site.
     *
     * @param name the beginning of its keys, without the slash or question mark that follows
     * @param levels a digit for each half hour, log2 of the weight
     */
    public record Site(String name, String levels) {}

    public WeightSchedule {
        Check.argument(sites.size() <= MAX_SITES, "too many sites", sites.size());
        sites = List.copyOf(sites);
    }

    /** Returns whether an object belongs to a site. */
    public static boolean isIn(String site, String key) {
        int end = site.length();
        return key.startsWith(site) && (key.length() == end || "/?".indexOf(key.charAt(end)) >= 0);
    }

    /** Returns the slot of a time. */
    public static int slot(long epochSeconds) {
        return (int) (Math.floorDiv(epochSeconds, SLOT_MINUTES * 60L) % SLOTS);
    }

    /** Returns the name of the site that an object belongs to, or "" if none has weights. */
    public String siteOf(String key) {
        for (Site each : sites) {
            if (isIn(each.name, key)) {
                return each.name;
            }
        }
        return "";
    }

    /** Returns the weight of a site at a time of day, 1 if the schedule does not have it. */
    public float weight(String site, int slot) {
        for (Site each : sites) {
            if (each.name.equals(site)) {
                return 1 << (each.levels.charAt(slot) - '0');
            }
        }
        return 1;
    }

    /** Returns the text. */
    @Override
    public String toString() {
        StringBuilder text =
                new StringBuilder(
                        String.format(Locale.ROOT, "neurocache-schedule 1 saves %.4f%n", saved));
        for (Site site : sites) {
            text.append(site.levels).append(' ').append(site.name).append('\n');
        }
        return text.toString();
    }

    /**
     * Parses the text of a schedule.
     *
     * @throws ModelException if it is invalid
     */
    public static WeightSchedule parse(String text) throws ModelException {
        List<String> lines = text.lines().toList();
        Matcher head = HEAD.matcher(lines.isEmpty() ? "" : lines.getFirst());
        if (!head.matches() || lines.size() > MAX_SITES + 1) {
            throw new ModelException("not a schedule of weights");
        }
        List<Site> sites = new ArrayList<>();
        for (String line : lines.subList(1, lines.size())) {
            Matcher site = LINE.matcher(line);
            if (!site.matches()) {
                throw new ModelException(
                        "invalid line " + (sites.size() + 2) + " in a schedule of weights");
            }
            sites.add(
                    new Site(
                            Objects.requireNonNull(site.group(2)),
                            Objects.requireNonNull(site.group(1))));
        }
        return new WeightSchedule(Double.parseDouble(Objects.requireNonNull(head.group(1))), sites);
    }
}
