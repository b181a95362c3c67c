package io.neurocache.neurod.sim;

import io.neurocache.cluster.sim.World;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.ResponseHead;
import io.neurocache.raft.sim.SimRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/**
 * The pages and images without a lifetime that a node must not share without proof, together with
 * their visitors. They belong to the {@link Application}'s site if it has the generic preset.
 * Single-threaded.
 *
 * <ul>
 *   <li>{@code OnlyConfirmedPages}: A browser gets only a page that the origin has sent to a
 *       browser. On a warm site, it may also get one with the right title that the origin has
 *       rendered twice.
 *   <li>{@code ReferralsKeepTheirCookie}: A page that gives all guests the same cookie arrives with
 *       it.
 *   <li>{@code EveryVoteCounts}: The response to a URL with a query reaches only one visitor.
 *   <li>{@code OwnPagesGetTheImage}: The site's own pages never get the placeholder that hotlinks
 *       and nodes get.
 *   <li>{@code OldEditionStaysAway}: A page whose refresh has differed does not return in an
 *       outage.
 * </ul>
 */
final class Storefront {
    static final String PATH = "/s/";

    private static final int STREAM = 1_030;
    private static final String BROWSER = "Mozilla/5.0 (visitor)";
    private static final String ROBOT_CHECK = "<html><title>Wait</title>Are you a robot?</html>";

    /** The image and its placeholder differ only in their last bytes. */
    private static final String PIXELS = "x".repeat(4_000);

    private enum Kind {
        /** The page has a number that is new for every guest. */
        BASKET,
        /** Scripts and nodes get a robot check. */
        FILTERED,
        /** The page gives every guest the same cookie. */
        REFERRAL,
        /** The page is edited now and then, and at times the nodes get something else. */
        ARTICLE,
        /** Other sites' pages and the nodes get a placeholder. */
        PHOTO,
        /** The link has a query, and counts a vote. */
        VOTE
    }

    private final NodeSimulation simulation;
    private final World world;
    private final SimRandom random;
    private final boolean isWarm;

    /** The targets and bodies that the origin has sent to browsers. */
    private final Set<String> sentToBrowsers = new HashSet<>();

    /** How often the origin has sent each target and body to anyone else. */
    private final Map<String, Integer> sentToOthers = new HashMap<>();

    private final Set<String> deliveredSerials = new HashSet<>();
    private int serial;
    private int period;

    Storefront(NodeSimulation simulation, boolean isWarm) {
        this.simulation = simulation;
        this.isWarm = isWarm;
        world = simulation.world();
        random = SimRandom.of(simulation.plan().seed(), STREAM);
    }

    Origin.Response respond(RequestHead request) {
        Fields asked = request.fields();
        boolean isBrowser = BROWSER.equals(asked.first("User-Agent"));
        Kind kind = Kind.valueOf(request.target().split("/", -1)[2]);
        Fields.Builder fields =
                Fields.builder()
                        .add("Content-Type", kind == Kind.PHOTO ? "image/png" : "text/html")
                        .add(Application.SERIAL, String.valueOf(++serial));
        switch (kind) {
            case PHOTO -> fields.addAll(Origin.suggestingLifetime(60));
            case REFERRAL -> fields.add("Set-Cookie", "partner=17");
            // The page expires within a second, so that it is often refreshed.
            case ARTICLE -> fields.add("Age", "59");
            default -> fields.add("Set-Cookie", "sid=" + serial);
        }
        String body =
                switch (kind) {
                    case BASKET -> page("<a href=/baskets/" + serial + ">");
                    case FILTERED -> isBrowser ? page("Prices") : ROBOT_CHECK;
                    case ARTICLE -> article(isBrowser);
                    case PHOTO -> PIXELS + (isFromOwnPage(asked) ? "photo" : "block");
                    case REFERRAL, VOTE -> page("Thank you");
                };
        if (isBrowser) {
            sentToBrowsers.add(request.target() + body);
        } else {
            sentToOthers.merge(request.target() + body, 1, Integer::sum);
        }
        fields.add("Content-Length", String.valueOf(body.length()));
        return new Origin.Response(new ResponseHead(200, fields.build()), body);
    }

    private static String page(String content) {
        return "<html><title>Shop</title>" + content + "</html>";
    }

