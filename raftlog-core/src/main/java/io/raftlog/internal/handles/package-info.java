/**
 * What an application holds of a log. Start with {@code NodeLog}, which implements {@link
 * io.raftlog.RaftLog}, and makes each {@code ProducerHandle} and {@code SubscriptionHandle}.
 */
@NullMarked
package io.raftlog.internal.handles;

import org.jspecify.annotations.NullMarked;
