package io.raftlog.cli;

import io.raftlog.DiskSpace;
import io.raftlog.NodeId;
import io.raftlog.RaftLogNode;
import io.raftlog.admin.AdminServer;
import io.raftlog.admin.internal.protocol.Overview;
import io.raftlog.admin.internal.protocol.Route;
import io.raftlog.memory.MemoryNetwork;
import io.raftlog.spi.Frame;
import io.raftlog.spi.LogStorage;
import io.raftlog.spi.PeerConnection;
import io.raftlog.spi.StorageListener;
import io.raftlog.spi.StorageWrite;
import io.raftlog.spi.Transport;
import io.raftlog.spi.TransportContext;
import io.raftlog.spi.TransportListener;
import java.io.IOException;
import java.net.URI;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.atomic.AtomicLong;

/**
 * An in-memory member with an admin endpoint, whose disk and network a test can break. It has the
 * logs "orders", "failed" and "shared". Thread-safe.
 */
final class FaultyMember implements AutoCloseable {
  enum Disk {
    HEALTHY,
    FAILED,
    HUNG,
    FULL
  }

  final RaftLogNode node;
  final AtomicLong sentFrames = new AtomicLong();
  volatile Disk disk = Disk.HEALTHY;

  /** Whether {@link #disk} affects only the catalog's writes. */
  volatile boolean affectsOnlyCatalog;

  /** Whether the member sends nothing, although its connections stay open. */
  volatile boolean isSilent;

  private final AdminServer server;
  private final Queue<Runnable> hungWrites = new ArrayDeque<>();

  FaultyMember(String id, String members, MemoryNetwork network) {
    this(id, members, network, Duration.ZERO);
  }

  FaultyMember(String id, String members, MemoryNetwork network, Duration majorityWait) {
    node =
        RaftLogNode.builder(id)
            .cluster("test")
            .members(members)
            .closeWaitsForMajority(majorityWait)
            .transport(new FaultyTransport(network.transport()))
            .storage(new FaultyStorage())
            .log("orders", Shell.QUICK)
            .log("failed", Shell.QUICK)
            .log("shared", Shell.QUICK)
            .start();
    server = TestCluster.endpoint(node).start();
  }

  String address() {
    return TestCluster.address(server);
  }

  /** Returns what this member's console shows. */
  Overview.Findings findings() {
    return new Endpoint(
            URI.create("http://" + address()), Shell.TOKEN, null, Duration.ofSeconds(30))
        .call(Endpoint.Query.of(Route.OVERVIEW))
        .findings();
  }

  @Override
  public void close() {
    synchronized (hungWrites) {
      disk = Disk.HEALTHY;
      while (!hungWrites.isEmpty()) {
        hungWrites.remove().run();
      }
    }
    server.close();
    node.close();
  }

  private final class FaultyStorage extends TestStorage {
    @Override
    public LogStorage openLog(String logId, StorageListener listener) {
      return new FaultyLog(super.openLog(logId, listener), listener, logId.contains("catalog"));
    }
  }

  private final class FaultyLog extends ForwardingLog {
    private final StorageListener listener;
    private final boolean isCatalog;

    FaultyLog(LogStorage memory, StorageListener listener, boolean isCatalog) {
      super(memory);
      this.isCatalog = isCatalog;
      this.listener = listener;
    }

    @Override
    public void write(StorageWrite write) {
      synchronized (hungWrites) {
        switch (affectsOnlyCatalog && !isCatalog ? Disk.HEALTHY : disk) {
          case HEALTHY, FULL -> super.write(write);
          case FAILED -> listener.onFailure(write.writeId(), new IOException("I/O error"));
          case HUNG -> hungWrites.add(() -> super.write(write));
        }
      }
    }

    @Override
    public Optional<DiskSpace> space() {
      return Optional.of(
          disk == Disk.FULL
              ? new DiskSpace(DiskSpace.Level.FULL, 0, 1L << 40)
              : new DiskSpace(DiskSpace.Level.OK, 1L << 39, 1L << 40));
    }
  }

  private final class FaultyTransport implements Transport {
    private final Transport memory;

    FaultyTransport(Transport memory) {
      this.memory = memory;
    }

    @Override
    public void send(NodeId to, Frame frame) {
      if (!isSilent) {
        sentFrames.incrementAndGet();
        memory.send(to, frame);
      }
    }

    @Override
    public void start(TransportContext context, TransportListener listener) {
      memory.start(context, listener);
    }

    @Override
    public Map<NodeId, PeerConnection> connections() {
      return memory.connections();
    }

    @Override
    public boolean setMembers(Map<NodeId, String> addresses) {
      return memory.setMembers(addresses);
    }

    @Override
    public void introduce(NodeId to, String address, ByteBuffer note) {
      memory.introduce(to, address, note);
    }

    @Override
    public boolean isInProcess() {
      return true;
    }

    @Override
    public void close() {
      memory.close();
    }
  }
}
