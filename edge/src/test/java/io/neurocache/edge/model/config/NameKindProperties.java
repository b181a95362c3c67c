package io.neurocache.edge.model.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.neurocache.edge.http.glob.Glob;
import java.util.List;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;

final class NameKindProperties {
    @Property(tries = 200)
    void aListTypedAsOneValueIsAnErrorButAlternativesAreNot(
            @ForAll("lists") List<String> names, @ForAll("separators") String separator) {
        for (NameKind kind : List.of(NameKind.PATH, NameKind.COOKIE, NameKind.PARAMETER)) {
            String start = kind == NameKind.PATH ? "/" : "";
            List<String> items = names.stream().map(name -> start + name).toList();

            assertThat(kind.find(String.join(separator, items)).map(Flaw::type))
                    .contains(Flaw.Type.LIST);
            assertThat(kind.find("{" + String.join(",", items) + "}")).isEmpty();
        }
    }

    @Property(tries = 300)
    void anyNameCanBeEscaped(@ForAll("texts") String name) {
        String escaped = name.replaceAll("[^a-z]", "\\\\$0");

        for (NameKind kind : List.of(NameKind.PATH, NameKind.COOKIE, NameKind.PARAMETER)) {
            assertThat(kind.find(escaped)).isEmpty();
        }
        assertThat(Glob.ofText(escaped).matches(name)).isTrue();
    }

    @Provide
    Arbitrary<List<String>> lists() {
        return Arbitraries.of("a", "b-c", "d_*", "e.f", "{g,h}i").list().ofMinSize(2).ofMaxSize(4);
    }

    @Provide
    Arbitrary<String> separators() {
        return Arbitraries.of(",", ", ", " , ", " ", ";", "; ", "\n", "\t", " | ", " and ");
    }

    @Provide
    Arbitrary<String> texts() {
        return Arbitraries.strings()
                .withChars("ab,; |.*{}[]^$!?=“\\")
                .ofMinLength(1)
                .ofMaxLength(8);
    }
}
