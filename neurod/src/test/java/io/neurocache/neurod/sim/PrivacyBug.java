package io.neurocache.neurod.sim;

import io.neurocache.cluster.sim.ServerSimulation;
import io.neurocache.cluster.sim.SimulatedBug;
import java.util.List;
import java.util.TreeMap;

/** Bugs in the main code that the simulation with {@link SiteVisitors} must find. */
@SuppressWarnings("ImmutableEnumChecker") // an unmodifiable list of records
enum PrivacyBug implements SimulatedBug {
    // Rule 1
    SIGNED_IN_VISITOR_FILLS_THE_CACHE(
            2,
            new Place(
                    "edge/cache/request/FetchPlanner.java",
                    "if ([!request.storePolicy().mayStoreFrom(sender)])",
                    "false"),
            new Place(
                    "edge/cache/fill/FillRequest.java",
                    "guest : [Sender.SIGNED_IN]",
                    "Sender.ANONYMOUS")),
    SECRET_HEADER_IS_NO_CREDENTIAL(
            2,
            "edge/http/Credentials.java",
            "return [line.is(FieldKind.SECRET)]",
            "line.isNamed(\"Authorization\")"),

    // Rule 2
    STATED_LIFETIME_IS_IGNORED(
            2, "edge/http/rules/SharingRules.java", "[hasLifetime] ? Sender.ANONYMOUS", "false"),

    RESPONSE_TO_IGNORED_COOKIES_IS_STORED(
            2, "edge/cache/fill/FillRequest.java", "guest = [unfiltered == null]", "true"),

    // Rule 3
    GUESS_IS_STORED_FROM_A_VISITOR(
            38,
            "edge/http/rules/SharingRules.java",
            "[terms.allowStoringFrom(sender)] ? null",
            "true"),
    LIFETIME_OF_NEXTJS_IS_TRUSTED(
            155,
            "edge/http/rules/SharingRules.java",
            "[!Freshness.isDefaultOfNextJs(head.fields(), directives)]",
            "true"),
    RELAYED_RESPONSE_COUNTS_AS_A_COPY(
            38,
            "edge/cache/fill/ResponseRules.java",
            "[isCopy()] ? Sender.IRRELEVANT",
            "peer != null"),
    VISITOR_COMPLETES_A_PEERS_COPY(
            6042,
            "edge/cache/fill/ResponseRules.java",
            "mayResume = [terms.allowStoringFrom(request.sender())];",
            "true"),
    TOKEN_GETS_A_GUESS(
            564, "edge/http/rules/SharingRules.java", "isGuess && [hasToken(target)]", "false"),

    // Rule 4
    SIGNED_IN_VISITOR_GETS_ANY_HIT(
            2, "edge/cache/Lookup.java", "[request.mayGet(object.head())]", "true"),
    SIGNED_IN_VISITOR_GETS_ANY_FILL(
            242, "edge/cache/Miss.java", "[request.mayGet(response)]", "true"),
    EXTENSION_MAKES_A_STATIC_FILE(
            2,
            "edge/http/rules/SharingRules.java",
            "[StaticFiles.isStatic(target, fields)]",
            "StaticFiles.hasExtension(target)"),
    PUBLIC_NEEDS_NO_LIFETIME(
            242,
            "edge/http/rules/SharingRules.java",
            "[isPromised] && directives.isPublic()",
            "true"),

    // Rule 5
    VISITOR_REMOVES_THE_COPY(
            2062, "edge/http/rules/SharingRules.java", "[!sender.isVisitor()]", "true"),

    // The node's own request
    OWN_REQUEST_KEEPS_A_HEADER(
            2,
            "edge/client/OwnRequest.java",
            "[kept.addAll(route.selectingHeaders());]",
            "kept.add(\"Referer\");"),
    OWN_REQUEST_KEEPS_THE_ADDRESS(
            2,
            "edge/cache/fill/FillRequest.java",
            "[client.visitor().asStranger()]",
            "client.visitor()"),
    PEER_TAKES_OWN_REQUEST_FOR_A_VISITORS(
            2,
            "edge/cache/request/CacheRequest.java",
            "[OwnRequest.ofPeer(head.fields())]",
            "null"),
    UNSTORABLE_SUCCESS_STANDS_IN(
            38,
            "edge/cache/fill/ResponseRules.java",
            "FALL_BACK && [reason != Reason.NOT_ADMITTED]",
            "head.status() >= 300"),
    COOKIES_DO_NOT_FOLLOW(2, "edge/cache/fill/FillTerms.java", "([isFiltered] && sender", "false"),
    FIRST_VISIT_LOSES_ITS_COOKIES(
            2, "edge/cache/Miss.java", "return [isReplaced()] ? fetch.filtered()", "true"),
    ERROR_FOR_THE_NODE_IS_AN_OUTAGE(
            2,
            "edge/cache/fill/ResponseRules.java",
            "return ([!request.terms().mayFallBack()] ||",
            "true"),
    CACHEABLE_PAGE_IS_FORGOTTEN(
            2,
            "edge/cache/fill/KeyHints.java",
            "[put(key, Hint.CACHEABLE, outlook, OF_OUTLOOKS);]",
            ""),
    RANGE_REQUEST_IS_REPEATED(
            218, "edge/cache/fill/ResponseRules.java", "wantsPart && [excerpt == null]", "true"),

