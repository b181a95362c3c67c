package io.neurocache.edge.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import java.util.OptionalInt;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PeerFieldsTest {
    private static Fields field(String value) {
        return Fields.of(PeerRequestInfo.NAME, value);
    }

    @Test
    void requestFieldsSurviveARoundTrip() {
        PeerRequestInfo info = new PeerRequestInfo(2, 17, 5, false, false, 0, "");
        PeerRequestInfo forPage = new PeerRequestInfo(2, 17, 5, true, true, 8001, "a2V5");
        assertEquals("member=2, ordered=17, origins=5, key=::", info.fieldValue());
        assertEquals(
                "member=2, ordered=17, origins=5, page, shield, site-port=8001, key=:a2V5:",
                forPage.fieldValue());
        assertEquals(info, PeerRequestInfo.of(field(info.fieldValue())));
        assertEquals(forPage, PeerRequestInfo.of(field(forPage.fieldValue())));
        assertNull(PeerRequestInfo.of(Fields.EMPTY));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "member=2",
                "ordered=17",
                "member=2, ordered=17",
                "member=0, ordered=1, origins=1",
                "member=2, ordered=-1, origins=1",
                "member=4294967296, ordered=1, origins=1",
                "member=\"2\", ordered=1, origins=1",
                "member=2, ordered=1, origins=1, \"",
            })
    void rejectsInvalidRequestFields(String value) {
        assertNull(PeerRequestInfo.of(field(value)));
    }

    @Test
    void responseFieldsSurviveARoundTrip() {
        PeerResponseInfo now = PeerResponseInfo.relayedBy(1);
        PeerResponseInfo put = new PeerResponseInfo(3, 0, false, true, OptionalInt.of(-1), false);
        assertEquals("member=1, fetched", now.fieldValue());
        assertEquals("member=3, born=0, upload, crc=4294967295", put.fieldValue());
        assertEquals(now, PeerResponseInfo.of(field(now.fieldValue())));
        assertEquals(put, PeerResponseInfo.of(field(put.fieldValue())));
        assertNull(PeerResponseInfo.of(Fields.EMPTY));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "born=1",
                "member=0",
                "member=1, born=-1",
                "member=1, born=soon",
                "member=99999999999",
                "member=1; born=, 7",
            })
    void rejectsInvalidResponseFields(String value) {
        assertNull(PeerResponseInfo.of(field(value)));
    }
}
