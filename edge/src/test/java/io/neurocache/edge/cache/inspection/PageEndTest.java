package io.neurocache.edge.cache.inspection;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PageEndTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "<!doctype html><html lang=en><body><p>Tex",
                "<HTML><BODY>Text</BODY>",
                " ",
                "<br /><b>Fatal error</b>:  Uncaught Error in plugin.php",
                "<html><script>frame.write('<html></html>')</script><body>",
                "<html><script>frame.write('</html>')</script>",
                "<html><iframe srcdoc=\"<html><body>Map</body></html>\"></iframe>",
                "<html><iframe srcdoc = '<body>Map</body></html>",
                "<html><textarea></html></textarea>",
                "<html><!-- </html> -->",
                "<html><p>A pasted page: <html><body>Map</body></html>",
                "<html><p>A stray tag</html><p>More text</p>",
                "<html><p>A stray tag</html>More text",
                "<html>Text</html><b>Fatal error</b>: out of memory",
                "<html>Text</html><script>start(",
                "<html><div>widget</body></html></div><div>menu</div>",
                "<html>Text</html><div hidden><div>Part</div>",
                "<li>A fragment <a href=\"/"
            })
    void aPageIsCutOff(String html) {
        assertThat(PageEnd.isMissing(html)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "<html>How to fix a Fatal error: a guide</html>",
                "<html><body>1 < 2, and it's <a title=it's>true</a></body></html>\n",
                "<HTML>Text</HTML ><!-- cached <html> --><script src=a.js></script>",
                "<html></html>\n"
                        + "<!-- a -->\n"
                        + "<!-- b --><script>a('<html>')</script><noscript><img src=a></noscript>",
                "<html></html><style>p{}</style><link rel=stylesheet href=a.css>",
                "<html></html><div hidden"
                        + " id=S:0><div><p>Streamed</div></div><script>show()</script>",
                "<html><p><html><body>A pasted page</body></html><p>Text</html>",
                "<html><p>A stray tag</html><p>More text</p></html>",
                "<!--[if IE]><html class=ie><![endif]--><!--[if"
                        + " !IE]><!--><html><!--<![endif]--></html>",
                "<html><svg><style/><title/></svg></html>",
                "<html></html>\u00ef\u00bb\u00bf",
                "<html></html></div><script></script></body>",
                "<html></html><a href=#top>Back to the top</a><svg><path/></svg><input"
                        + " type=hidden>",
                "<html></html><br />\n"
                        + "<b>Notice</b>:  ob_end_flush(): Failed in <b>a.php</b><br />\n",
                "<li>A fragment</li>",
                "<iframe srcdoc='<html>'></iframe>",
                "<html-editor>Text"
            })
    void aPageIsComplete(String html) {
        assertThat(PageEnd.isMissing(html)).isFalse();
    }

    @ParameterizedTest
    @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    @ValueSource(strings = {"<a ", "<a b=\"", "<!--", "<script></", "<", "<html>"})
    void brokenMarkupDoesNotTakeQuadraticTime(String part) {
        assertThat(PageEnd.isMissing("<html>" + part.repeat(1_000_000 / part.length()))).isTrue();
    }
}
