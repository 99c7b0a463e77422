/**
 * A member's endpoint for clients. Start with {@code Endpoint}. It has a {@code Session} for each
 * connection, and each session has an {@code Attachment} for each log. One thread owns them all.
 *
 * <p>The member trusts nothing that a client sends, and holds no state that a client needs after
 * the member fails. It queues no requests: a request for which it has no capacity is answered with
 * a {@code Later} message, which tells the client to retry after a backoff.
 */
@NullMarked
package io.raftlog.internal.remote.server;

import org.jspecify.annotations.NullMarked;
