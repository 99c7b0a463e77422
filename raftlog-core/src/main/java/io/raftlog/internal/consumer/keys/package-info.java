/**
 * Keeps the keys that wait while their slice continues, and stores them with the slice's commits.
 * Start reading at {@code WaitingKeys}. This package must not use {@code delivery}.
 */
@NullMarked
package io.raftlog.internal.consumer.keys;

import org.jspecify.annotations.NullMarked;