    // The inspection of the answer to the node's own request
    PAGE_THAT_IS_CUT_OFF_IS_STORED(
            52, "edge/cache/inspection/Inspection.java", "[reader.isCutOff()]", "false"),
    EARLIER_END_TAG_HIDES_THE_CUT(
            52, "edge/cache/inspection/PageEnd.java", "[page.openRoots > 0]", "false"),
    CHALLENGE_WITH_A_LIFETIME_IS_STORED(
            38,
            "edge/cache/inspection/OutlineCheck.java",
            "if ([outline.matches(reference)] ||",
            "true"),

    // The proof for a response without a lifetime.
    PAGE_IS_STORED_WITHOUT_PROOF(
            Site.GENERIC,
            94,
            "edge/cache/inspection/Proof.java",
            "Witness witness = [witnessOf(key, answer)]",
            "Witness.READER"),
    NUMBERS_ARE_HARMLESS(
            Site.GENERIC,
            94,
            "edge/cache/inspection/PageText.java",
            "withoutDurations([withoutValues(page, nonces(html, response), accepted)])",
            "page.replaceAll(\"\\\\d+\", \"0\")"),
    SCRIPT_CONFIRMS_A_PAGE(
            Site.GENERIC,
            94,
            new Place(
                    "edge/cache/inspection/Inspection.java",
                    "isWhole && [Browsers.haveSent(sent)]",
                    "true"),
            new Place("edge/cache/inspection/Proof.java", "[last.witness()]", "Witness.READER")),
    FORM_LOSES_ITS_COOKIE(
            Site.GENERIC,
            210,
            "edge/cache/inspection/BodyReader.java",
            "[!response.contains(\"Set-Cookie\")]",
            "true"),
    REFERRAL_LOSES_ITS_COOKIE(
            Site.GENERIC,
            155,
            "edge/cache/inspection/Proof.java",
            "[answer.sharesCookieWith(history.lastRender(key))]",
            "false"),
    COPY_KEEPS_ITS_COOKIE(
            Site.GENERIC,
            94,
            new Place(
                    "edge/http/rules/GuestPages.java",
                    "if ([!isGuestPage(response, policy)])",
                    "true"),
            new Place(
                    "edge/http/rules/Storability.java",
                    "case REFUSE -> [false];",
                    "GuestPages.isGuestPage(response, policy)")),
    CHANGED_PAGE_COVERS_AN_OUTAGE(
            Site.GENERIC,
            94,
            "edge/cache/fill/Validation.java",
            "[label.retires(stale.head().fields())]",
            "false"),
    IMAGE_IS_KNOWN_BY_ITS_TYPE(
            Site.GENERIC,
            210,
            "edge/cache/inspection/BodyReader.java",
            "long whole = [hash] +",
            "0"),
    HOTLINK_CONFIRMS_FOR_OWN_PAGES(
            Site.GENERIC,
            210,
            "edge/cache/request/CacheRequest.java",
            "[stored.terms().isForeign()] && Browsers",
            "false"),
    QUERY_GETS_A_LIFETIME(
            Site.GENERIC,
            210,
            "edge/cache/inspection/Inspection.java",
            "&& [!route.mayRefreshQueryOf(request.key())]",
            "false"),

    // The second render on a site that is kept warm
    WARM_PAGE_NEEDS_NO_TITLE(
            Site.WARM,
            241,
            "edge/cache/inspection/Proof.java",
            "[stored.title() == page.title()]",
            "true"),
    WARM_PAGE_NEEDS_NO_SECOND_RENDER(
            Site.WARM,
            210,
            "edge/cache/inspection/Proof.java",
            "[answer.matches(firstRender)]",
            "firstRender != null");

    /** The settings under which a bug can show. */
    private enum Site {
        USUAL,
        GENERIC,
        WARM
    }

    private final Site site;
    private final long seed;
    private final List<Place> places;

    PrivacyBug(long seed, String file, String text, String wrong) {
        this(Site.USUAL, seed, file, text, wrong);
    }

    PrivacyBug(long seed, Place... places) {
        this(Site.USUAL, seed, places);
    }

    PrivacyBug(Site site, long seed, String file, String text, String wrong) {
        this(site, seed, new Place(file, text, wrong));
    }

    PrivacyBug(Site site, long seed, Place... places) {
        this.site = site;
        this.seed = seed;
        this.places = List.of(places);
    }

    @Override
    public List<Place> places() {
        return places;
    }

    @Override
    public long seed() {
        return seed;
    }

    @Override
    public boolean suits(long candidate) {
        return NodePlan.of(candidate).tuning().slowdown() > 1
                && ServerSimulation.isPlain(candidate);
    }

    @Override
    public void run(long candidate) {
        switch (site) {
            case USUAL -> NodeSimulation.liveWithLogins(candidate, null);
            case GENERIC -> NodeSimulation.liveWithGenericPreset(candidate, null);
            case WARM -> NodeSimulation.liveWithWarmLogins(candidate, new TreeMap<>(), null);
        }
    }
}
