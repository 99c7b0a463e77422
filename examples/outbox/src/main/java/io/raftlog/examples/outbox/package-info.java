/**
 * A transactional outbox and a consumer that process each message exactly once, even if their
 * processes are killed. Start with {@link io.raftlog.examples.outbox.OutboxRelay} and {@link
 * io.raftlog.examples.outbox.BillingConsumer}.
 */
@NullMarked
package io.raftlog.examples.outbox;

import org.jspecify.annotations.NullMarked;
