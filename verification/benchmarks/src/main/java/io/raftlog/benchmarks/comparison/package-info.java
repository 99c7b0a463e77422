/**
 * The rows of the published comparison. {@code Turns} measures them, and {@code Series} decides
 * which figures are published.
 */
@NullMarked
package io.raftlog.benchmarks.comparison;

import org.jspecify.annotations.NullMarked;
