/** Compares a transactional listener with a queue table. Start at {@code ListenerSpeed}. */
@NullMarked
package io.raftlog.trials.speed;

import org.jspecify.annotations.NullMarked;
