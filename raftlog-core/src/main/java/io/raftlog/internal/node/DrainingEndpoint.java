package io.raftlog.internal.node;

import io.raftlog.ClientEndpoint;
import io.raftlog.internal.remote.server.Endpoint;
import io.raftlog.internal.remote.wire.FailoverTimings;
import java.util.concurrent.CompletableFuture;

/**
 * The {@link ClientEndpoint} that the application receives. Closing it first waits a limited time
 * for the connected clients to fail over to other members. Any thread may call it.
 */
record DrainingEndpoint(Endpoint endpoint, InstanceRuntime runtime) implements ClientEndpoint {
  @Override
  public String address() {
    return endpoint.address();
  }

  @Override
  public int connections() {
    return endpoint.connections();
  }

  @Override
  public void close() {
    try {
      if (endpoint.connections() > 0 && endpoint.permanentFailure().isEmpty()) {
        CompletableFuture<?> drained = endpoint.drain();
        runtime.waitWhile(
            () -> !drained.isDone(), runtime.timer().nowNanos(), FailoverTimings.DRAIN_NANOS);
      }
    } finally {
      endpoint.close();
    }
  }
}
