package io.neurocache.neurod.process;

import java.io.IOException;
import java.util.SplittableRandom;

/**
 * A failure of the network between one node and others.
 *
 * @param node the node, from 0
 * @param others how many of the nodes after it are affected
 * @param nodes the size of the cluster
 * @param drops whether packets from the node are lost
 * @param isDeaf whether packets to the node are lost
 */
record Cut(int node, int others, int nodes, boolean drops, boolean isDeaf) {
    /** Randomly chooses the direction, and whether all other nodes are affected or only one. */
    static Cut draw(SplittableRandom random, int node, int nodes) {
        int directions = 1 + random.nextInt(3);
        int others = random.nextInt(4) == 0 ? 1 : nodes - 1;
        return new Cut(node, others, nodes, (directions & 1) != 0, (directions & 2) != 0);
    }

    void apply(NetworkNamespaces network) throws IOException {
        forEach(network::cut);
    }

    void heal(NetworkNamespaces network) throws IOException {
        forEach(network::heal);
    }

    private void forEach(Direction change) throws IOException {
        for (int i = 1; i <= others; i++) {
            int other = (node + i) % nodes;
            if (drops) {
                change.accept(node, other);
            }
            if (isDeaf) {
                change.accept(other, node);
            }
        }
    }

    private interface Direction {
        void accept(int from, int to) throws IOException;
    }
}
