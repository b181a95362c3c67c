/** Tests which visitors get a cached response, from the configuration file to the response. */
@NullMarked
package io.neurocache.neurod.sharing;

import org.jspecify.annotations.NullMarked;
