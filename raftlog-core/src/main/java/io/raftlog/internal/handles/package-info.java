/**
 * The objects through which an application uses a log. Start with {@code NodeLog}, which implements
 * {@link io.raftlog.RaftLog}, and creates each {@code ProducerHandle} and {@code
 * SubscriptionHandle}.
 */
@NullMarked
package io.raftlog.internal.handles;

import org.jspecify.annotations.NullMarked;
