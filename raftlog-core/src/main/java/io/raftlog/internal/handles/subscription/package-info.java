/**
 * Publishers of a log's records, with back-pressure. Start with {@link
 * io.raftlog.internal.handles.subscription.LogPublisher}.
 */
@NullMarked
package io.raftlog.internal.handles.subscription;

import org.jspecify.annotations.NullMarked;
