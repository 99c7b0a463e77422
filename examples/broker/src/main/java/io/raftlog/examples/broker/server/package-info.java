/** Serves the broker over HTTP, SSE, WebSocket and gRPC. Start at {@code BrokerService}. */
@NullMarked
package io.raftlog.examples.broker.server;

import org.jspecify.annotations.NullMarked;
