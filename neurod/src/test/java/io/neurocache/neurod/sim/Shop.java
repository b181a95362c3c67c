package io.neurocache.neurod.sim;

import io.neurocache.cluster.sim.World;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.ResponseHead;
import io.neurocache.raft.sim.SimRandom;
import java.util.List;

/**
 * A WooCommerce shop with its editor, its buyers and its readers, behind a firewall that at times
 * bans the nodes. It checks what the readers get. Single-threaded.
 *
 * <ul>
 *   <li>{@code EditedPagesStayAway}: A read that starts after an edit was confirmed gets no page
 *       from before that edit, even if an order or an outage follows.
 *   <li>{@code NoFirewallPage}: No reader gets the firewall's page.
 *   <li>{@code TenHours}: Outside an outage, no hit is more than ten hours old.
 * </ul>
 */
final class Shop {
    static final String HOST = "shop.example.com";

    /** The site's entry in origins.yaml. */
    static final String SITE =
            "{ hosts: %s, origin: 'http://localhost:3', stale-when-partitioned: 0s, preset: wordpress }"
                    .formatted(HOST);

    private static final int STREAM = 1_030;
    private static final int PAGES = 4;
    private static final int TEN_HOURS_SECONDS = 36_000;
    private static final String FIREWALL = "firewall";
    private static final String EDIT = "/wp-json/wp/v2/posts/1";
    private static final String ORDER = "/?wc-ajax=checkout";
    private static final int NO_BAN = 0;

    private final NodeSimulation simulation;
    private final World world;
    private final SimRandom random;

    /** The number of edits that the application has saved. Every page shows it. */
    private int edition;

    private int confirmedEdition;

    /** The status with which the firewall refuses the nodes, where 200 stands for a captcha. */
    private int ban = NO_BAN;

    Shop(NodeSimulation simulation) {
        this.simulation = simulation;
        world = simulation.world();
        random = SimRandom.of(simulation.plan().seed(), STREAM);
    }

    /** Returns an age with which a preset's page soon becomes stale or too old, or stays fresh. */
    static String anyAge(SimRandom random) {
        return String.valueOf(
                Application.any(random, List.of(0, 3_599, 7_200, TEN_HOURS_SECONDS - 2)));
    }

    /** Starts the clients. They stop when fault injection ends. */
    void start() {
        Traffic traffic = simulation.traffic();
        traffic.every(20, this::read);
        traffic.every(1_500, this::edit);
        traffic.every(1_000, () -> send("POST", ORDER, Fields.EMPTY, (_, _, _) -> {}));
        traffic.every(
                1_000,
                () ->
                        ban =
                                random.chance(250)
                                        ? Application.any(random, List.of(200, 403, 503))
                                        : NO_BAN);
    }

    Origin.Response respond(RequestHead request) {
        if (!request.isRead()) {
            edition += request.target().equals(EDIT) ? 1 : 0;
            Fields saved =
                    Fields.of(
                            "Expires", "Wed, 11 Jan 1984 05:00:00 GMT",
                            "Content-Type", "application/json",
                            "X-Robots-Tag", "noindex");
            return new Origin.Response(new ResponseHead(200, saved), "edition " + edition);
        }
        Fields.Builder fields = Fields.builder().add("Content-Type", "text/html");
        if (ban != NO_BAN
                && String.valueOf(request.fields().first("User-Agent")).contains("NeuroCache")) {
            return new Origin.Response(new ResponseHead(ban, fields.build()), FIREWALL);
        }
        fields.add("Link", "</wp-json/>; rel=\"https://api.w.org/\"").add("Age", anyAge(random));
        return new Origin.Response(new ResponseHead(200, fields.build()), "edition " + edition);
    }

    private void edit() {
        send(
                "POST",
                EDIT,
                Fields.of("Cookie", "wordpress_logged_in_1=editor"),
                (head, body, _) -> {
                    if (cacheStatus(head).endsWith("=purged")) {
                        confirmedEdition = Math.max(confirmedEdition, Traffic.number(body));
                        simulation.count("confirmed edits");
                        // An order must not bring the pages back.
                        send("POST", ORDER, Fields.EMPTY, (_, _, _) -> read());
                    }
                });
    }

    private void read() {
        Origin origin = simulation.origin();
        int oldest = confirmedEdition;
        int endedOutages = origin.outages() - (origin.isDown() ? 1 : 0);
        send(
                "GET",
                "/product/" + random.nextInt(PAGES),
                Fields.of(
                        "User-Agent",
                        random.chance(200) ? "ExampleBot" : "Browser",
                        "X-Forwarded-For",
                        "198.51.100." + random.between(100, 200)),
                (head, body, _) -> {
                    if (body.equals(FIREWALL)) {
                        world.violated("NoFirewallPage", "a reader gets " + head);
                    }
                    if (head.status() == 200 && Traffic.number(body) < oldest) {
                        world.violated(
                                "EditedPagesStayAway",
                                "a reader gets %s instead of edition %d: %s"
                                        .formatted(body, oldest, head));
                    }
                    if (head.status() == 200
                            && origin.outages() == endedOutages
                            && !cacheStatus(head).matches(".*(stale-if-error|unreachable).*")) {
                        checkWithoutOutage(head);
                    }
                });
    }

    private void checkWithoutOutage(ResponseHead head) {
        int age = Traffic.number(String.valueOf(head.fields().first("Age")));
        if (cacheStatus(head).contains("; hit; ttl=-")) {
            simulation.count(age < 3_599 ? "stale hits after an order" : "stale hits of old pages");
            if (age > TEN_HOURS_SECONDS) {
                world.violated("TenHours", "a reader gets " + head);
            }
        }
    }

    private static String cacheStatus(ResponseHead head) {
        return String.valueOf(head.fields().first("Cache-Status"));
    }

    private void send(String method, String target, Fields fields, Traffic.Callback callback) {
        var request = new RequestHead(method, "https", HOST, target, fields);
        simulation.traffic().send(simulation.traffic().anyNode(), request, "", callback);
    }
}
