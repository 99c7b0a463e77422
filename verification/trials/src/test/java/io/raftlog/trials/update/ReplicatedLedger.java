package io.raftlog.trials.update;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftlog.Consistency;
import io.raftlog.LogOptions;
import io.raftlog.LogRecord;
import io.raftlog.RaftLogNode;
import io.raftlog.Replicated;
import io.raftlog.Retention;
import io.raftlog.StateMachine;
import io.raftlog.StateOptions;
import io.raftlog.StateStatus;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Implements {@link Ledger} on one node. This class is also loaded with the last release, so it may
 * use only that release's API.
 */
public final class ReplicatedLedger implements Ledger {
  static final String LOG = "ledger";

  /**
   * The node whose request ids expire almost immediately, so that expired ids are interleaved with
   * the other nodes' live ids.
   */
  static final String FORGETFUL = "n3";

  private static final class Entries implements StateMachine {
    private static final long SETTLE_MILLIS = 100;

    private record Entry(String id, long dueAt) {}

    private final List<Entry> entries = new ArrayList<>();
    private int settled;

    /**
     * This field and {@link #savedEntries} are local to this node, and not part of the replicated
     * state.
     */
    private boolean wasLoaded;

    private volatile int savedEntries;

    @Override
    public byte[] apply(LogRecord command) {
      String id = new String(command.payloadBytes(), UTF_8);
      entries.add(new Entry(id, command.timestamp() + SETTLE_MILLIS));
      return ByteBuffer.allocate(Integer.BYTES).putInt(entries.size()).array();
    }

    @Override
    public long wakeAt() {
      return settled < entries.size() ? entries.get(settled).dueAt() : NEVER;
    }

    @Override
    public void onTime(long now) {
      while (wakeAt() <= now) {
        settled++;
      }
    }

    @Override
    public void save(DataOutputStream out) throws IOException {
      out.writeInt(settled);
      out.writeInt(entries.size());
      for (Entry entry : entries) {
        out.writeUTF(entry.id());
        out.writeLong(entry.dueAt());
      }
      savedEntries = entries.size();
    }

    @Override
    public void load(DataInputStream in) throws IOException {
      settled = in.readInt();
      for (int left = in.readInt(); left > 0; left--) {
        entries.add(new Entry(in.readUTF(), in.readLong()));
      }
      wasLoaded = true;
    }
  }

  private final RaftLogNode node;
  private final Replicated<Entries> machine;

  public ReplicatedLedger(LoadedNode host) {
    node = host.node();
    get(node.createLog(LOG, LogOptions.builder().retention(Retention.NEEDED).build()));
    StateOptions options = StateOptions.DEFAULT.withCompareInterval(Duration.ofMillis(100));
    if (node.id().value().equals(FORGETFUL)) {
      options = options.withRequestExpiry(Duration.ofMillis(1));
    }
    machine = node.replicated(LOG, Entries::new, options);
  }

  @Override
  public int add(String requestId) {
    byte[] answer = get(machine.submit(requestId, requestId.getBytes(UTF_8))).value();
    return ByteBuffer.wrap(answer).getInt();
  }

  @Override
  public List<String> settled() {
    return get(
        machine.query(
            Consistency.LINEARIZABLE,
            state -> state.entries.stream().limit(state.settled).map(Entries.Entry::id).toList()));
  }

  @Override
  public void snapshot() {
    get(machine.snapshot());
  }

  @Override
  public boolean wasLoaded() {
    return get(machine.query(Consistency.LINEARIZABLE, state -> state.wasLoaded));
  }

  @Override
  public boolean hasSaved(int entries) {
    return get(machine.query(Consistency.LOCAL, state -> state.savedEntries >= entries));
  }

  @Override
  public List<String> troubles() {
    StateStatus status = machine.status();
    return Stream.concat(status.failure().stream(), status.difference().stream()).toList();
  }

  @Override
  public void createLog(String name) {
    get(get(node.createLog(name)).append("creator", 0, new byte[1]));
  }

  @Override
  public void deleteLog(String name) {
    get(node.deleteLog(name));
  }

  @Override
  public Set<String> logs() {
    return node.logs();
  }

  private static <T> T get(CompletableFuture<T> future) {
    return future.copy().orTimeout(60, TimeUnit.SECONDS).join();
  }
}
