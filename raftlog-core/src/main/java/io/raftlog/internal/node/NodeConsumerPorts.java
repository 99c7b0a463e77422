package io.raftlog.internal.node;

import io.raftlog.NodeId;
import io.raftlog.RaftLog;
import io.raftlog.ReadOptions;
import io.raftlog.ReadResult;
import io.raftlog.internal.client.ObservedReads;
import io.raftlog.internal.client.consume.ConsumerPorts;
import io.raftlog.internal.client.subscription.DeliveryThreads;
import io.raftlog.internal.cluster.LogHost;
import io.raftlog.internal.format.wire.WireCodec;
import io.raftlog.internal.replica.Replica;
import io.raftlog.internal.replica.memory.ReadLease;
import io.raftlog.internal.support.Callbacks;
import io.raftlog.spi.Transport;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;

/** Connects the consumers to a real node. Any thread. */
record NodeConsumerPorts(
    NodeId self,
    DeliveryThreads threads,
    Callbacks callbacks,
    Transport transport,
    WireCodec codec,
    LogHost logs)
    implements ConsumerPorts {
  @Override
  public long nonce() {
    return ThreadLocalRandom.current().nextLong(1, Long.MAX_VALUE);
  }

  @Override
  public void complete(Runnable task) {
    callbacks.execute(task);
  }

  @Override
  public void send(NodeId to, ByteBuffer report) {
    transport.send(to, FrameRouter.reportFrame(codec, self, to, report));
  }

  @Override
  public Optional<Replica> replica(String logId) {
    return logs.replica(logId);
  }

  @Override
  public Optional<RaftLog> log(String logId) {
    return logs.log(logId);
  }

  @Override
  public CompletableFuture<ReadResult> read(
      Replica replica, long offset, ReadOptions options, ReadLease lease) {
    return ObservedReads.read(replica, offset, options, lease);
  }
}
