/**
 * Publishers of a log's records, with back-pressure. Start with {@link
 * io.raftlog.internal.subscription.LogPublisher}.
 */
@NullMarked
package io.raftlog.internal.subscription;

import org.jspecify.annotations.NullMarked;
