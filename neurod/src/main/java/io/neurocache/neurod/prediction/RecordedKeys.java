package io.neurocache.neurod.prediction;

import io.neurocache.edge.http.UrlText;
import io.neurocache.predict.record.Pseudonyms;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.function.UnaryOperator;

/**
 * Turns keys into their names in the files of access records. A key with secrets gets a pseudonym
 * in their place, so that a replay still counts different objects. Confined to one thread.
 */
final class RecordedKeys implements UnaryOperator<String> {
    private final Pseudonyms pseudonyms = new Pseudonyms(new SecureRandom());

    @Override
    public String apply(String key) {
        String shown = UrlText.of(key);
        if (shown.equals(key)) {
            return key;
        }
        int pseudonym = pseudonyms.of(key.hashCode(), System.currentTimeMillis());
        return shown + "#" + HexFormat.of().toHexDigits(pseudonym);
    }
}
