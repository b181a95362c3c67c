package io.neurocache.predict.evaluation;

import io.neurocache.base.Check;
import io.neurocache.predict.links.Link;
import io.neurocache.predict.links.Role;
import io.neurocache.predict.trace.Trace;
import io.neurocache.predict.trace.TraceBuilder;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.SplittableRandom;

/**
 * Generates a trace of a synthetic website, with structure and a seed.
 *
 * <p>Pages belong to sections. Each has resources of its own, of its section and of the site, and
 * links to adjacent, older and newer pages. Visitors have a favorite section, return, prefer links
 * near the top of a page, and sometimes go back. Their browsers fetch what is not in their cache,
 * two resources at a time, so in almost the same order. Some visitors are bots that request pages
 * only. New pages appear over time and are linked from the front page.
 *
 * <p>The parameters are not based on measurements. Use it to test that prediction works in
 * principle, and for long runs, but not to draw conclusions about real visitors. Equal shapes give
 * equal traces. Confined to one thread.
 */
public final class SyntheticSite {
    private static final int PAGES_LINKED = 8;
    private static final int MAX_OWN_RESOURCES = 9;
    private static final double SWAPPED = .3;
    private static final double ENDS = .25;
    private static final double GOES_BACK = .12;
    private static final double IS_ROBOT = .1;
    private static final double HAS_NO_CACHE = .2;
    private static final double FAVORITE = .7;

    private final Shape shape;
    private final SplittableRandom random;
    private final List<Page> pages = new ArrayList<>();
    private final Map<String, Long> sizes = new HashMap<>();
    private final PriorityQueue<Visit> visits = new PriorityQueue<>();
    private final TraceBuilder trace;
    private int requests;
    private int visitsBegun;

    /**
     * The size of a site and its traffic.
     *
     * @param pages initial number of pages
     * @param sections number of sections
     * @param visitors number of returning visitors
     * @param requests number of requests in the trace
     * @param newPages number of pages added over time
     * @param seed of all random choices
     */
    public record Shape(
            int pages, int sections, int visitors, int requests, int newPages, long seed) {
        /** Validates the ranges. */
        public Shape {
            Check.argument(pages > 0, "pages must be positive", pages);
            Check.argument(sections > 0, "sections must be positive", sections);
            Check.argument(visitors > 0, "visitors must be positive", visitors);
            Check.argument(requests > 0, "requests must be positive", requests);
            Check.argument(newPages >= 0, "newPages must not be negative", newPages);
        }
    }

    /** A page with its resources and links. */
    private record Page(int section, String key, List<String> resources, List<Integer> links) {}

    /** An active session of a visitor. */
    private static final class Visit implements Comparable<Visit> {
        final int visitor;
        final int favorite;
        final boolean isRobot;
        final List<String> cached = new ArrayList<>();
        final List<String> toFetch = new ArrayList<>();
        int page;
        int pageBefore;
        long time;

        Visit(int visitor, int favorite, boolean isRobot, int page, long time) {
            this.visitor = visitor;
            this.favorite = favorite;
            this.isRobot = isRobot;
            this.page = page;
            this.pageBefore = page;
            this.time = time;
        }

        @Override
        public int compareTo(Visit other) {
            return time == other.time
                    ? Integer.compare(visitor, other.visitor)
                    : Long.compare(time, other.time);
        }
    }

    /** Creates the site in its initial state. */
    public SyntheticSite(Shape shape) {
        this.shape = shape;
        this.random = new SplittableRandom(shape.seed());
        this.trace = new TraceBuilder("synthetic-" + shape.seed());
        for (int i = 0; i < shape.pages(); i++) {
            addPage();
        }
    }

    private void addPage() {
        int number = pages.size();
        int section = random.nextInt(shape.sections());
        List<String> resources = new ArrayList<>();
        for (String shared : List.of("/site.css", "/site.js", "/img/logo.png")) {
            resources.add(sized(shared));
        }
        resources.add(sized("/s" + section + "/section.css"));
        resources.add(sized("/s" + section + "/banner.jpg"));
        int own = random.nextInt(random.nextInt(MAX_OWN_RESOURCES) + 1);
        for (int i = 0; i < own; i++) {
            resources.add(sized("/s" + section + "/img/p" + number + "-" + i + ".jpg"));
        }
        String key = sized("/s" + section + "/p" + number + ".html");
        pages.add(new Page(section, key, resources, new ArrayList<>()));
        for (int i = 0; i < PAGES_LINKED; i++) {
            link(number, skewed(pages.size()));
        }
        // The front page and a popular page of the section link to the new page.
        pages.getFirst().links().addFirst(number);
        if (pages.getFirst().links().size() > PAGES_LINKED * 2) {
            pages.getFirst().links().removeLast();
        }
        link(skewed(pages.size()), number);
    }

