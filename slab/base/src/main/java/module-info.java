import org.jspecify.annotations.NullMarked;

/** Assertions, budgets and disk allocation, which all modules share. Uses only the JDK. */
@NullMarked
module io.neurocache.base {
    requires static transitive org.jspecify;

    exports io.neurocache.base;
}
