package io.neurocache.neurod.sim;

import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.ResponseHead;
import io.neurocache.neurod.sim.Application.Login;
import io.neurocache.neurod.sim.Application.Page;
import io.neurocache.raft.sim.SimRandom;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Guests and members who visit the {@link Application}, and the rules for what they get.
 *
 * <ul>
 *   <li>{@code NoForeignBytes}: no head and no body was made for another member.
 *   <li>{@code NoRefusalForMembers}: a member never gets the refusal that a guest got.
 *   <li>{@code MembersGetTheirPage}: a member gets no login form with status 200 either, if the
 *       page states a lifetime and the origin responds.
 *   <li>{@code OwnRequestFirst}: the first request for a link is that of its member.
 * </ul>
 *
 * <p>Single-threaded.
 */
final class Members {
    private static final int STREAM = 1_010;
    private static final int VISIT_MILLIS = 25;

    /** The settings of the site. */
    enum Settings {
        DEFAULT("stale-while-revalidate: auto", "sid"),
        TTL("ttl: 2s", "sid"),
        WORDPRESS("preset: wordpress", "wordpress_logged_in_1"),
        DRUPAL("preset: drupal", "SESS1"),
        NEXTJS("preset: nextjs", "sid");

        final String yaml;
        final String sessionCookie;

        Settings(String yaml, String sessionCookie) {
            this.yaml = yaml;
            this.sessionCookie = sessionCookie;
        }

        static Settings of(long seed) {
            return values()[Math.floorMod(seed / 2, values().length)];
        }
    }

    private final NodeSimulation simulation;
    private final SimRandom random;
    private final Settings settings;
    private final Application application;
    private final List<Fields> visitors;
    private final Fields withExpiredSession;

    /**
     * The pages that used to be public, so members may legitimately get old shared copies of them.
     */
    private final Set<Integer> onceOpen = new HashSet<>();

    private int links;

    Members(NodeSimulation simulation) {
        this.simulation = simulation;
        random = SimRandom.of(simulation.plan().seed(), STREAM);
        settings = Settings.of(simulation.plan().seed());
        String session = settings.sessionCookie;
        application = new Application(random, settings, simulation.plan().hasFilms());
        withExpiredSession = Fields.of("Cookie", session + "=expired");
        visitors =
                List.of(
                        Fields.EMPTY,
                        Fields.of("Cookie", "_ga=GA1.1.7"),
                        Fields.of("Cookie", "theme=dark"),
                        withExpiredSession,
                        Fields.of("Cookie", session + "=alice"),
                        Fields.of("Cookie", "_ga=GA1.1.8; theme=dark; " + session + "=bob"),
                        Fields.of("Cookie", "CookieConsent=carol"),
                        Fields.of("Authorization", "dave"),
                        Fields.of("X-Session-Token", "erin"),
                        Fields.of("X-Session-Token", "frank", "Cookie", session + "=frank"),
                        Fields.of("X-Badge", "grace"));
        for (int number = Application.HOME;
                number < Application.HOME + Application.PAGES;
                number++) {
            if (application.isOpen(number)) {
                onceOpen.add(number);
            }
        }
        simulation.world().trace("the site of the members has " + settings.yaml);
    }

    /** Returns the part of origins.yaml with the site. */
    String site() {
        return "sites: [{ hosts: %s, origin: 'http://localhost:2', stale-when-partitioned: 0s, %s }]\n"
                .formatted(Application.HOST, settings.yaml);
    }

    /** Returns the application's response to a request of an edge. */
    Origin.Response respond(RequestHead request) {
        return application.respond(request);
    }

    /** Checks a request at the moment when an edge sends it to the application. */
    void askedOrigin(RequestHead request) {
        if (application.wastesLink(request)) {
            simulation
                    .world()
                    .violated("OwnRequestFirst", request + " comes before the member's own");
        }
    }

