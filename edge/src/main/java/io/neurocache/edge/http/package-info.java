/**
 * HTTP messages as values: request and response heads, field lines, their grammar (RFC 9110, RFC
 * 8941) and the validation of everything received. Depends only on the JDK.
 *
 * <p>Unless a class says otherwise, it is safe from any thread.
 */
@NullMarked
package io.neurocache.edge.http;

import org.jspecify.annotations.NullMarked;
