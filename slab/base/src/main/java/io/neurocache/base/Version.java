package io.neurocache.base;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Properties;

/** Reads the version of this build. */
public final class Version {
    /** Written into the jar by Maven; missing when classes run from a directory. */
    private static final String RESOURCE = "/META-INF/maven/io.neurocache/base/pom.properties";

    private Version() {}

    /** Returns the version, or "development". */
    public static String text() {
        try (InputStream in = Version.class.getResourceAsStream(RESOURCE)) {
            if (in == null) {
                return "development";
            }
            Properties properties = new Properties();
            properties.load(in);
            return properties.getProperty("version", "development");
        } catch (IOException e) {
            throw new UncheckedIOException("the jar is damaged", e);
        }
    }
}
