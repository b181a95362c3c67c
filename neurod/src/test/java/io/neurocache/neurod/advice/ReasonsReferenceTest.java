package io.neurocache.neurod.advice;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.neurocache.edge.http.reasons.Outlook;
import io.neurocache.edge.http.reasons.Reason;
import io.neurocache.edge.http.reasons.Remedy;
import io.neurocache.edge.http.rules.CacheTag;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Generates the reference from the table of reasons. {@code -Dupdate=true} writes it. */
class ReasonsReferenceTest {
    private static final Path PAGE = Path.of("../docs/reference/reasons.md");
    private static final String START =
            "<!-- Generated from Reason.java by ReasonsReferenceTest. -->\n";

    @Test
    void theReferenceListsAllRows() throws IOException {
        String page = Files.readString(PAGE);
        StringBuilder expected = new StringBuilder(page.substring(0, page.indexOf(START)) + START);
        for (Outlook outlook : Outlook.values()) {
            expected.append("\n## ").append(outlook.headline()).append('\n');
            Stream.of(Reason.values())
                    .filter(reason -> reason.traits().outlook() == outlook)
                    .forEach(reason -> expected.append('\n').append(paragraph(reason)));
        }
        if (Boolean.getBoolean("update")) {
            Files.writeString(PAGE, expected);
        }
        assertEquals(
                expected.toString(), Files.readString(PAGE), "run this test with -Dupdate=true");
    }

    @Test
    void theRowForTagsQuotesTheirLimits() {
        assertThat(Reason.TAGS.explanation())
                .contains(
                        String.format(Locale.ROOT, "%,d tags", CacheTag.MAX_TAGS),
                        CacheTag.MAX_TAG_CHARS + " printable");
    }

    private static String paragraph(Reason reason) {
        String page = reason.traits().page();
        String title = escaped(reason.title(""));
        return Advice.sentences(
                        "**`" + reason.code() + "`**",
                        (page.isEmpty() ? title : "[" + title + "](" + page + ")") + ".",
                        escaped(reason.explanation()),
                        remedy(reason.remedy()))
                + "\n";
    }

    /** Only points to a remedy, because {@code explain} shows it with its values and its risk. */
    private static String remedy(Remedy remedy) {
        String names =
                remedy.lines().stream()
                        .map(line -> "`" + line.replaceAll("(\\+?=|:).*", "") + "`")
                        .collect(Collectors.joining(" and "));
        return switch (remedy.place()) {
            case NOWHERE -> isObvious(remedy) ? "" : escaped(remedy.text());
            case BY_HAND, SHELL -> "";
            case RESPONSE, PAGE, SITE, OPTIONS -> "See " + names + ".";
        };
    }

    private static boolean isObvious(Remedy remedy) {
        return remedy.equals(Remedy.NOT_NEEDED) || remedy.equals(Reason.METHOD.remedy());
    }

    private static String escaped(String text) {
        return text.replace("</html>", "`</html>`").replace(" * ", " `*` ");
    }
}
