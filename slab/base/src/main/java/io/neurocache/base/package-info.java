/** Assertions that are always enabled, budgets with fair shares, and allocation of disk blocks. */
package io.neurocache.base;
