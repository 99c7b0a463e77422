/** Moves failed records to a dead-letter log exactly once; see {@code DeadLetters}. */
@NullMarked
package io.raftlog.internal.consumer.deadletters;

import org.jspecify.annotations.NullMarked;
