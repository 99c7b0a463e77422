/** Connects the outbox and the listeners to Spring's transactions. Not for applications. */
@NullMarked
package io.raftlog.spring.internal.transactions;

import org.jspecify.annotations.NullMarked;
