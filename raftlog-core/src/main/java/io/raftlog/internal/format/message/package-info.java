/**
 * The messages between the replicas of a log, one record each. Start with {@link
 * io.raftlog.internal.format.message.RaftMessage}.
 */
@NullMarked
package io.raftlog.internal.format.message;

import org.jspecify.annotations.NullMarked;
