/** The broker's domain: topics, subscriptions and delivery. Start at {@code Broker}. */
@NullMarked
package io.raftlog.examples.broker;

import org.jspecify.annotations.NullMarked;
