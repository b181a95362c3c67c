/** Tests what causes a purge, and which copies it removes. */
@NullMarked
package io.neurocache.neurod.purging;

import org.jspecify.annotations.NullMarked;