    private void link(int from, int to) {
        List<Integer> links = pages.get(from).links();
        if (from != to && !links.contains(to)) {
            links.add(random.nextInt(links.size() + 1), to);
        }
    }

    private String sized(String key) {
        sizes.computeIfAbsent(key, _ -> (long) Math.exp(8.5 + 1.2 * random.nextDouble(-1.7, 1.7)));
        return key;
    }

    /** Returns a random number below {@code bound} that is usually low. */
    private int skewed(int bound) {
        double share = random.nextDouble();
        return (int) (bound * share * share * share);
    }

    /** Returns the requests of all visitors in order of time. */
    public Trace run() {
        while (requests < shape.requests()) {
            if (visits.size() < 1 + shape.visitors() / 50) {
                visits.add(beginVisit());
            }
            Visit visit = visits.remove();
            request(visit);
        }
        return trace.build();
    }

    private Visit beginVisit() {
        long now = visits.isEmpty() ? visitsBegun : visits.peek().time;
        visitsBegun++;
        int visitor = skewed(shape.visitors());
        SplittableRandom habits = new SplittableRandom(shape.seed() + visitor);
        boolean isRobot = habits.nextDouble() < IS_ROBOT;
        int favorite = habits.nextInt(shape.sections());
        Visit visit = new Visit(visitor, favorite, isRobot, entry(favorite), now);
        view(visit);
        return visit;
    }

    private int entry(int favorite) {
        for (int tries = 0; tries < 20; tries++) {
            int page = skewed(pages.size());
            if (pages.get(page).section() == favorite) {
                return page;
            }
        }
        return 0;
    }

    /** Queues a page and its resources that are not in the browser's cache. */
    private void view(Visit visit) {
        Page page = pages.get(visit.page);
        visit.toFetch.add(page.key());
        if (visit.isRobot) {
            return;
        }
        int first = visit.toFetch.size();
        for (String resource : page.resources()) {
            if (!visit.cached.contains(resource)) {
                visit.toFetch.add(resource);
            }
        }
        for (int i = first + 1; i < visit.toFetch.size(); i++) {
            if (random.nextDouble() < SWAPPED) {
                visit.toFetch.set(i, visit.toFetch.set(i - 1, visit.toFetch.get(i)));
            }
        }
        if (visit.visitor % 100 >= HAS_NO_CACHE * 100) {
            visit.cached.addAll(visit.toFetch.subList(first, visit.toFetch.size()));
        }
    }

    /** Sends the visitor's next request, and decides what follows. */
    private void request(Visit visit) {
        String key = visit.toFetch.removeFirst();
        trace.add(visit.time, "v" + visit.visitor, key, sizes.getOrDefault(key, 1L));
        requests++;
        if ((long) requests * shape.newPages() / shape.requests() > pages.size() - shape.pages()) {
            addPage();
        }
        if (!visit.toFetch.isEmpty()) {
            visit.time += random.nextInt(4) == 0 ? 1 : 0;
            visits.add(visit);
        } else if (random.nextDouble() >= ENDS) {
            visit.time += 3 + random.nextInt(60);
            int next = random.nextDouble() < GOES_BACK ? visit.pageBefore : follow(visit);
            visit.pageBefore = visit.page;
            visit.page = next;
            view(visit);
            visits.add(visit);
        }
    }

    private int follow(Visit visit) {
        List<Integer> links = pages.get(visit.page).links();
        int chosen = 0;
        for (int tries = 0; tries < 4 && !links.isEmpty(); tries++) {
            chosen = links.get(skewed(links.size()));
            if (pages.get(chosen).section() == visit.favorite || random.nextDouble() > FAVORITE) {
                break;
            }
        }
        return chosen;
    }

    /** Returns the links that a parser would find in a page now; empty for other keys. */
    public List<Link> links(String key) {
        int number = key.indexOf("/p");
        if (!key.endsWith(".html") || number < 0) {
            return List.of();
        }
        int page = Integer.parseInt(key, number + 2, key.length() - ".html".length(), 10);
        List<Link> links = new ArrayList<>();
        for (String resource : pages.get(page).resources()) {
            Role role = resource.endsWith("css") ? Role.STYLE : Role.IMAGE;
            links.add(new Link(resource, resource.endsWith("js") ? Role.SCRIPT : role));
        }
        for (int to : pages.get(page).links()) {
            links.add(new Link(pages.get(to).key(), Role.ANCHOR));
        }
        return links;
    }
}
