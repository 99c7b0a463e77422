package io.raftlog;

import static io.raftlog.TestCluster.SOON;
import static io.raftlog.TestCluster.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftlog.internal.handles.NodeLog;
import io.raftlog.internal.handles.RecordFeed;
import io.raftlog.internal.support.SliceFilter;
import io.raftlog.internal.support.Slicing;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests reads and subscriptions of one key, on a member and on a client. */
@Tag("slow")
class OneKeyTest {
  private static final ReadOptions ACME = ReadOptions.DEFAULT.withKey("acme");
  private static final SubscribeOptions FOLLOW_ACME = SubscribeOptions.DEFAULT.withKey("acme");

  private final ServedCluster cluster = new ServedCluster(TestCluster.CALM);
  private final RaftLog member = cluster.node("n1").log(ServedCluster.LOG);
  private long sequence;

  @AfterEach
  void close() {
    cluster.close();
  }

  private RaftLog logOf(String instance) {
    return instance.equals("member")
        ? member
        : cluster.client("c", ServedCluster.TOKEN, "n1").log(ServedCluster.LOG);
  }

  private long append(Message message, int copies) {
    long offset =
        get(member.appendMessages("p", sequence, Collections.nCopies(copies, message))).offset();
    sequence += copies;
    return offset;
  }

  private long append(String key, String text) {
    return append(Message.ofText(text).withTextKey(key), 1);
  }

  /** Appends more records of another key than two scans cover. */
  private void appendOthers() {
    for (int i = 0; i < 40; i++) {
      append(Message.of(new byte[10_000]).withTextKey("other"), 25);
    }
  }

  private static List<String> readAll(RaftLog log, long offset, ReadOptions options) {
    List<String> texts = new ArrayList<>();
    ReadResult result = get(log.read(offset, options));
    while (!result.records().isEmpty()) {
      result.records().forEach(record -> texts.add(record.text()));
      result = get(log.read(result.nextOffset(), options));
    }
    assertThat(result.nextOffset()).isEqualTo(result.endOffset());
    return texts;
  }

  @ParameterizedTest
  @ValueSource(strings = {"member", "client"})
  void shouldReturnAnEmptyResultOnlyAtTheEnd(String instance) {
    append("acme", "first");
    appendOthers();
    long second = append("acme", "second");
    append("acme", "third");
    appendOthers();
    RaftLog log = logOf(instance);

    assertThat(readAll(log, 0, ACME.withMaxRecords(1))).containsExactly("first", "second", "third");
    assertThat(readAll(log, 0, ACME.withKey("nobody"))).isEmpty();

    get(member.trimBefore(second));
    await().atMost(SOON).until(() -> member.status().startOffset() == second);
    assertThat(readAll(log, second, ACME)).containsExactly("second", "third");
    assertThat(ServedCluster.thrownBy(log.read(0, ACME)))
        .isInstanceOf(OffsetTrimmedException.class);
  }

  @ParameterizedTest
  @ValueSource(strings = {"member", "client"})
  void shouldTellAnEmptyKeyFromNoKeyAlthoughTheirHashesAreEqual(String instance) {
    assertThat(append(Message.ofText("no key"), 1))
        .isEqualTo(Slicing.hashOf(ACME.withKey("").key(), -1));
    append("", "empty key");

    assertThat(readAll(logOf(instance), 0, ACME.withKey("").withMaxRecords(1)))
        .containsExactly("empty key");
  }

  @ParameterizedTest
  @ValueSource(strings = {"member", "client"})
  void shouldWaitForARecordOfTheKey(String instance) {
    RaftLog log = logOf(instance);
    CompletableFuture<ReadResult> read = log.read(0, ACME.withWaitFor(SOON));
    appendOthers();
    append("acme", "awaited");

    assertThat(get(read).records()).extracting(LogRecord::text).containsExactly("awaited");
    long end = append("other", "last") + 1;
    ReadResult none = get(log.read(end - 1, ACME.withWaitFor(Duration.ofMillis(50))));
    assertThat(none.records()).isEmpty();
    assertThat(none.nextOffset()).isEqualTo(end);
  }

  @Test
  void shouldSendAClientOnlyTheRecordsOfTheKey() {
    append("other", "before");
    append("acme", "wanted");
    append("other", "after");
    SliceFilter filter = SliceFilter.ofKey(Slicing.hashOf(ACME.key(), 0));

    ReadResult reply = get(((NodeLog) logOf("client")).backend().read(0, ACME, null, filter));

    assertThat(reply.records()).extracting(LogRecord::text).containsExactly("wanted");
  }

  @ParameterizedTest
  @ValueSource(strings = {"member", "client"})
  void shouldFollowTheKeyAndCatchUpPastOtherRecords(String instance) {
    append("acme", "old");
    appendOthers();
    List<String> texts = new CopyOnWriteArrayList<>();

    try (Feed feed =
        logOf(instance)
            .subscribe(StartAt.earliest(), FOLLOW_ACME, each -> texts.add(each.text()))) {
      get(feed.caughtUp());
      assertThat(texts).containsExactly("old");
      append("acme", "new");
      appendOthers();
      get(feed.caughtUp());
      assertThat(texts).containsExactly("old", "new");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"member", "client"})
  void shouldCommitPastOtherKeysOnlyAfterTheOwnersRecords(String instance) {
    append("other", "before");
    long own = append("acme", "own");
    appendOthers();
    RaftLog log = logOf(instance);
    Subscription audit = get(log.subscription("audit", StartAt.earliest(), FOLLOW_ACME));

    try (RecordFeed feed = new RecordFeed(log, record -> {})) {
      audit.records().subscribe(feed);
      get(feed.caughtUp());
      assertThat(audit.position()).isLessThanOrEqualTo(own);

      get(audit.commit(own + 1));
      long end = append("other", "last") + 1;
      await().atMost(SOON).until(() -> audit.position() == end);
    }
  }
}
