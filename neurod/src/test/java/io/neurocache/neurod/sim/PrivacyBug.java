package io.neurocache.neurod.sim;

import io.neurocache.cluster.sim.ServerSimulation;
import io.neurocache.cluster.sim.SimulatedBug;
import java.util.List;

/** Bugs in the main code that the simulation with {@link SiteVisitors} must find. */
@SuppressWarnings("ImmutableEnumChecker") // a record of strings
enum PrivacyBug implements SimulatedBug {
    RESPONSE_TO_A_MEMBER_IS_STORED(
            2,
            "edge/http/rules/Storability.java",
            "[!Audience.forStoring(response, freshness, policy).includes(unkeyed)]",
            "false"),
    MEMBER_GETS_ANY_HIT(
            2,
            "edge/cache/Lookup.java",
            "isInAudience = [head.isFor(request.unkeyedFields())];",
            "true"),
    REFUSAL_IS_TAKEN_FOR_A_PAGE(
            1361,
            "edge/http/rules/Audience.java",
            "isSuccess = [response.status() < FIRST_REDIRECT];",
            "true"),
    HARMLESS_COOKIES_PASS_UNNOTICED(
            210,
            "edge/http/Credentials.java",
            "return [!line.value().isEmpty()];",
            "line.value().contains(\"theme\") || line.value().contains(\"alice\")"),
    SECRET_HEADER_IS_NO_CREDENTIAL(
            2, "edge/http/Credentials.java", "|| [line.is(FieldKind.SECRET)] ||", "false"),
    TTL_TRUSTS_UNKNOWN_HEADERS(
            2,
            "edge/http/rules/Audience.java",
            "isFromOrigin = [freshness.source().isExplicit()];",
            "!freshness.source().isAssumed()"),
    DIFFERENT_BODIES_ARE_THE_SAME(
            218,
            "edge/cache/fill/Fingerprint.java",
            "(length == other.length && [checksum.equals(other.checksum)])",
            "true"),
    MEMBER_IS_COMPARED_BY_A_304(
            218,
            "edge/cache/fill/Validation.java",
            "|| [stale.head().audience().kind() == Audience.Kind.VALIDATED];",
            "true"),
    MEMBERS_304_RENEWS_THE_HEAD(
            764,
            "edge/cache/fill/Validation.java",
            "if ([updated.notStored() == null]) {",
            "updated.notStored() != Storability.Reason.VARY"),
    GUEST_CHECK_KEEPS_THE_CREDENTIALS(
            242,
            "edge/cache/fill/GuestChecks.java",
            "anonymous = [audience.asGuest(member.head().fields(), response.fields())];",
            "member.head().fields()");

    private final long seed;
    private final Place place;

    PrivacyBug(long seed, String file, String text, String wrong) {
        this.seed = seed;
        this.place = new Place(file, text, wrong);
    }

    @Override
    public List<Place> places() {
        return List.of(place);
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
        NodeSimulation.liveWithLogins(candidate, null);
    }
}
