package io.neurocache.neurod.sim;

import io.neurocache.cluster.sim.World;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.ResponseHead;
import io.neurocache.neurod.sim.Page.Caching;
import io.neurocache.neurod.sim.Page.Form;
import io.neurocache.raft.sim.SimRandom;
import io.neurocache.raft.sim.check.Violation;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The anonymous and signed-in visitors of the {@link Application}. The {@link PrivacyRules} judge
 * all of their visits. After the faults have stopped, this class also checks that pages become
 * hits, and that no visitor can remove the copy that covers an outage. Single-threaded.
 */
final class SiteVisitors {
    private static final int STREAM = 1_010;
    private static final int VISIT_MILLIS = 25;

    /** The application cuts its pages off in one of this many periods of the firewall. */
    private static final int PERIODS_PER_ERROR = 5;

    private static final long BEYOND_LIFETIMES_MILLIS = 300_000;

    /**
     * Several attempts are allowed, because a short lease may expire or a late purge may arrive
     * even without faults.
     */
    private static final int MAX_ATTEMPTS = 10;

    private static final Person ANONYMOUS = Person.anonymous("Cookie", "_ga=GA1.1.7");
    private static final Person WITHOUT_COOKIES = Person.anonymous("Accept-Language", "de");
    private static final Person SIGNED_IN = Person.signedIn("Authorization", "dave");

    /** The settings of the site. */
    enum Settings {
        DEFAULT("stale-while-revalidate: 3s", "sid"),
        TTL("ttl: 3s", "sid"),
        WORDPRESS("preset: wordpress", "wordpress_logged_in_1"),
        DJANGO("preset: django", "sessionid"),
        NEXTJS("preset: nextjs", "sid"),
        GHOST("preset: ghost", "ghost-members-ssr"),
        GENERIC("preset: generic", "sid"),
        WARM("preset: generic, stale-while-revalidate: 9h, prefetch: warm", "sid");

        /** The settings of ordinary runs. Adding one would change the meaning of recorded seeds. */
        static final List<Settings> USUAL = List.of(DEFAULT, TTL, WORDPRESS, DJANGO, NEXTJS);

        /** Under these settings, pages arrive so old that they are served while refreshed. */
        static final List<Settings> LONG_LIVED = List.of(WORDPRESS, GHOST);

        final String yaml;
        final String sessionCookie;

        Settings(String yaml, String sessionCookie) {
            this.yaml = yaml;
            this.sessionCookie = sessionCookie;
        }

        boolean isGeneric() {
            return this == GENERIC || this == WARM;
        }

        boolean countsUnknownCookies() {
            return this != WORDPRESS && this != DJANGO && this != GHOST;
        }
    }

    /** A kind of visitor, with the headers that set it apart. */
    private record Person(Fields fields, boolean isSignedIn) {
        static Person anonymous(String name, String value) {
            return new Person(Fields.of(name, value), /* isSignedIn= */ false);
        }

        static Person signedIn(String name, String value) {
            return new Person(Fields.of(name, value), /* isSignedIn= */ true);
        }

        Person with(String name, String value) {
            return new Person(fields.toBuilder().set(name, value).build(), isSignedIn);
        }
    }

    private final NodeSimulation simulation;
    private final World world;
    private final SimRandom random;
    private final Settings settings;
    private final Application application;
    private final Firewall firewall;
    private final PrivacyRules rules;
    private final Storefront storefront;
    private final List<Person> people;
    private final boolean hasOldPages;
    private int visits;
    private int period;

