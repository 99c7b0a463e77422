/**
 * The names under which raftlog stores its own bookkeeping as subscriptions. Any of raftlog's
 * modules may depend on this package. Start at {@link
 * io.raftlog.internal.shared.subscriptions.SubscriptionKind}.
 */
@NullMarked
package io.raftlog.internal.shared.subscriptions;

import org.jspecify.annotations.NullMarked;
