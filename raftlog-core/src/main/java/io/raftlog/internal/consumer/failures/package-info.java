/**
 * Counts the attempts of a slice's records, and decides what follows a failed handler call. Start
 * reading at {@code FailureRule} and {@code Attempts}. This package must not use {@code delivery}.
 */
@NullMarked
package io.raftlog.internal.consumer.failures;

import org.jspecify.annotations.NullMarked;
