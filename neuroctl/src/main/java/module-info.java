import org.jspecify.annotations.NullMarked;

/**
 * The command-line client. Commands write data to stdout, and errors with a hint to stderr. The
 * module is open because picocli sets their fields, and Jackson reads their records.
 *
 * <p>It depends neither on Netty nor on the internals of the cluster, because it must start fast.
 */
@NullMarked
open module io.neurocache.neuroctl {
    requires com.fasterxml.jackson.databind;
    requires info.picocli;
    requires io.neurocache.base;
    requires io.neurocache.cluster;
    requires static transitive org.jspecify;
}
