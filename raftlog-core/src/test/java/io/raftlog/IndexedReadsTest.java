package io.raftlog;

import static io.raftlog.ElasticCluster.soon;
import static io.raftlog.TestCluster.get;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.internal.shared.ReplicaReport;
import io.raftlog.internal.support.Slicing;
import io.raftlog.memory.MemoryStorage;
import io.raftlog.spi.KeyIndex;
import io.raftlog.spi.NodeStorage;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Reads of some keys use the key index, and return the same records whatever its state. */
@Tag("slow")
class IndexedReadsTest {
  private static final ReadOptions ACME = ReadOptions.DEFAULT.withKey("acme");

  /** The offsets that the index of n1 has returned. */
  private final Set<Long> listed = ConcurrentHashMap.newKeySet();

  private final AtomicInteger drops = new AtomicInteger();
  private final CompletableFuture<Void> released = new CompletableFuture<>();
  private volatile UnaryOperator<long[]> onList = offsets -> offsets;

  private final ServedCluster cluster =
      new ServedCluster(
          TestCluster.CALM,
          id -> RaftLogNode.builder(id).indexKeys(ServedCluster.LOG),
          id -> id.equals("n1") ? observedStorage() : new MemoryStorage());
  private final RaftLog member = cluster.node("n1").log(ServedCluster.LOG);
  private long sequence;

  @AfterEach
  void close() {
    released.complete(null);
    cluster.close();
  }