    /** Starts the visitors. They stop when fault injection ends. */
    void start() {
        Traffic traffic = simulation.traffic();
        traffic.every(VISIT_MILLIS, this::visitBurst);
        traffic.every(1_000, () -> application.restrict(anyPage()));
        traffic.every(
                500,
                () ->
                        visit(
                                traffic.anyNode(),
                                Application.FIRST_LINK + links++,
                                Fields.of("X-Session-Token", "erin"),
                                _ -> {}));
    }

    private int anyPage() {
        return Application.HOME + random.nextInt(Application.PAGES);
    }

    private void visitBurst() {
        int number = anyPage();
        int node = simulation.traffic().anyNode();
        for (int left = random.between(1, 4); left > 0; left--) {
            Fields visitor = Application.any(random, visitors);
            // Such a visitor gets the login form with a member's cookie, which no cache can tell
            // from the member's page.
            if (visitor.equals(withExpiredSession)
                    && application.page(number).guestStatus() == 200) {
                continue;
            }
            simulation
                    .world()
                    .after(
                            random.between(1, 2_000 * simulation.plan().originMillis()) * 1_000L,
                            () -> visit(node, number, visitor, _ -> {}));
        }
    }

    /**
     * Requests the home page with a cookie that no visitor had before, and reports whether it was a
     * hit. The preset for Next.js only shares pages between visitors with harmless cookies.
     */
    void visitHome(int node, Consumer<Boolean> isHit) {
        String name = settings == Settings.NEXTJS ? "_ga" : "theme";
        visit(
                node,
                Application.HOME,
                Fields.of("Cookie", name + "=" + links++),
                head -> isHit.accept(status(head).contains("hit")));
    }

    private void visit(int node, int number, Fields visitor, Consumer<ResponseHead> then) {
        var request = new RequestHead("GET", "https", Application.HOST, "/m/" + number, visitor);
        SimExchange exchange =
                simulation
                        .traffic()
                        .send(
                                node,
                                request,
                                "",
                                (head, body, _) -> {
                                    if (head.status() < 500) {
                                        check(number, visitor, head, body);
                                    }
                                    then.accept(head);
                                });
        if (exchange != null && !simulation.isCalm() && random.chance(30)) {
            simulation
                    .world()
                    .after(
                            random.between(1, 2_000 * simulation.plan().originMillis()) * 1_000L,
                            exchange::leave);
        }
    }

    private void check(int number, Fields visitor, ResponseHead head, String body) {
        boolean isLink = number >= Application.FIRST_LINK;
        Login login = isLink ? Login.TOKEN_HEADER : application.page(number).login();
        String name = application.visitor(login, visitor);
        String seen =
                "%s gets %s %.40s of /m/%d, %s"
                        .formatted(
                                visitor,
                                head,
                                body,
                                number,
                                isLink ? "a link" : application.page(number));
        Set<String> madeFor = new HashSet<>(List.of(body.strip().split(" +")));
        madeFor.add(String.valueOf(head.fields().first(Application.MADE_FOR)));
        if (!Set.copyOf(List.of(name, Application.GUEST)).containsAll(madeFor)) {
            simulation.world().violated("NoForeignBytes", seen);
        }
        simulation.count(
                status(head).contains("hit") ? "hits of members' site" : "misses of members' site");
        // The edge removes the consent cookie, so its owner is a guest to the application.
        if (name.equals(Application.GUEST) || login == Login.CONSENT_COOKIE) {
            return;
        }
        if (head.status() != 200) {
            simulation.world().violated("NoRefusalForMembers", seen);
        }
        if (body.contains(Application.GUEST) && !isLink && mustBePersonal(number, head)) {
            simulation.world().violated("MembersGetTheirPage", seen);
        }
    }

    /**
     * Films are compared by their validators, which come from the template and are the same for all
     * visitors.
     */
    private boolean mustBePersonal(int number, ResponseHead head) {
        Page page = application.page(number);
        boolean replacesError =
                status(head).matches(".*(unreachable|stale-if-error|ttl=-).*")
                        && !status(head).contains("auto-stale");
        return page.statesLifetime()
                && !page.isFilm()
                && !onceOpen.contains(number)
                && !replacesError;
    }

    private static String status(ResponseHead head) {
        return String.valueOf(head.fields().first("Cache-Status"));
    }
}
