package io.neurocache.neuroctl.command;

import java.util.List;
import java.util.Map;

/** Whether the text of a stream is colored. */
public enum Color {
    ALWAYS,
    NEVER;

    private static final String FLAG = "--color";

    /**
     * Returns the mode: the flag wins over the environment (NO_COLOR, CLICOLOR, CLICOLOR_FORCE),
     * which wins over the terminal. Reads the raw arguments, because errors in them are colored
     * too.
     */
    public static Color of(List<String> args, Map<String, String> environment, boolean isTerminal) {
        String mode = "auto";
        for (int i = 0; i < args.size(); i++) {
            if (args.get(i).startsWith(FLAG + "=")) {
                mode = args.get(i).substring(FLAG.length() + 1);
            } else if (args.get(i).equals(FLAG) && i + 1 < args.size()) {
                mode = args.get(i + 1);
            }
        }
        if (mode.equals("always") || mode.equals("never")) {
            return mode.equals("always") ? ALWAYS : NEVER;
        }
        boolean forced = !"0".equals(environment.getOrDefault("CLICOLOR_FORCE", "0"));
        boolean disabled =
                environment.containsKey("NO_COLOR") || "0".equals(environment.get("CLICOLOR"));
        return forced || (isTerminal && !disabled) ? ALWAYS : NEVER;
    }

    public String red(String text) {
        return paint(31, text);
    }

    public String green(String text) {
        return paint(32, text);
    }

    private String paint(int code, String text) {
        return this == ALWAYS ? "\u001b[" + code + "m" + text + "\u001b[0m" : text;
    }
}
