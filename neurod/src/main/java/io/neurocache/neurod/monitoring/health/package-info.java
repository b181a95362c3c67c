/**
 * Decides what needs an operator, so that the dashboard, neuroctl and alerts agree.
 *
 * <p>{@link io.neurocache.neurod.monitoring.health.HealthMonitor} runs the checks every second, and
 * {@link io.neurocache.neurod.monitoring.health.ProblemTracker} turns what they find into problems.
 *
 * <p>Records, enums and classes without state are safe from any thread. Any other class is confined
 * to one thread, unless it says otherwise.
 */
package io.neurocache.neurod.monitoring.health;
