package io.raftlog.memory;

import io.raftlog.NodeId;
import io.raftlog.NodeStartException;
import io.raftlog.internal.shared.ModuleThreads;
import io.raftlog.spi.ClientAcceptor;
import io.raftlog.spi.ClientChannel;
import io.raftlog.spi.ClientDialer;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Connects the clients of a {@link MemoryNetwork} to its members. Thread-safe. Once a partition has
 * dropped a frame, the connection delivers nothing more in that direction, like a TCP connection
 * whose packets are lost.
 */
final class MemoryClients {
  private final BiPredicate<NodeId, NodeId> isCut;
  private final Map<NodeId, Acceptor> acceptors = new ConcurrentSkipListMap<>();

  MemoryClients(BiPredicate<NodeId, NodeId> isCut) {
    this.isCut = isCut;
  }

  ClientAcceptor acceptor() {
    return new Acceptor();
  }

  ClientDialer dialer(List<NodeId> members) {
    return new Dialer(members);
  }

  /** A member or a client, with the one thread that calls its receivers. */
  private abstract static class Side {
    private static final long CLOSE_MILLIS = 1_000;

    final Set<End> ends = ConcurrentHashMap.newKeySet();
    private final AtomicReference<@Nullable NodeId> id = new AtomicReference<>();
    private volatile @Nullable Thread latestThread;
    private final ThreadFactory threads = ModuleThreads.factory("raftlog-clients");
    private final ThreadPoolExecutor thread =
        new ThreadPoolExecutor(
            1,
            1,
            1,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(),
            this::newThread,
            new ThreadPoolExecutor.DiscardPolicy());

    void begin(NodeId self) {
      if (!id.compareAndSet(null, self)) {
        throw new IllegalStateException(
            "this acceptor or dialer was started before; create a new one for each start");
      }
      thread.allowCoreThreadTimeOut(true);
    }

    private Thread newThread(Runnable task) {
      Thread made = threads.newThread(task);
      made.setName("raftlog-" + id.get() + "-clients");
      latestThread = made;
      return made;
    }

    NodeId id() {
      return Objects.requireNonNull(id.get());
    }

    void run(Runnable task) {
      thread.execute(task);
    }

    void end() {
      ends.forEach(End::close);
      thread.shutdown();
      Thread last = latestThread;
      if (last != null && !last.equals(Thread.currentThread())) {
        try {
          last.join(CLOSE_MILLIS);
        } catch (InterruptedException e) {
          Thread.currentThread().interrupt();
        }
      }
    }
  }

  private final class Acceptor extends Side implements ClientAcceptor {
    private volatile @Nullable Function<ClientChannel, ClientChannel.Receiver> receivers;

    @Override
    public String start(NodeId member, Function<ClientChannel, ClientChannel.Receiver> made) {
      begin(member);
      receivers = made;
      if (acceptors.putIfAbsent(member, this) != null) {
        throw new NodeStartException(
            NodeStartException.Reason.ADDRESS_IN_USE,
            member + " serves clients in this memory network already",
            null);
      }
      return member.value();
    }

    @Override
    public void execute(Runnable task) {
      run(task);
    }

    void accept(End end) {
      run(() -> end.receiver = Objects.requireNonNull(receivers).apply(end));
      if (!acceptors.containsValue(this)) {
        end.close();
      }
    }

    @Override
    public void close() {
      acceptors.values().remove(this);
      end();
    }
  }

  private final class Dialer extends Side implements ClientDialer {
    private final List<NodeId> members;
    private final AtomicInteger turn;

    Dialer(List<NodeId> members) {
      this.members = members;
      this.turn =
          new AtomicInteger(members.isEmpty() ? ThreadLocalRandom.current().nextInt(1 << 16) : 0);
    }

    @Override
    public void start(NodeId client) {
      begin(client);
    }

    @Override
    public ClientChannel dial(ClientChannel.Receiver receiver) {
      List<NodeId> known = members.isEmpty() ? List.copyOf(acceptors.keySet()) : members;
      Acceptor acceptor =
          known.isEmpty()
              ? null
              : acceptors.get(known.get(Math.floorMod(turn.getAndIncrement(), known.size())));
      End own = new End(this, ClientChannel.MAX_FRAME_BYTES);
      own.receiver = receiver;
      if (acceptor == null) {
        own.end("no such member serves clients in this memory network");
      } else {
        End other = new End(acceptor, ClientChannel.FIRST_FRAME_BYTES);
        own.other = other;
        other.other = own;
        acceptor.accept(other);
      }
      return own;
    }

    @Override
    public void close() {
      end();
    }
  }

  /** One end of a connection. */
  private final class End implements ClientChannel {
    private final Side side;
    private final AtomicBoolean isEnded = new AtomicBoolean();
    private volatile int maxFrameBytes;
    private volatile boolean isBroken;
    volatile @Nullable End other;

    /** Null before the connection is accepted, and after {@code onClosed}. */
    volatile @Nullable Receiver receiver;

    End(Side side, int maxFrameBytes) {
      this.side = side;
      this.maxFrameBytes = maxFrameBytes;
      side.ends.add(this);
    }

    private void call(Consumer<Receiver> event) {
      side.run(() -> Optional.ofNullable(receiver).ifPresent(event));
    }

    private Optional<End> reachable() {
      End to = other;
      isBroken |= to != null && isCut.test(side.id(), to.side.id());
      return Optional.ofNullable(isBroken ? null : to);
    }

    @Override
    public void send(byte[] frame) {
      if (!isEnded.get()) {
        reachable().ifPresent(to -> to.call(theirs -> to.take(frame, theirs)));
        call(own -> own.onWritten(frame.length + (long) FRAME_OVERHEAD_BYTES));
      }
    }

    private void take(byte[] frame, Receiver to) {
      if (frame.length > maxFrameBytes) {
        close();
      } else {
        to.onFrame(frame);
      }
    }

    @Override
    public void limitFrames(int maxBytes) {
      maxFrameBytes = maxBytes;
    }

    @Override
    public String remote() {
      return Optional.ofNullable(other).map(to -> to.side.id().value()).orElse("no member");
    }

    @Override
    public void close() {
      end("the connection was closed here");
      reachable().ifPresent(to -> to.end(side.id() + " has closed the connection"));
    }

    void end(String reason) {
      if (isEnded.compareAndSet(false, true)) {
        side.ends.remove(this);
        call(
            last -> {
              receiver = null;
              last.onClosed(reason);
            });
      }
    }
  }
}
