/** How measured numbers are written as JSON. */
@NullMarked
package io.neurocache.neurod.common.json;

import org.jspecify.annotations.NullMarked;
