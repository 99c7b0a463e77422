/**
 * The rows of the published comparison, and the rule that decides when a figure is warm. Start at
 * {@code Row} and {@code Series}.
 */
@NullMarked
package io.raftlog.benchmarks.comparison;

import org.jspecify.annotations.NullMarked;
