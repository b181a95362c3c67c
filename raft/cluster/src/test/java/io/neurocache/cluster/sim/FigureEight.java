package io.neurocache.cluster.sim;

import io.neurocache.raft.Message;
import io.neurocache.raft.sim.SimRandom;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.function.Predicate;

/**
 * Steers five voters through figure 8 of the Raft paper by dropping messages. A leader's entries
 * reach one follower, are replaced on that leader, and are committed by the follower all the same.
 * Random failures almost never do that. Single-threaded.
 */
final class FigureEight implements Predicate<Message> {
    /** The next leaders in their order. */
    private final Deque<Term> terms = new ArrayDeque<>();

    private Term current = new Term(0, 0);
    private long currentTerm;

    /** A leader, and the only follower that gets its entries. */
    private record Term(int leader, int follower) {}

    FigureEight(int leader, SimRandom random) {
        List<Integer> others = new ArrayList<>(List.of(1, 2, 3, 4, 5));
        others.remove(Integer.valueOf(leader));
        Collections.shuffle(others, random);
        int witness = others.getFirst();
        terms.add(new Term(leader, witness));
        terms.add(new Term(others.getLast(), leader));
        terms.add(new Term(leader, 0));
        terms.add(new Term(witness, 0));
    }

    @Override
    public boolean test(Message message) {
        if (terms.isEmpty()) {
            return true;
        }
        boolean isFromNext = message.from() == terms.getFirst().leader();
        return switch (message) {
            case Message.PreVote _, Message.RequestVote _ -> isFromNext;
            case Message.AppendEntries _, Message.InstallSnapshot _ -> {
                if (isFromNext && message.term() > currentTerm) {
                    current = terms.removeFirst();
                    currentTerm = message.term();
                }
                yield message.term() == currentTerm && message.to() == current.follower();
            }
            case Message.TimeoutNow _ -> false;
            default -> true;
        };
    }
}