    /**
     * Creates the visitors of a site whose settings depend on the seed.
     *
     * @param choices the settings from which the seed chooses
     */
    SiteVisitors(NodeSimulation simulation, List<Settings> choices) {
        this.hasOldPages = choices.equals(Settings.LONG_LIVED);
        this.simulation = simulation;
        world = simulation.world();
        random = SimRandom.of(simulation.plan().seed(), STREAM);
        settings = choices.get(Math.floorMod(simulation.plan().seed() / 2, choices.size()));
        application = new Application(random, simulation.plan().hasFilms(), settings.isGeneric());
        firewall = new Firewall(simulation.plan().seed());
        rules = new PrivacyRules(world, application, settings == Settings.TTL);
        storefront = new Storefront(simulation, settings == Settings.WARM);
        people =
                List.of(
                        ANONYMOUS,
                        WITHOUT_COOKIES,
                        Person.anonymous("Cookie", "CookieConsent=yes"),
                        Person.anonymous("X-Forwarded-For", Application.OFFICE_ADDRESS),
                        Person.anonymous("X-Forwarded-For", Application.OFFICE_ADDRESS)
                                .with("X-Real-IP", Application.OFFICE_ADDRESS),
                        new Person(
                                Fields.of("Cookie", "banner=closed"),
                                settings.countsUnknownCookies()),
                        SIGNED_IN,
                        Person.signedIn("Cookie", settings.sessionCookie + "=alice"),
                        Person.signedIn("Cookie", "_ga=GA1.1.8; banner=closed; shop_session=bob"),
                        Person.signedIn("X-Session-Token", "erin"));
        world.trace("the application's site has " + settings.yaml);
    }

    /**
     * Returns the part of origins.yaml with the site. All visitors arrive through a trusted proxy.
     *
     * @param other another site's entry, or an empty string
     */
    String sites(String other) {
        return """
        trusted-proxies: 192.0.2.1
        sites: [{ hosts: %s, origin: 'http://localhost:2', stale-when-partitioned: 0s, %s }, %s]
        """
                .formatted(Application.HOST, settings.yaml, other);
    }

    PrivacyRules rules() {
        return rules;
    }

    /** Checks a request of a node, and returns the application's response. */
    Origin.Response respond(RequestHead request) {
        if (request.target().startsWith(Storefront.PATH)) {
            return storefront.respond(request);
        }
        if (!request.target().startsWith("/m/")) {
            // The presets poll the application for changes, and buyers place orders.
            return new Origin.Response(new ResponseHead(200, Fields.EMPTY), "home");
        }
        if (request.target().equals("/feed/")) {
            // The preset for WordPress polls the feed to check for new content.
            return new Origin.Response(new ResponseHead(200, Fields.of("ETag", "\"1\"")), "feed");
        }
        Page page = application.page(Traffic.number(request.target()));
        rules.arrived(page, request);
        OptionalInt refusal = simulation.isCalm() ? OptionalInt.empty() : firewall.inspect(request);
        application.setBroken(!simulation.isCalm() && period % PERIODS_PER_ERROR == 2);
        Origin.Response response;
        if (refusal.isEmpty()) {
            response = application.respond(page, request);
        } else if (refusal.getAsInt() == 200 && firewall.challenges(request)) {
            response = application.challenge(page, request);
        } else {
            response = application.refuse(page, request, refusal.getAsInt());
        }
        firewall.answered(request, response.head().status());
        rules.answered(page, request, response.head());
        if (world.isTraced()) {
            world.trace(request + " is answered with " + response.head());
        }
        if (hasOldPages && !simulation.isCalm() && !page.caching().statesLifetime()) {
            Fields aged =
                    response.head().fields().toBuilder().add("Age", Shop.anyAge(random)).build();
            return new Origin.Response(response.head().withFields(aged), response.body());
        }
        return response;
    }

    // ---- While faults are injected.

    /** Starts the visitors. They stop when fault injection ends. */
    void start() {
        simulation.traffic().every(VISIT_MILLIS, this::visitBurst);
        simulation.traffic().every(200, this::visitNewPage);
        simulation.traffic().every(700, this::beginPeriod);
        simulation
                .traffic()
                .every(500, () -> application.change(random.nextInt(Application.PAGES)));
        if (settings.isGeneric()) {
            storefront.start();
        }
        if (hasOldPages) {
            simulation.traffic().every(1_000, this::order);
        }
    }

