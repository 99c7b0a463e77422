package io.raftlog.benchmarks.contender;

import io.raftlog.Decider;
import io.raftlog.Events;
import io.raftlog.Message;
import io.raftlog.Producer;
import io.raftlog.RaftLogNode;
import io.raftlog.benchmarks.load.Source;
import io.raftlog.harness.TrialException;
import io.raftlog.harness.Waiting;
import io.raftlog.internal.shared.ReplicaReport;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/** The input of the event store's rows, and raftlog's calls in those rows. */
final class EventHistories {
  /** The number of keys in the store. */
  static final int KEYS = 100_000;

  /** The number of events with which each key begins. */
  static final int HISTORY = 10;

  /** A prime, so that consecutive calls use distant keys, and all keys are used equally often. */
  private static final long STRIDE = 7_919;

  private EventHistories() {}

  /** Returns the key to which an event belongs. */
  static String keyOf(byte[] payload) {
    return "key-" + Payloads.numberOf(ByteBuffer.wrap(payload)) * STRIDE % KEYS;
  }

  /** Stores the first events of every key, and waits until the node has indexed them. */
  static void fill(RaftLogNode node, String log) throws InterruptedException {
    Payloads payloads = new Payloads(Payloads.SMALL_BYTES);
    Producer importer = node.log(log).producer("import").join();
    for (int i = 0; i < KEYS * HISTORY; i++) {
      var unused = importer.send(Message.of(payloads.create(i)).withTextKey("key-" + i % KEYS));
    }
    importer.flush().join();
    Waiting.until(
        "the key index",
        Source.LIMIT,
        () -> ReplicaReport.of(node, log).keyIndex().filter(index -> index.lag() == 0).isPresent());
  }

  static Source.Sender readAndAppend(Events events) {
    return (unusedKey, payload) -> {
      String key = keyOf(payload);
      return events
          .read(key, 0, record -> {})
          .thenCompose(version -> events.append(key, version, List.of(Message.of(payload))));
    };
  }

  static Source.Sender decide(RaftLogNode node, String log, Executor threads) {
    Decider<Integer> counts = node.decider(log, () -> 0, (count, event) -> count + 1);
    return (unusedKey, payload) ->
        CompletableFuture.runAsync(() -> decide(counts, payload), threads);
  }

  private static void decide(Decider<Integer> counts, byte[] payload) {
    try {
      counts.decide(
          UUID.randomUUID().toString(),
          keyOf(payload),
          "append",
          count -> {
            TrialException.unless(count >= HISTORY, "a history has fewer events than were stored");
            return List.of(Message.of(payload));
          });
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new TrialException("interrupted in decide", e);
    }
  }
}
