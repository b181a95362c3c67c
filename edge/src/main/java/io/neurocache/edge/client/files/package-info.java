/**
 * Makes a local directory respond like an origin server.
 *
 * <p>{@link io.neurocache.edge.client.files.DirectoryClient} starts a {@code FileCall} for each
 * request. The call runs on the request's event loop, and leaves every access to the file system to
 * the directory's {@code DiskQueue}. {@code OpenFile} decides which files may be read, and {@code
 * FileResponse} chooses the status and headers. Index pages, redirects and error pages are added by
 * the same code as for a bucket. A {@code FileCheck} tells the cache whether its copy of a file is
 * still current, which costs far less than a call.
 */
@org.jspecify.annotations.NullMarked
package io.neurocache.edge.client.files;
