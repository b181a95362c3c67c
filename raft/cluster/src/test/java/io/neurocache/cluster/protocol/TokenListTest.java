package io.neurocache.cluster.protocol;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.neurocache.cluster.protocol.TokenList.Token;
import io.neurocache.raft.ByteString;
import java.util.List;
import org.junit.jupiter.api.Test;

class TokenListTest {
    private static final Token CI =
            new Token("a1", "purge", "00ff", "ca", 17, "deploy of the shop");
    private static final Token NAMELESS = new Token("b2", "read", "11ee", "ca", 18, "");

    private static TokenList stored(String text) {
        return TokenList.of(new Content.Value(ByteString.utf8(text)));
    }

    @Test
    void aStoredListIsReadBack() {
        TokenList tokens = new TokenList(List.of(CI)).with(NAMELESS);
        assertEquals(tokens, TokenList.of(new Content.Value(tokens.stored())));
        assertEquals(List.of(NAMELESS), tokens.without("a1").tokens());
        assertEquals(List.of(), TokenList.of(new Content.Absent()).tokens());
    }

    @Test
    void invalidLinesAreIgnored() {
        String valid = "a1 purge 00ff ca 17 deploy of the shop";
        assertEquals(List.of(CI), stored("\n\0\na b c\na b c d x e\n" + valid + "\n").tokens());
    }
}
