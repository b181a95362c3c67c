package io.neurocache.neuroctl.command;

import io.neurocache.cluster.protocol.Reply;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Prints a part of the {@code /metrics.json} of all nodes. */
public final class MetricsTable {
    private record Value(long node, String name, String value) {}

    private MetricsTable() {}

    /**
     * Prints one row for each node and value.
     *
     * @param path selects the part, such as /predict
     * @param header the titles of the three columns
     */
    public static void print(String path, List<String> header, Io io) throws IOException {
        List<Value> values = new ArrayList<>();
        for (Reply.Member member : io.client().members()) {
            if (!member.edge().isEmpty()) {
                Json.flatten(EdgeClient.of(member, io).metrics().at(path))
                        .forEach((name, value) -> values.add(new Value(member.id(), name, value)));
            }
        }
        io.list(
                "values",
                values,
                header,
                each -> List.of("n" + each.node(), each.name(), each.value()));
    }
}
