package io.neurocache.neurod;

import static org.assertj.core.api.Assertions.assertThat;

import io.neurocache.edge.server.OpenRequest;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Runs a stop in virtual time. All times are in milliseconds after the signal. */
final class LoneStopTest {
    private static final int STEP = 50;

    private record Request(int start, int end, boolean isWrite) {}

    private record Times(int portsClosed, int exit) {}

    private static Stream<Request> read(int start, int end) {
        return Stream.of(new Request(start, end, false));
    }

    /** Returns overlapping requests of the given length, ten of which start in each second. */
    private static Stream<Request> steady(int length, boolean isWrite) {
        return IntStream.range(-600, 600)
                .mapToObj(i -> new Request(i * 100, i * 100 + length, isWrite));
    }

    private static Times stop(Stream<Request> traffic) {
        List<Request> all = traffic.toList();
        LoneStop stop = new LoneStop(Daemon.DRAIN_TIMEOUT);
        int closed = 0;
        while (!stop.mayClosePorts(Duration.ofMillis(closed), open(all, closed, closed))) {
            closed += STEP;
        }
        int exit = closed;
        while (!LoneStop.mayExit(Duration.ofMillis(exit - closed), open(all, closed, exit))) {
            exit += STEP;
        }
        return new Times(closed, exit);
    }

    private static List<OpenRequest> open(List<Request> all, int lastArrival, int now) {
        return all.stream()
                .filter(each -> each.start <= lastArrival && now < each.end)
                .map(each -> new OpenRequest(Duration.ofMillis(now - each.start), each.isWrite))
                .toList();
    }

    @Test
    void anIdleNodeStopsAtOnce() {
        assertThat(stop(Stream.empty())).isEqualTo(new Times(0, 0));
    }

    @Test
    void portsStayOpenForADownloadThatHasJustBegun() {
        assertThat(stop(read(-50, 10_000))).isEqualTo(new Times(10_000, 10_000));
    }

    @Test
    void portsStayOpenForARequestThatArrivesDuringTheStop() {
        assertThat(stop(Stream.concat(read(-1_000, 10_000), read(9_950, 14_000))))
                .isEqualTo(new Times(14_000, 14_000));
    }

    @Test
    void shortRequestsNeitherProlongTheStopNorFail() {
        assertThat(stop(Stream.concat(read(-1_000, 10_050), steady(400, false))))
                .isEqualTo(new Times(12_000, 12_400));
    }

    @Test
    void anEndlessDownloadIsNotAwaitedBehindClosedPorts() {
        assertThat(stop(read(-1_000, 100_000))).isEqualTo(new Times(30_000, 30_000));
    }

    @Test
    void longPollsKeepThePortsClosedForHalfASecond() {
        assertThat(stop(steady(25_000, false))).isEqualTo(new Times(30_000, 30_500));
    }

    @Test
    void slowWritesGetUpToFiveSeconds() {
        assertThat(stop(steady(2_000, true))).isEqualTo(new Times(30_000, 32_000));
        assertThat(stop(steady(25_000, true))).isEqualTo(new Times(30_000, 35_000));
    }
}
