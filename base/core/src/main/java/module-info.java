import org.jspecify.annotations.NullMarked;

/**
 * Utilities that the other modules share: assertions, resource budgets, counters, hashing, off-heap
 * tables, and support for files and certificates. At run time, this module depends only on the JDK.
 *
 * <p>Classes are thread-safe unless their documentation says otherwise.
 */
@NullMarked
module io.neurocache.base {
    requires jdk.management;
    requires static transitive org.jspecify;

    exports io.neurocache.base;
    exports io.neurocache.base.x509;
}
