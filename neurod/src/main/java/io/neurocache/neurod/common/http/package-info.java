/** Reads the queries of operators' requests and sends the responses. Safe from any thread. */
@NullMarked
package io.neurocache.neurod.common.http;

import org.jspecify.annotations.NullMarked;
