package io.neurocache.edge;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.Architectures.layeredArchitecture;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTag;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import io.neurocache.edge.handler.access.RateLimiter;
import io.neurocache.edge.model.config.Route;
import io.neurocache.edge.model.config.RouteKey;
import java.util.List;
import java.util.regex.Pattern;

/** Checks which packages each package of the edge may use. */
@AnalyzeClasses(
        packages = "io.neurocache.edge",
        importOptions = ImportOption.DoNotIncludeTests.class)
@ArchTag("long")
class ArchitectureTest {
    private static final String ROOT = "io.neurocache.edge";

    /** Each folder is a layer. The root package assembles the edge and may use all of them. */
    @ArchTest
    static final ArchRule layersUseOnlyThoseBelowThem =
            layeredArchitecture()
                    .consideringOnlyDependenciesInLayers()
                    .ensureAllClassesAreContainedInArchitecture()
                    .layer("http")
                    .definedBy(ROOT + ".http..")
                    .layer("model")
                    .definedBy(ROOT + ".model..")
                    .layer("server")
                    .definedBy(ROOT + ".server..")
                    .layer("client")
                    .definedBy(ROOT + ".client..")
                    .layer("store")
                    .definedBy(ROOT + ".store..")
                    .layer("cache")
                    .definedBy(ROOT + ".cache..")
                    .layer("handler")
                    .definedBy(ROOT + ".handler..")
                    .layer("root")
                    .definedBy(ROOT)
                    .whereLayer("http")
                    .mayNotAccessAnyLayer()
                    .whereLayer("model")
                    .mayOnlyAccessLayers("http")
                    .whereLayer("server")
                    .mayOnlyAccessLayers("http", "model")
                    .whereLayer("client")
                    .mayOnlyAccessLayers("http", "model")
                    .whereLayer("store")
                    .mayOnlyAccessLayers("http", "model")
                    .whereLayer("cache")
                    .mayOnlyAccessLayers("http", "model", "client", "store")
                    .whereLayer("handler")
                    .mayOnlyAccessLayers("http", "model", "client", "store", "cache");

    /**
     * The packages whose dependency cycles must stay small. Subpackages must be listed separately.
     */
    private static final List<String> PACKAGES_WITH_SMALL_CYCLES =
            List.of(
                    "cache",
                    "cache.fill",
                    "cache.audit",
                    "cache.forwarding",
                    "cache.purging",
                    "cache.response",
                    "cache.slices",
                    "client.pool");

    private static final int MAX_CLASSES_IN_A_CYCLE = 5;

    /** Classes in a dependency cycle can only be understood together, so cycles must be small. */
    @ArchTest
    static void noCycleHasMoreThanFiveClasses(JavaClasses classes) {
        for (String name : PACKAGES_WITH_SMALL_CYCLES) {
            assertThat(ClassCycles.in(classes.getPackage(ROOT + "." + name)))
                    .as("the cycles in %s", name)
                    .isNotEmpty()
                    .filteredOn(cycle -> cycle.size() > MAX_CLASSES_IN_A_CYCLE)
                    .isEmpty();
        }
    }

    /** Matches the core of the cache. Any other package under {@code cache} holds a feature. */
    private static final String CORE =
            "cache\\.((fill|forwarding|request|response|slices|upstream)\\.)?[\\w-]+"
                    + "|cache\\.purging\\.(Invalidator|PurgeTicket)";

    /**
     * Matches what the core may use besides itself. The types in {@code model.insight} are listed
     * by name, because that package also holds the records and interfaces of features.
     */
    private static final String BELOW_THE_CORE =
            "(http|client|store)\\..*"
                + "|model\\.(coherence|config|environment|eviction|exchange|tls)\\..*"
                + "|model\\.insight\\.(CacheObserver|EdgeCounters|ErrorBarrier"
                + "|Mechanism|MechanismCounts|OriginError|OriginRefusals|OriginResponse|OriginSample"
                + "|RequestHistory)";

    @ArchTest
    static final ArchRule theCoreDoesNotDependOnOptionalFeatures =
            classes()
                    .that(inEdge(CORE))
                    .should()
                    .onlyDependOnClassesThat(
                            inEdge(CORE)
                                    .or(inEdge(BELOW_THE_CORE))
                                    .or(DescribedPredicate.not(inEdge(".*"))))
                    .because("a feature observes the core or starts fills; see architecture.md");

    /** Matches the types whose names below the root package match, and their nested types. */
    private static DescribedPredicate<JavaClass> inEdge(String names) {
        Pattern pattern = Pattern.compile(Pattern.quote(ROOT) + "\\.(" + names + ")(\\$.*)?");
        return DescribedPredicate.describe(
                "match " + names,
                type -> pattern.matcher(type.getBaseComponentType().getName()).matches());
    }

