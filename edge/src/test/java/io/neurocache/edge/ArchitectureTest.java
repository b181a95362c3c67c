package io.neurocache.edge;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.Dependency;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchCondition;
import com.tngtech.archunit.lang.ArchRule;
import com.tngtech.archunit.lang.ConditionEvents;
import com.tngtech.archunit.lang.SimpleConditionEvent;
import io.neurocache.edge.access.RateLimiter;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;

/** Checks which packages each package of the edge may use. */
@AnalyzeClasses(
        packages = "io.neurocache.edge",
        importOptions = ImportOption.DoNotIncludeTests.class)
class ArchitectureTest {
    private static final String ROOT = "io.neurocache.edge";

    /**
     * The packages from the bottom up, each with those that it may use. They are listed above it,
     * so there are no cycles. The root package may use all.
     */
    private static final Map<String, Set<String>> USES =
            table(
                    """
                    http:
                    glob: http
                    address: http
                    rules: http glob
                    coherence: http rules
                    config: http glob address rules coherence
                    exchange: http address config
                    insight: http rules coherence config exchange
                    environment: coherence config insight
                    tls: http address config
                    access: environment http address config exchange
                    client: http address config tls
                    client.message: http address config exchange client
                    client.transport: address config tls
                    client.pool: http address config tls client client.message client.transport
                    store: environment http rules coherence config exchange insight
                    upstream: environment http address rules coherence config insight exchange tls client
                    compression: environment http rules coherence insight store
                    fill: environment http address rules coherence config insight exchange client store \
                          upstream compression
                    cache: environment http address rules coherence config insight exchange client store \
                           upstream compression fill
                    write: environment http glob rules coherence config insight exchange store upstream \
                           client cache
                    server.limits: http config exchange
                    server.codec: http server.limits
                    server: http address config tls exchange server.limits server.codec
                    """);

    private static Map<String, Set<String>> table(String text) {
        Map<String, Set<String>> uses = new LinkedHashMap<>();
        text.lines()
                .forEach(line -> {
                    String[] row = line.split(":", -1);
                    Set<String> used = new TreeSet<>(List.of(row[1].strip().split(" +")));
                    used.remove("");
                    if (!uses.keySet().containsAll(used)) {
                        throw new IllegalArgumentException(
                                row[0] + " uses a package that is not above it");
                    }
                    uses.put(row[0], used);
                });
        return uses;
    }

    @ArchTest
    static final ArchRule packagesUseOnlyThoseOfTheTable =
            classes()
                    .that()
                    .resideOutsideOfPackage(ROOT)
                    .should(
                            new ArchCondition<JavaClass>("use only the packages of the table") {
                                @Override
                                public void check(JavaClass user, ConditionEvents events) {
                                    checkUses(user, events);
                                }
                            });

    private static void checkUses(JavaClass user, ConditionEvents events) {
        String from = user.getPackageName().substring(ROOT.length() + 1);
        Set<String> allowed = USES.get(from);
        if (allowed == null) {
            events.add(SimpleConditionEvent.violated(user, from + " is not in the table"));
            return;
        }
        for (Dependency dependency : user.getDirectDependenciesFromSelf()) {
            String used = dependency.getTargetClass().getBaseComponentType().getPackageName();
            String to = used.startsWith(ROOT) ? used.substring(ROOT.length()) : "." + from;
            if (!to.equals("." + from) && (to.isEmpty() || !allowed.contains(to.substring(1)))) {
                events.add(SimpleConditionEvent.violated(user, dependency.getDescription()));
            }
        }
    }

    @ArchTest
    static final ArchRule decisionsArePure =
            classes()
                    .that()
                    .resideInAnyPackage(
                            ROOT + ".http",
                            ROOT + ".glob",
                            ROOT + ".address",
                            ROOT + ".rules",
                            ROOT + ".coherence",
                            ROOT + ".config")
                    .should()
                    .onlyDependOnClassesThat()
                    .resideInAnyPackage(
                            ROOT + "..",
                            "io.neurocache.base",
                            "io.neurocache.slab",
                            "java.lang..",
                            "java.util..",
                            "java.io",
                            "java.net",
                            "java.nio",
                            "java.nio.charset",
                            "java.security",
                            "java.security.cert",
                            "java.time..",
                            "org.jspecify..");

    /** Sockets and certificates live in real time. */
    private static final String[] OUTSIDE = {
        ROOT + ".environment", ROOT + ".server..", ROOT + ".client..", ROOT + ".tls"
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

    /** The exceptions draw a hash seed and a multipart boundary. */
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
    static final ArchRule nothingSleeps =
            noClasses().should().callMethod(Thread.class, "sleep", long.class);

    @ArchTest
    static final ArchRule nothingEndsTheProcess =
            noClasses().should().callMethod(System.class, "exit", int.class);
}