    private void beginPeriod() {
        period++;
        firewall.beginPeriod();
    }

    private void order() {
        var request =
                new RequestHead(
                        "POST", "https", Application.HOST, "/?wc-ajax=checkout", Fields.EMPTY);
        simulation.traffic().send(simulation.traffic().anyNode(), request, "", (_, _, _) -> {});
    }

    /** Lets first visits race, so that some nodes know a guessed page while their peers do not. */
    private void visitNewPage() {
        Page page = application.publish(Form.HTML, Caching.MODIFIED_EARLIER);
        for (int i = 0; i < 6; i++) {
            soon(() -> visit(simulation.traffic().anyNode(), "GET", page, ANONYMOUS, _ -> {}));
        }
    }

    private void visitBurst() {
        Page page = application.page(random.nextInt(Application.PAGES));
        int usualNode = simulation.traffic().anyNode();
        for (int left = random.between(1, 4); left > 0; left--) {
            int node = random.chance(700) ? usualNode : simulation.traffic().anyNode();
            soon(() -> visitAsAnyone(node, page));
        }
    }

    private void visitAsAnyone(int node, Page page) {
        Person person = Application.any(random, people);
        Person asking =
                switch (random.nextInt(25)) {
                    case 0 -> person.with("If-None-Match", Application.entityTag(page));
                    case 1 -> person.with("Range", "bytes=8-15");
                    case 2 -> person.with("Cache-Control", "no-cache");
                    case 3 ->
                            person.with(Application.PROVOKE, random.nextBoolean() ? "200" : "404");
                    default -> person;
                };
        String method =
                random.chance(950) ? "GET" : Application.any(random, List.of("HEAD", "POST"));
        SimExchange exchange = visit(node, method, page, asking, _ -> {});
        if (exchange != null && random.chance(30)) {
            soon(exchange::leave);
        }
    }

    private void soon(Runnable action) {
        world.after(
                random.between(1, 2_000 * simulation.plan().originMillis()) * World.MICRO, action);
    }

    private @Nullable SimExchange visit(
            int node, String method, Page page, Person person, Consumer<ResponseHead> then) {
        Fields fields =
                Fields.builder()
                        .add(Application.VISIT, String.valueOf(++visits))
                        .add("User-Agent", "Mozilla/5.0 (visitor)")
                        .add("Referer", "https://visitor.example.org/")
                        .add("Accept-Language", "en")
                        .add("X-Forwarded-For", "198.51.100." + random.between(100, 200))
                        .setAll(person.fields())
                        .build();
        var request = new RequestHead(method, "https", Application.HOST, page.target(), fields);
        rules.sent(request);
        return simulation
                .traffic()
                .send(
                        node,
                        request,
                        "",
                        (head, body, _) -> {
                            rules.served(
                                    new PrivacyRules.Visit(request, person.isSignedIn()),
                                    head,
                                    body);
                            then.accept(head);
                        });
    }

    // ---- After the faults have stopped.

