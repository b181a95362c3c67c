package io.neurocache.neuroctl.cache;

import io.neurocache.cluster.admin.AdminReply;
import io.neurocache.neuroctl.command.CacheName;
import io.neurocache.neuroctl.command.CommandException;
import io.neurocache.neuroctl.command.EdgeClient;
import io.neurocache.neuroctl.command.ExitCode;
import io.neurocache.neuroctl.command.Io;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Completes a path such as {@code /about} to the URL that {@code explain} would report on. */
record OnlySite(Io io) {
    /** The part of the response from {@code /admin/explain} that has the URL. */
    private record Explained(String key) {}

    /** Returns the URL for a path, and any other name unchanged. */
    String url(String name) throws IOException {
        if (!isPath(name)) {
            return name;
        }
        String query = EdgeClient.query("/admin/explain", "url", "/");
        CacheName home = CacheName.of(io.edge().json(query, Explained.class).key());
        return home.scheme() + "://" + home.host() + name;
    }

    /**
     * Completes a name for a search or a purge. The node does that itself if the site has host
     * names. The default site stores pages under any host that a visitor sends, so its host is
     * assumed only while it is visited on this machine.
     */
    String complete(String name) throws IOException {
        if (!isPath(name) || !isDefaultSite()) {
            return name;
        }
        String url = url(name);
        if (!CacheName.of(url).isLoopback()) {
            return name;
        }
        io.info("using " + url);
        return url;
    }

    List<String> complete(List<String> names) throws IOException {
        List<String> completed = new ArrayList<>();
        for (String name : names) {
            completed.add(complete(name));
        }
        return completed;
    }

    private boolean isDefaultSite() throws IOException {
        try {
            return io.edge().sites().stream()
                    .map(AdminReply.Site::host)
                    .toList()
                    .equals(List.of("*"));
        } catch (CommandException e) {
            if (e.exitCode() != ExitCode.UNAUTHORIZED) {
                throw e;
            }
            // A client may be allowed to purge, but not to list the sites.
            return false;
        }
    }

    private static boolean isPath(String name) {
        return name.startsWith("/") && !name.startsWith("//") && !name.startsWith("/cache/");
    }
}
