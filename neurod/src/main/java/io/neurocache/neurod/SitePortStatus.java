package io.neurocache.neurod;

import io.neurocache.edge.model.config.Listener;
import io.neurocache.edge.server.ListenException;
import io.neurocache.neurod.admin.Unavailability;
import io.neurocache.neurod.config.BindErrors;
import io.neurocache.neurod.config.Origins;
import io.neurocache.neurod.config.PortCheck;
import io.neurocache.neurod.config.StartException;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports which of the sites' ports are open. The node becomes ready once a site has all of its
 * ports, so that one site's port cannot keep load balancers away from the other sites. This class
 * is not thread-safe.
 */
final class SitePortStatus {
    private static final Logger LOG = LoggerFactory.getLogger(SitePortStatus.class);

    private final Node node;
    private List<String> addresses = List.of();
    private List<String> problems = List.of();
    private Set<Listener> failed = Set.of();

    /** The hosts of the sites that have a listener among the failed ones. */
    private Set<String> affected = Set.of();

    private boolean isReady;

    SitePortStatus(Node node) {
        this.node = node;
    }

    /** Records the result of opening the listeners of the active configuration. */
    void opened(Map<Listener, ListenException> failures, Origins active) {
        List<String> open = node.edge.siteAddresses();
        if (!open.equals(addresses)) {
            LOG.info(
                    "sites are served on {}",
                    open.isEmpty() ? "no port of their own" : String.join(", ", open));
            addresses = open;
        }
        failed = Set.copyOf(failures.keySet());
        affected = failed.isEmpty() ? Set.of() : affectedIn(active);
        report(failures.values().stream().map(SitePortStatus::retried).toList());
        if (isReady) {
            return;
        }
        isReady = failed.isEmpty() || affected.size() < active.routes().sites().values().size();
        if (isReady) {
            node.markReady();
        } else {
            node.operators.ready(() -> Unavailability.because("a site listener cannot be opened"));
        }
    }

    private Set<String> affectedIn(Origins configuration) {
        return configuration.routes().sites().values().stream()
                .filter(site -> !Collections.disjoint(failed, site.listeners()))
                .map(site -> site.hosts().getFirst())
                .collect(Collectors.toSet());
    }

    /** Logs the problems that are new, and passes all of them to the health monitor. */
    void report(List<String> current) {
        current.stream()
                .filter(problem -> !problems.contains(problem))
                .forEach(problem -> LOG.warn("{}", problem));
        problems = current;
        node.metrics.health().listenersOpened(current);
    }

    List<String> problems() {
        return problems;
    }

    /** Returns the problems, unless a configuration puts another site on a port that has failed. */
    List<String> problemsUnaffectedBy(Origins next) {
        return affected.containsAll(affectedIn(next)) ? problems : List.of();
    }

    private static String retried(ListenException failure) {
        StartException e = BindErrors.ofSite(failure, PortCheck.OTHER_PORT);
        return e.getMessage() + "; " + e.hint() + "; the node will keep trying";
    }
}
