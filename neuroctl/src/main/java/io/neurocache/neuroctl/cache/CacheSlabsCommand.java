package io.neurocache.neuroctl.cache;

import io.neurocache.cluster.admin.AdminReply;
import io.neurocache.neuroctl.command.Action;
import io.neurocache.neuroctl.command.EdgeOption;
import io.neurocache.neuroctl.command.Io;
import io.neurocache.neuroctl.command.Output;
import java.io.IOException;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

@Command(
        name = "cache slabs",
        header = "Show how an edge divides its storage among objects of different sizes.",
        footer = {"neuroctl cache slabs", "neuroctl cache slabs --edge 127.0.0.1:8081 --json"})
public final class CacheSlabsCommand implements Action {
    @Mixin final EdgeOption edge = new EdgeOption();

    @Override
    public void run(Io io) throws IOException {
        AdminReply.Slab slab = edge.client(io).json("/admin/slab", AdminReply.Slab.class);
        if (io.format().isObject()) {
            io.object(slab);
        } else {
            io.out()
                    .table(
                            List.of("OBJECTS_UP_TO", "PAGES", "SLOTS", "USED"),
                            slab.classes(),
                            each ->
                                    List.of(
                                            Output.size(each.classBytes()),
                                            each.pages(),
                                            each.slots(),
                                            each.usedSlots()));
        }
    }
}
