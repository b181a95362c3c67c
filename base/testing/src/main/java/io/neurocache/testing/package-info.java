/**
 * Support that the tests of all modules share: seeds, limits for parsers, and the reports of a
 * build. Nothing in this package is part of a release.
 */
@NullMarked
package io.neurocache.testing;

import org.jspecify.annotations.NullMarked;