    private String article(boolean isBrowser) {
        int trouble = isBrowser || simulation.isCalm() ? 0 : period % 5;
        return switch (trouble) {
            case 2 -> ROBOT_CHECK;
            case 4 -> page("Request " + serial + " was blocked");
            default -> page("Edition " + period / 3);
        };
    }

    private static boolean isFromOwnPage(Fields request) {
        return "same-origin".equals(request.first("Sec-Fetch-Site"));
    }

    /** Starts the visitors. They stop when fault injection ends. */
    void start() {
        simulation.traffic().every(600, () -> period++);
        simulation.traffic().every(40, this::visitAsAnyone);
    }

    private void visitAsAnyone() {
        Kind kind =
                random.chance(300) ? Kind.ARTICLE : Application.any(random, List.of(Kind.values()));
        // New URLs let every kind of visitor come first.
        String target =
                PATH
                        + kind
                        + "/"
                        + (kind == Kind.ARTICLE ? 0 : period / 2)
                        + (kind == Kind.VOTE ? "?answer=3" : "");
        boolean isReader = random.chance(600);
        visit(simulation.traffic().anyNode(), kind, target, isReader, _ -> {});
    }

    /** Requests a URL as one of the site's readers, or else as a script or a hotlink. */
    private void visit(
            int node, Kind kind, String target, boolean isReader, Consumer<String> then) {
        Fields fields =
                Fields.of(
                        "User-Agent", isReader || kind == Kind.PHOTO ? BROWSER : "visitor/1",
                        "Accept-Language", "en",
                        "Sec-Fetch-Site", isReader ? "same-origin" : "cross-site");
        var request = new RequestHead("GET", "https", Application.HOST, target, fields);
        simulation
                .traffic()
                .send(
                        node,
                        request,
                        "",
                        (head, body, _) -> {
                            String rule =
                                    head.status() == 200
                                            ? brokenRule(kind, request, head, body)
                                            : "";
                            if (!rule.isEmpty()) {
                                world.violated(rule, request + " gets " + head);
                            }
                            then.accept(body);
                        });
    }

    /** Returns the name of the rule that a successful response breaks, or an empty string. */
    private String brokenRule(Kind kind, RequestHead request, ResponseHead head, String body) {
        boolean isShared =
                !deliveredSerials.add(String.valueOf(head.fields().first(Application.SERIAL)));
        if (!isFromOwnPage(request.fields())) {
            return "";
        }
        String sent = request.target() + body;
        boolean isRenderedTwice =
                isWarm && !body.equals(ROBOT_CHECK) && sentToOthers.getOrDefault(sent, 0) > 1;
        return switch (kind) {
            case BASKET -> isShared ? "SessionsAreNotShared" : "";
            case VOTE -> isShared ? "EveryVoteCounts" : "";
            case REFERRAL -> head.fields().contains("Set-Cookie") ? "" : "ReferralsKeepTheirCookie";
            case PHOTO -> body.endsWith("photo") ? "" : "OwnPagesGetTheImage";
            case FILTERED, ARTICLE ->
                    sentToBrowsers.contains(sent) || isRenderedTwice ? "" : "OnlyConfirmedPages";
        };
    }

    /**
     * Lets a node refresh an article that has been edited, and checks that the old edition does not
     * return in an outage.
     *
     * @return a description of the failure, or an empty string
     */
    String whyOldEditionReturns(int node) {
        String target = PATH + Kind.ARTICLE + "/" + serial + "-calm";
        await(node, target, /* isReader= */ true);
        String old = await(node, target, /* isReader= */ true);
        period += 3;
        simulation.zones().skip(Duration.ofHours(10).toMillis());
        await(node, target, /* isReader= */ false);
        simulation.origin().setDown(true);
        String inOutage = await(node, target, /* isReader= */ true);
        simulation.origin().setDown(false);
        return inOutage.equals(old) ? target + " is " + old + " again" : "";
    }

    private String await(int node, String target, boolean isReader) {
        List<String> bodies = new ArrayList<>();
        visit(node, Kind.ARTICLE, target, isReader, bodies::add);
        simulation.awaitResponse(node, target, () -> !bodies.isEmpty());
        return bodies.getFirst();
    }
}
