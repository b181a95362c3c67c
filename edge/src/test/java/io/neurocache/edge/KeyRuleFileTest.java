package io.neurocache.edge;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.neurocache.edge.http.address.OriginAddress;
import io.neurocache.edge.http.glob.Glob;
import io.neurocache.edge.model.coherence.Purge;
import io.neurocache.edge.model.config.RouteKey;
import io.neurocache.edge.model.config.Routes;
import io.neurocache.edge.model.config.Rule;
import io.neurocache.edge.testing.Purges;
import io.neurocache.edge.testing.Rules;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class KeyRuleFileTest {
    /**
     * A restarted node applies the purges that it has missed before it loads its routes or opens
     * its listeners.
     */
    @ParameterizedTest
    @CsvSource({
        "//a/p?z&b, //a/p?z&b //a/p?b&z //a:8081/p?z&b //a:8081/p?b&z",
        "//a/p?z&b#variant=0, //a/p?z&b#variant=0",
        "//[::1]/p, //[::1]/p //[::1]:8081/p",
        "//a:8080/p, //a:8080/p",
        "//[::1]:8080/p, //[::1]:8080/p",
        "a.js?z&b, a.js?z&b"
    })
    void rulesAndPortsApplyAfterARestart(String name, String stored, @TempDir Path folder) {
        Rule rule = Rules.of(Glob.of("**"), List.of(OriginAddress.parse("http://localhost:1")));
        KeyRuleFile before = new KeyRuleFile(folder.resolve("keys"));
        before.remember(new Routes(List.of(rule.with(RouteKey.SORT_QUERY, true))));
        before.rememberPorts(List.of(443, 8081));

        Purge purge = new KeyRuleFile(folder.resolve("keys")).asStored(Purges.key(name));

        assertEquals(stored, String.join(" ", purge.names()));
    }

    @Test
    void aNewListenerDoesNotDisplaceThePortsOfPeers(@TempDir Path folder) {
        KeyRuleFile rules = new KeyRuleFile(folder.resolve("keys"));
        for (int port = 8001; port <= 8008; port++) {
            rules.addPort(port, Runnable::run);
        }
        rules.rememberPorts(List.of(9000));

        assertThat(rules.asStored(Purges.key("//a/p")).names()).contains("//a:8001/p");
    }

    /**
     * The Raft log may contain unvalidated purge names, and a node stops if it cannot apply a
     * purge.
     */
    @Test
    void handlesAnyPurgeName(@TempDir Path folder) {
        Rule rule = Rules.of(Glob.of("**"), List.of(OriginAddress.parse("http://localhost:1")));
        KeyRuleFile rules = new KeyRuleFile(folder.resolve("keys"));
        rules.remember(new Routes(List.of(rule.with(RouteKey.SORT_QUERY, true))));
        List<String> parts = List.of("", "/", "//", "https://", "a", ":", "?", "#", "%", "[", "é");
        List<String> pairs = parts.stream().flatMap(a -> parts.stream().map(a::concat)).toList();
        for (int port : List.of(443, 8080)) {
            rules.rememberPorts(List.of(port));
            for (String name :
                    pairs.stream().flatMap(a -> pairs.stream().map(a::concat)).toList()) {
                for (Purge.Target target : List.of(Purge.Target.KEYS, Purge.Target.PREFIX)) {
                    assertDoesNotThrow(
                            () -> rules.asStored(new Purge(target, List.of(name), false)), name);
                }
            }
        }
    }
}
