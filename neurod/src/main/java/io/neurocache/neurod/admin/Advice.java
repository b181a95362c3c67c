package io.neurocache.neurod.admin;

import io.neurocache.cluster.admin.AdminReply.Fix;
import io.neurocache.neurod.admin.Diagnosis.Change;
import io.neurocache.neurod.admin.Diagnosis.Target;
import org.jspecify.annotations.Nullable;

/**
 * An obstacle to caching and its remedy, as the {@link Advisor} describes them.
 *
 * @param title a statement without a final period
 * @param change the remedy, as {@code explain} and the startup summary print it
 * @param fix the settings that remove the obstacle, or null if no command can do that
 */
record Advice(String title, Change change, @Nullable Fix fix) {
    Advice(String title, String remedy) {
        this(title, Change.of(remedy), null);
    }

    Advice(String title, Fix fix) {
        this(
                title,
                new Change(
                        title + ". " + fix.saving() + " " + fix.risk(),
                        fix.command(),
                        Target.SHELL),
                fix);
    }

    /** Returns the remedy as running text. */
    String inWords() {
        return change.text() + (change.line().isEmpty() ? "" : " \"" + change.line() + "\".");
    }
}
