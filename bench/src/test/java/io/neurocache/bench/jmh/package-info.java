/**
 * JMH benchmarks, one class for each topic. They are test code, because they use the rigs of the
 * tests and must not count as callers of the product.
 *
 * <pre>
 * ./mvnw -q -Dquick -DskipTests -pl bench -am package -Djmh='SlabBenchmark -prof gc'
 * </pre>
 *
 * <p>The value is JMH's command line: {@code -Djmh=Benchmark} runs all, {@code -Djmh=-h} lists the
 * options. Not null-marked, because JMH sets the fields after construction.
 */
package io.neurocache.bench.jmh;
