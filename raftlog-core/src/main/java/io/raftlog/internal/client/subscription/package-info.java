/**
 * Publishers of a log's records, with back-pressure. Start with {@link
 * io.raftlog.internal.client.subscription.LogPublisher}.
 */
@NullMarked
package io.raftlog.internal.client.subscription;

import org.jspecify.annotations.NullMarked;