  @ParameterizedTest
  @ValueSource(strings = {"member", "client"})
  void shouldFindAKeyAndItsReplayedCopiesThroughTheIndex(String instance) {
    long first = appendAmongOthers("acme");
    long copy = get(member.append("raftlog-replay-1", 0, message("acme"))).offset();
    long last = appendAmongOthers("acme");
    RaftLog log = logOf(instance);

    assertThat(readAll(log, 0, ACME)).containsExactly(first, copy, last);
    assertThat(listed).containsExactlyInAnyOrder(first, copy, last);
    assertThat(readAll(log, 0, ACME.withMaxRecords(1))).containsExactly(first, copy, last);
    assertThat(readAll(log, 0, ACME.withKey("nobody"))).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"member", "client"})
  void shouldFollowAKeyFromTheIndexToNewRecords(String instance) {
    long old = appendAmongOthers("acme");
    List<Long> offsets = new CopyOnWriteArrayList<>();
    SubscribeOptions options = SubscribeOptions.DEFAULT.withKey("acme");

    try (Feed feed =
        logOf(instance)
            .subscribe(StartAt.earliest(), options, each -> offsets.add(each.offset()))) {
      get(feed.caughtUp());
      long live = appendAmongOthers("acme");
      get(feed.caughtUp());

      assertThat(offsets).containsExactly(old, live);
      assertThat(listed).contains(old);
    }
  }

  @Test
  void shouldReportATrimAtTheRequestedOffset() {
    appendAmongOthers("other");
    long kept = appendAmongOthers("acme");
    get(member.trimBefore(1));
    soon(() -> member.status().startOffset() == 1);

    assertThat(ServedCluster.thrownBy(member.read(0, ACME)))
        .isInstanceOf(OffsetTrimmedException.class);
    assertThat(readAll(member, 1, ACME)).containsExactly(kept);
  }

  @Test
  void shouldScanWhileTheIndexHangsAndIsBehind() {
    long indexed = appendAmongOthers("acme");
    onList = offsets -> released.thenApply(done -> offsets).join();

    assertThat(readAll(member, 0, ACME)).containsExactly(indexed);
    long unindexed = append(message("acme"), 1);
    assertThat(readAll(member, 0, ACME)).containsExactly(indexed, unindexed);

    released.complete(null);
    soon(() -> readAll(member, 0, ACME).size() == 2 && listed.contains(unindexed));
  }

  @Test
  void shouldScanAndRebuildAnIndexThatNamesAnotherKey() {
    long offset = appendAmongOthers("acme");
    onList = offsets -> Arrays.stream(offsets).map(each -> each + 1).toArray();

    assertThat(readAll(member, 0, ACME)).containsExactly(offset);
    soon(() -> drops.get() > 0);
  }

  @ParameterizedTest
  @ValueSource(strings = {"member", "client"})
  void shouldFindTheRecordsOfAReturningKeyThroughTheIndex(String instance) {
    List<Long> waiting = Stream.of("acme", "acme", "acme").map(this::appendAmongOthers).toList();

    assertThat(waitAndReturn(logOf(instance))).isEqualTo(waiting);
    assertThat(listed).containsAll(waiting.subList(1, 3));
  }

  @Test
  void shouldReturnTheRecordsOfAKeyThatHasWaitedForAnotherWithTheSameHash() {
    List<String> twins = keysWithTheSameHash();
    List<Long> waiting =
        Stream.of(0, 1, 0).map(twin -> appendAmongOthers(twins.get(twin))).toList();

    assertThat(waitAndReturn(member)).isEqualTo(waiting);
  }

  /** Lets all keys but one wait until the group is at the end. Returns what it then handles. */
  private List<Long> waitAndReturn(RaftLog log) {
    AtomicBoolean isDown = new AtomicBoolean(true);
    List<Long> returned = new CopyOnWriteArrayList<>();
    ConsumerFeed feed =
        log.consume(
            "g",
            ConsumeOptions.DEFAULT.withSlices(2).withLease(Duration.ofMinutes(1)),
            record -> {
              if (record.keyText().equals("other")) {
                return;
              }
              if (isDown.get()) {
                throw RetryLaterException.forKey("down", Duration.ZERO);
              }
              returned.add(record.offset());
            });
    soon(
        () ->
            member.groups().stream()
                .flatMap(group -> group.waitingKeys().stream())
                .anyMatch(keys -> keys.aheadLag() == 0));
    isDown.set(false);
    get(feed.caughtUp());
    return returned;
  }

  private static List<String> keysWithTheSameHash() {
    Map<Long, String> byHash = new HashMap<>();
    for (Random random = new Random(1); ; ) {
      String key = Long.toHexString(random.nextLong());
      String twin = byHash.put(Slicing.hashOf(UTF_8.encode(key), 0), key);
      if (twin != null) {
        return List.of(twin, key);
      }
    }
  }

  private RaftLog logOf(String instance) {
    return instance.equals("member")
        ? member
        : cluster.client("c", ServedCluster.TOKEN, "n1").log(ServedCluster.LOG);
  }

  private static Message message(String key) {
    return Message.ofText("x").withTextKey(key);
  }

  private long append(Message message, int copies) {
    long offset =
        get(member.appendMessages("p", sequence, Collections.nCopies(copies, message))).offset();
    sequence += copies;
    return offset;
  }

  /** Appends a record, and so many records after it that a read of it asks the index. */
  private long appendAmongOthers(String key) {
    long offset = append(message(key), 1);
    append(message("other"), 1_000);
    long end = append(message("other"), 1_000) + 1_000;
    soon(() -> member.status().endOffset() >= end && indexLag() == 0);
    return offset;
  }

  private long indexLag() {
    return ReplicaReport.of(cluster.node("n1"), ServedCluster.LOG).keyIndex().orElseThrow().lag();
  }

  private static List<Long> readAll(RaftLog log, long offset, ReadOptions options) {
    List<Long> offsets = new ArrayList<>();
    ReadResult result = get(log.read(offset, options));
    while (!result.records().isEmpty()) {
      result.records().forEach(record -> offsets.add(record.offset()));
      result = get(log.read(result.nextOffset(), options));
    }
    assertThat(result.nextOffset()).isEqualTo(result.endOffset());
    return offsets;
  }

  private NodeStorage observedStorage() {
    return new ForwardingStorage(new MemoryStorage()) {
      @Override
      public Optional<KeyIndex> openKeyIndex(String logId, UUID formation) {
        return super.openKeyIndex(logId, formation).map(IndexedReadsTest.this::observed);
      }

      @Override
      public void dropKeyIndex(String logId) {
        super.dropKeyIndex(logId);
        drops.addAndGet(logId.equals(ServedCluster.LOG) ? 1 : 0);
      }
    };
  }

  private KeyIndex observed(KeyIndex index) {
    return (KeyIndex)
        Proxy.newProxyInstance(
            KeyIndex.class.getClassLoader(),
            new Class<?>[] {KeyIndex.class},
            (proxy, method, arguments) -> {
              Object result = method.invoke(index, arguments);
              if (result instanceof long[] offsets) {
                Arrays.stream(offsets).forEach(listed::add);
                return onList.apply(offsets);
              }
              return result;
            });
  }
}