    @ArchTest
    static final ArchRule aFillDoesNotKnowWhyItRuns =
            noClasses()
                    .that(inEdge("cache\\.fill\\.Fill"))
                    .should()
                    .dependOnClassesThat(inEdge(".*\\.(Sender|RangeProbe|RecordedResponse)"))
                    .orShould()
                    .accessTargetWhere(matches(Pattern.compile(".*\\.FillRequest\\.sender")))
                    .because("FillTerms and ResponseRules decide");

    @ArchTest
    static final ArchRule aFillGoesByItsTermsAndOnlyAnnouncesOutcomes =
            noClasses()
                    .that(inEdge("cache\\.fill\\.(Fill|FillDelivery|FillResponse|ResponseRules)"))
                    .should()
                    .dependOnClassesThat(inEdge(".*\\.(Purpose|KeyHints|FillReports)"))
                    .orShould()
                    .accessTargetWhere(
                            matches(
                                    Pattern.compile(
                                            ".*\\.FillRequest\\.(purpose|own|isPrefetch|isForPeer|isFiltered)")))
                    .because(
                            "FillTerms.of turns the kind of a request into terms, and observers"
                                    + " learn");

    /** The purge guarantee depends on the order of a lookup's steps, so they exist only once. */
    @ArchTest
    static void thereIsOnePathForHits(JavaClasses classes) {
        assertThat(classes.get(ROOT + ".http.rules.Reuse").getMethodCallsToSelf())
                .filteredOn(call -> call.getName().equals("decide"))
                .extracting(call ->
                        call.getOriginOwner().getSimpleName() + "." + call.getOrigin().getName())
                .containsExactly("Lookup.found");
    }

    /** The package's documentation explains these tiers. */
    @ArchTest
    static final ArchRule ownershipInThePoolPointsDownwards =
            layeredArchitecture()
                    .consideringOnlyDependenciesInLayers()
                    .layer("client")
                    .definedBy(inPool("OriginPool|PeerPool"))
                    .layer("call")
                    .definedBy(inPool(".*Call|HealthCheck|PeerConnections|Http3Peers|TcpPeers"))
                    .layer("pool")
                    .definedBy(inPool("ConnectionPools?|PoolPolicy"))
                    .layer("connection")
                    .definedBy(inPool(".*(Connection|Stream|Connector)|Connect(Attempt|ionOwner)"))
                    .layer("transfer")
                    .definedBy(inPool("Transfer|OriginExchange"))
                    .whereLayer("call")
                    .mayOnlyAccessLayers("pool", "connection", "transfer")
                    .whereLayer("pool")
                    .mayOnlyAccessLayers("connection", "transfer")
                    .whereLayer("connection")
                    .mayOnlyAccessLayers("transfer")
                    .whereLayer("transfer")
                    .mayNotAccessAnyLayer();

    private static DescribedPredicate<JavaClass> inPool(String names) {
        return DescribedPredicate.describe(
                names,
                type ->
                        type.getPackageName().equals(ROOT + ".client.pool")
                                && ClassCycles.topLevelName(type).matches(names));
    }

    @ArchTest
    static final ArchRule decisionsArePure =
            classes()
                    .that()
                    .resideInAnyPackage(
                            ROOT + ".http..", ROOT + ".model.coherence", ROOT + ".model.config")
                    .should()
                    .onlyDependOnClassesThat()
                    .resideInAnyPackage(
                            ROOT + "..",
                            "io.neurocache.base",
                            "io.neurocache.slab",
                            "java.lang..",
                            "java.util..",
                            "java.io",
                            "java.math",
                            "java.net",
                            "java.nio",
                            "java.nio.charset",
                            "java.security",
                            "java.security.cert",
                            "java.time..",
                            // Edits are recognized by their JSON bodies, which are parsed in
                            // memory.
                            "tools.jackson.core",
                            "org.jspecify..");

    /** Matches the pure classes that share a package with stateful code, and their nested types. */
    private static final String RULES = ".*\\.(RequestRules|ResponseRules|PoolPolicy)(\\$.*)?";

