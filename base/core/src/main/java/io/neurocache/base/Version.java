package io.neurocache.base;

import java.util.Objects;

/** Reads the version of this build from the manifest of its jar. */
public final class Version {
    private Version() {}

    /**
     * Returns the version. In a package it ends with the commit, as in {@code 0.1.0+15bce961}. It
     * is "development" if the classes do not come from a jar on the class path.
     */
    public static String text() {
        return Objects.requireNonNullElse(
                Version.class.getPackage().getImplementationVersion(), "development");
    }
}
