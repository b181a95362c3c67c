package io.neurocache.neuroctl.cache;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.neurocache.cluster.admin.AdminReply.CachedObject;
import io.neurocache.neuroctl.command.Action;
import io.neurocache.neuroctl.command.EdgeClient;
import io.neurocache.neuroctl.command.EdgeOption;
import io.neurocache.neuroctl.command.Io;
import java.io.IOException;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

@Command(
        name = "cache stat",
        header = "Show the metadata of a cached object. Exits with 3 if it is not cached.",
        footer = {
            "neuroctl cache stat https://example.com/logo.png",
            "neuroctl cache stat logo --json"
        })
public final class CacheStatCommand implements Action {
    @Parameters(paramLabel = "KEY", description = "URL or path of a page, or key as in /cache/KEY.")
    String key = "";

    @Mixin final EdgeOption edge = new EdgeOption();

    private record Found(@JsonUnwrapped CachedObject object, List<Integer> missingNodes) {}

    @Override
    public void run(Io io) throws IOException {
        String path =
                EdgeClient.query("/admin/object", "key", key, "timeout", CachedObjects.timeout(io));
        Found found = edge.client(io).json(path, Found.class);
        io.object(found.object());
        CachedObjects.warnOfMissing(found.missingNodes(), io);
    }
}
