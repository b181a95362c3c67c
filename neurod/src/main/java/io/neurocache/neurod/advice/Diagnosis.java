package io.neurocache.neurod.advice;

import io.neurocache.edge.http.reasons.Outlook;
import io.neurocache.edge.http.reasons.Reason;
import io.neurocache.edge.http.reasons.Remedy;
import io.neurocache.edge.http.reasons.Traits.Decider;
import io.neurocache.edge.model.exchange.Obstacle;
import io.neurocache.edge.model.insight.UrlReport;
import io.neurocache.neurod.traffic.SampledRequest;
import java.util.List;

/**
 * Says why a URL is or is not cached, and what to change. A diagnosis makes up the main part of the
 * output of {@code neuroctl explain}.
 *
 * @param field the name of the header that determined the outcome, or an empty string
 * @param text the row's title and explanation, with the facts about this URL
 * @param advice the advice, which may be for a more specific row than {@code reason}
 */
public record Diagnosis(Reason reason, String field, String text, Advice advice) {

    /**
     * Returns the diagnosis for a URL report.
     *
     * @param sample the sampled requests of the URL's site
     * @param now the current time in milliseconds since the epoch
     */
    public static Diagnosis of(UrlReport report, List<SampledRequest> sample, long now) {
        return new Examination(report, Advisor.forUrl(report, sample), now).diagnose();
    }

    /** Returns the diagnosis for an upload, which this node can get from any node that holds it. */
    public static Diagnosis ofUpload() {
        Obstacle upload = Obstacle.of(Reason.PUT);
        return new Diagnosis(
                Reason.PUT,
                "",
                upload.inWords(),
                new Advice(upload, Reason.PUT.remedy(), null, ""));
    }

    public String code() {
        return reason.code();
    }

    public Outlook outlook() {
        return reason.traits().outlook();
    }

    /** Returns what the next request would get. */
    public String title() {
        return outlook().headline();
    }

    public Decider decider() {
        return reason.traits().decider();
    }

    /** Returns the remedy, which starts with its own cause if that is another row. */
    public Change change() {
        Change change = advice.change();
        return advice.obstacle().kind() == reason
                ? change
                : new Change(
                        advice.obstacle().inWords() + " " + change.text(),
                        change.line(),
                        change.target());
    }

    Diagnosis with(Advice other) {
        return new Diagnosis(reason, field, text, other);
    }

    Diagnosis with(Remedy other) {
        return with(new Advice(Obstacle.of(reason), other, null, ""));
    }

    Diagnosis precededBy(String fact) {
        return new Diagnosis(reason, field, Advice.sentences(fact, text), advice);
    }

    Diagnosis followedBy(String fact) {
        return new Diagnosis(reason, field, Advice.sentences(text, fact), advice);
    }

    /** Formats a duration using its two largest units, as in "3 min 12 s". */
    public static String duration(long millis) {
        if (millis < 1_000) {
            return millis + " ms";
        }
        long seconds = millis / 1_000;
        long[] sizes = {86_400, 3_600, 60, 1};
        String[] names = {seconds < 172_800 ? " day" : " days", " h", " min", " s"};
        for (int i = 0; i < sizes.length - 1; i++) {
            if (seconds >= sizes[i]) {
                long rest = seconds % sizes[i] / sizes[i + 1];
                return seconds / sizes[i] + names[i] + (rest == 0 ? "" : " " + rest + names[i + 1]);
            }
        }
        return seconds + " s";
    }
}