    @ArchTest
    static void rulesArePure(JavaClasses all) {
        JavaClasses rules =
                all.that(
                        DescribedPredicate.describe(
                                "are rules", type -> type.getName().matches(RULES)));
        assertThat(rules)
                .extracting(JavaClass::getSimpleName)
                .contains("RequestRules", "ResponseRules", "PoolPolicy");
        noClasses()
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage(
                        "io.netty..",
                        "io.neurocache.slab..",
                        ROOT + ".store..",
                        ROOT + ".model.environment",
                        "java.util.concurrent.atomic")
                .orShould()
                .dependOnClassesThat()
                .haveNameMatching(".*(Clock|InstantSource)")
                .orShould()
                .accessTargetWhere(matches(SYSTEM_TIME_OR_THREAD))
                .orShould()
                .accessTargetWhere(matches(SYSTEM_RANDOM))
                .check(rules);
        classes().should().haveOnlyFinalFields().check(rules);
    }

    /** The packages that are exempt because sockets and certificates depend on the real clock. */
    private static final String[] OUTSIDE = {
        ROOT + ".model.environment", ROOT + ".server..", ROOT + ".client..", ROOT + ".model.tls"
    };

    private static final Pattern SYSTEM_TIME_OR_THREAD =
            Pattern.compile(
                    "java\\.lang\\.System\\.(nanoTime|currentTimeMillis)"
                        + "|java\\.time\\.\\w+\\.(now|system\\w*)"
                        + "|java\\.lang\\.Thread\\.(<init>|of\\w+|start\\w*)"
                        + "|java\\.util\\.(Timer|concurrent\\.(Executors|\\w*PoolExecutor|ForkJoinPool))\\..*"
                        + "|java\\.util\\.concurrent\\.CompletableFuture\\.\\w+(Async|Timeout|Executor)"
                        + "|.*\\.EdgeEnvironment\\.real");

    private static final Pattern SYSTEM_RANDOM =
            Pattern.compile(
                    "java\\.util\\.(concurrent\\.)?\\w*Random\\.(<init>|current)|.*\\.Math\\.random");

    @ArchTest
    static final ArchRule timeAndThreadsComeFromTheEnvironment =
            noClasses()
                    .that()
                    .resideOutsideOfPackages(OUTSIDE)
                    .and()
                    .doNotBelongToAnyOf(Edge.class)
                    .should()
                    .accessTargetWhere(matches(SYSTEM_TIME_OR_THREAD));

    /** The two exempt classes need randomness for a hash seed and a multipart boundary. */
    @ArchTest
    static final ArchRule randomnessComesFromTheEnvironment =
            noClasses()
                    .that()
                    .resideOutsideOfPackages(OUTSIDE)
                    .and()
                    .doNotBelongToAnyOf(RateLimiter.class)
                    .and()
                    .doNotHaveSimpleName("Responder")
                    .should()
                    .accessTargetWhere(matches(SYSTEM_RANDOM));

    /**
     * Matches whatever returns a handle or counts references. That includes every method of the
     * slab that is not listed here as harmless.
     */
    private static final Pattern HANDLES =
            Pattern.compile(
                    ".*\\.Slab\\.(?!(canSpare|failures|heldObjects|keyHash|map|maxBodyBytes"
                            + "|recovery|stats)$).*"
                            + "|.*\\.SlabWriter\\.(handle|commit)"
                            + "|.*\\.Volume\\.forEach"
                            + "|.*\\.ResponseStore\\.served");

    @ArchTest
    static final ArchRule onlyTheStoreSeesSlabHandles =
            noClasses()
                    .that()
                    .resideOutsideOfPackage(ROOT + ".store")
                    .should()
                    .accessTargetWhere(matches(HANDLES))
                    .because("all other code holds an ObjectRef, which cannot be released twice");

    private static DescribedPredicate<JavaAccess<?>> matches(Pattern members) {
        return DescribedPredicate.describe(
                "it matches " + members,
                access ->
                        members.matcher(access.getTargetOwner().getName() + "." + access.getName())
                                .matches());
    }

    @ArchTest
    static final ArchRule onlyServersAndClientsKnowProtocols =
            noClasses()
                    .that()
                    .resideOutsideOfPackages(ROOT + ".server..", ROOT + ".client..")
                    .should()
                    .dependOnClassesThat()
                    .resideInAPackage("io.netty.handler.codec..");

    @ArchTest
    static final ArchRule theServerKnowsNeitherRoutesNorTheSlab =
            noClasses()
                    .that()
                    .resideInAPackage(ROOT + ".server..")
                    .should()
                    .dependOnClassesThat()
                    .belongToAnyOf(Route.class, RouteKey.class)
                    .orShould()
                    .dependOnClassesThat()
                    .resideInAPackage("io.neurocache.slab..");

    @ArchTest
    static final ArchRule nothingSleeps =
            noClasses().should().callMethod(Thread.class, "sleep", long.class);

    @ArchTest
    static final ArchRule nothingEndsTheProcess =
            noClasses().should().callMethod(System.class, "exit", int.class);
}
