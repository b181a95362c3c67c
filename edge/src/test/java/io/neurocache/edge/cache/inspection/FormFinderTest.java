package io.neurocache.edge.cache.inspection;

import static org.assertj.core.api.Assertions.assertThat;

import io.neurocache.edge.model.insight.PageProblems;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FormFinderTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "<form method=\"post\" action=\"/a\"></form>",
                "<FORM\nACTION=/a METHOD = 'Post'><button>Send</button>",
                "<form @submit=\"x => y < 1\" action=/a method=post>",
                "<script>show(\"<form action=\\\"/a\\\" method=\\\"post\\\">\")</script>",
                "<form action=/a method=post><input type=checkbox name=ids[]><button disabled>",
                "<form action=/a><button formmethod=post>",
                "<form action=/a><textarea></textarea></form>",
                "<form action=/a method=post><button type=submit disabled>Star</button></form>",
                "<form action=/a method=post><input name=text><button disabled></form>",
                "<form action=/search><input name=q></form><div data-hx-post='/a'>"
            })
    void findsAFormThatWrites(String html) {
        assertThat(FormFinder.actions(html)).containsExactly("/a");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "<form wire:submit=save>",
                "<script>fetch('/vote', { method: 'POST' })</script>",
                "<a href=/auth?client_id=1&state=2>",
                "<a data-turbo-method=\"delete\">"
            })
    void findsAWriteWithoutAFormElement(String html) {
        assertThat(FormFinder.actions(html)).containsExactly("");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "<form action=/search><input type=hidden name=sort value=new><input name=q></form>",
                "<meta name=csrf-token content=1><textarea readonly></textarea>",
                "&lt;form method=post&gt; <form-field method=post>"
            })
    void ignoresWhatCannotWrite(String html) {
        assertThat(FormFinder.actions(html)).isEmpty();
    }

    @Test
    void aFormWithAPasswordIsEssential() {
        assertThat(FormFinder.actions("<form action=/a><input type=password>"))
                .containsExactly(PageProblems.ESSENTIAL);
    }

    @Test
    void aFloodOfFormsDoesNotHideTheLastOne() {
        String html = "<form method=post action=/a>".repeat(2000) + "<form method=post action=/b>";
        assertThat(FormFinder.actions(html)).contains(PageProblems.ESSENTIAL).hasSizeLessThan(2000);
    }

    @ParameterizedTest
    @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    @ValueSource(strings = {"<form ", "<input a=\"", "<input a='\"", " ", "a "})
    void brokenMarkupDoesNotTakeQuadraticTime(String part) {
        String html = "<form " + part.repeat(1_000_000 / part.length());
        assertThat(FormFinder.actions(html)).isEmpty();
    }
}
