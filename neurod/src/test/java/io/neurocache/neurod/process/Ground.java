package io.neurocache.neurod.process;

import java.util.List;

/** The machines and the network of a cluster. Nodes are numbered from 0. */
interface Ground {
    /** All nodes on the loopback interface. */
    Ground LOOPBACK =
            new Ground() {
                @Override
                public String host(int node) {
                    return "127.0.0.1";
                }

                @Override
                public List<String> command(int node) {
                    return List.of();
                }
            };

    /** Returns the address of a node for the test and the other nodes. */
    String host(int node);

    /** Returns the command that the start command of a node is appended to. */
    List<String> command(int node);

    /** Returns additional lines for the cluster's nodes.yaml. */
    default String settings() {
        return "";
    }
}
