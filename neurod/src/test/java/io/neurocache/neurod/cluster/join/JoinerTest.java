package io.neurocache.neurod.cluster.join;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.neurocache.cluster.client.Endpoint;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class JoinerTest {
    private static final Endpoint MEMBER = new Endpoint("10.0.0.1", 7000);

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "a restored cluster and a survivor, 65539, true, 3, false, true",
        "a restored cluster and the old majority, 65539, true, 3, true, true",
        "a survivor of an earlier restore of the same backup, 65539, true, 65540, false, true",
        "a new cluster and a survivor of a restored one, 1, true, 65539, false, true",
        "two clusters that work, 9, true, 3, true, false",
        "two survivors, 65539, false, 3, false, false"
    })
    void onlyAClusterWithALeaderSupersedesAnother(
            String name,
            long term,
            boolean leads,
            long otherTerm,
            boolean otherLeads,
            boolean wins) {
        Joiner.Cluster one = new Joiner.Cluster(MEMBER, term, leads);
        Joiner.Cluster other = new Joiner.Cluster(MEMBER, otherTerm, otherLeads);
        assertEquals(wins, one.supersedes(otherTerm, otherLeads), name);
        assertFalse(other.supersedes(term, leads), name);
    }
}
