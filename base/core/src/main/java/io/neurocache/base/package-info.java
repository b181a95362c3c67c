/** Assertions that are always enabled, budgets with fair shares, hashing and disk allocation. */
package io.neurocache.base;
