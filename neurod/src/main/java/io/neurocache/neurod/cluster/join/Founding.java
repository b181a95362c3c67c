package io.neurocache.neurod.cluster.join;

import java.util.Comparator;
import java.util.List;
import java.util.function.LongSupplier;

/**
 * The election of the one empty node that founds a cluster.
 *
 * <p>"The lowest address founds" is not enough, because DNS may give each node another list. So
 * each node has one vote, which it stores before it shows it. A vote names a candidate and a random
 * ballot. A node wins when all addresses of the name, and at least N nodes, show its own ballot.
 *
 * <p>A node takes its vote back only after the candidate has shown another one. A candidate never
 * returns to a ballot, and a winner shows no other while it has its disk. So no node ever votes for
 * two winners, and a second winner needs N further empty nodes and a DNS answer without any node of
 * the first. Nodes vote for the lowest candidate, so the votes converge once all see all.
 */
final class Founding {
    private Founding() {}

    /**
     * An empty node.
     *
     * @param address its advertised Raft address
     * @param vote the candidate's address, a space and its ballot; empty if it has not voted
     */
    record Voter(String address, String vote) {
        boolean votesFor(Voter other) {
            return vote.startsWith(other.address + " ");
        }
    }

    sealed interface Step {
        record Wait(String reason) implements Step {}

        record Vote(String vote) implements Step {}

        record Found() implements Step {}
    }

    /**
     * Returns the next step of a node that has found no cluster.
     *
     * @param expect the number of nodes that may found one; 0 if this node only votes
     * @param all the replies, which were requested after this node's last step
     * @param silent the addresses without a reply
     */
    static Step next(
            Voter self, int expect, List<Voter> all, List<String> silent, LongSupplier ballots) {
        long count = all.stream().map(Voter::address).distinct().count();
        if (!silent.isEmpty()) {
            return new Step.Wait("no reply from " + String.join(", ", silent));
        } else if (count < expect) {
            return new Step.Wait("found " + count + " of " + expect + " nodes");
        } else if (!all.contains(self)) {
            return new Step.Wait("the name does not list this node");
        }
        boolean isCandidate = self.votesFor(self);
        if (isCandidate
                && expect > 0
                && all.stream().allMatch(each -> each.vote.equals(self.vote))) {
            return new Step.Found();
        }
        boolean isReleased =
                all.stream().anyMatch(each -> self.votesFor(each) && !each.vote.equals(self.vote));
        String vote = self.vote;
        if (vote.isEmpty() || isCandidate || isReleased) {
            vote =
                    all.stream()
                            .filter(each -> each.votesFor(each))
                            .min(Comparator.comparing(Voter::address))
                            .map(Voter::vote)
                            .orElse(expect > 0 ? self.address + " " + ballots.getAsLong() : "");
        }
        if (!vote.equals(self.vote)) {
            return new Step.Vote(vote);
        }
        return new Step.Wait(
                vote.isEmpty() ? "no node has --expect" : "voted for " + vote.split(" ", 2)[0]);
    }
}