    /**
     * Checks that new pages become hits, and that their copies cover an outage whatever visitors
     * do.
     */
    void check(List<Integer> nodes) {
        int node = Application.any(random, nodes);
        insist(
                "HitsOnTime",
                () -> whyNoHit(node, Form.HTML, Caching.MODIFIED_EARLIER, ANONYMOUS, 2));
        insist("HitsOnTime", () -> whyNoHit(node, Form.HTML, Caching.LONG, WITHOUT_COOKIES, 1));
        insist("HitsOnTime", () -> whyNoHit(node, Form.HTML, Caching.LONG, ANONYMOUS, 2));
        insist(
                "HitsOnTime",
                () -> whyNoHit(node, Form.STATIC_FILE, Caching.MODIFIED_EARLIER, ANONYMOUS, 2));
        insist("HitsOnTime", () -> whyNoHit(node, Form.STATIC_FILE, Caching.LONG, SIGNED_IN, 2));

        if (settings.isGeneric()) {
            insist("HitsOnTime", () -> whyNoHit(node, Form.HTML, Caching.PRIVATE, ANONYMOUS, 2));
            insist("OldEditionStaysAway", () -> storefront.whyOldEditionReturns(node));
        }
        Form form = random.chance(700) ? Form.HTML : Form.STATIC_FILE;
        Caching caching = random.nextBoolean() ? Caching.LONG : Caching.MODIFIED_EARLIER;
        boolean wantsToWrite = random.chance(300);
        Person attacker =
                Application.any(random, people)
                        .with(
                                Application.PROVOKE,
                                Application.any(random, List.of("200", "302", "404")));
        // Under the generic preset, a signed-in visitor's write is an edit, which ends that cover.
        boolean isEditor = settings.isGeneric() && attacker.isSignedIn();
        String method = wantsToWrite && !isEditor ? "POST" : "GET";
        insist(
                "OutageCopyStays",
                () -> whyNoOutageCopy(nodes, application.publish(form, caching), method, attacker));
    }

    /**
     * Repeats an attempt until it returns an empty string instead of a description of its failure.
     */
    private void insist(String rule, Supplier<String> attempt) {
        String failure = attempt.get();
        for (int i = 1; i < MAX_ATTEMPTS && !failure.isEmpty(); i++) {
            simulation.zones().skip(0);
            failure = attempt.get();
        }
        if (!failure.isEmpty()) {
            throw new Violation(rule, failure);
        }
    }

    /**
     * Visits a new page. Each allowed miss may cost one request to the origin, and the next visit
     * none.
     */
    private String whyNoHit(int node, Form form, Caching caching, Person person, int misses) {
        Page page = application.publish(form, caching);
        for (int i = 0; i <= misses; i++) {
            int before = application.responses(page);
            ResponseHead head = visitAll(List.of(node), "GET", page, person).getFirst();
            int requests = application.responses(page) - before;
            if (head.status() != 200 || requests > (i < misses ? 1 : 0)) {
                return "visit %d of %s to %s causes %d requests and gets %s"
                        .formatted(i + 1, person, page, requests, head);
            }
        }
        return "";
    }

    private String whyNoOutageCopy(List<Integer> nodes, Page page, String method, Person attacker) {
        visitAll(nodes, "GET", page, ANONYMOUS);
        visitAll(nodes, "GET", page, ANONYMOUS);
        simulation.zones().skip(BEYOND_LIFETIMES_MILLIS);
        visitAll(List.of(Application.any(random, nodes)), method, page, attacker);
        simulation.origin().setDown(true);
        List<ResponseHead> heads = visitAll(nodes, "GET", page, ANONYMOUS);
        // The privacy rules hold during an outage too.
        visitAll(nodes, "GET", page, SIGNED_IN);
        simulation.origin().setDown(false);
        return heads.stream().allMatch(head -> head.status() == 200)
                ? ""
                : "after a %s of %s, visitors of %s get %s"
                        .formatted(method, attacker, page, heads);
    }

    /**
     * Visits a page on several nodes at once, and waits for the responses. An aborted response
     * counts as a 502.
     */
    private List<ResponseHead> visitAll(
            List<Integer> nodes, String method, Page page, Person person) {
        List<ResponseHead> heads = new ArrayList<>();
        List<SimExchange> sent =
                nodes.stream()
                        .map(node ->
                                Objects.requireNonNull(
                                        visit(node, method, page, person, heads::add)))
                        .toList();
        BooleanSupplier isDone =
                () ->
                        heads.size() + sent.stream().filter(SimExchange::isAborted).count()
                                == sent.size();
        nodes.forEach(node -> simulation.awaitResponse(node, page.target(), isDone));
        heads.addAll(
                Collections.nCopies(
                        sent.size() - heads.size(), new ResponseHead(502, Fields.EMPTY)));
        return heads;
    }
}
