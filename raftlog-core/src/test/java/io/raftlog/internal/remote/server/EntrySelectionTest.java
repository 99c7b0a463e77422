package io.raftlog.internal.remote.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlog.LogRecord;
import io.raftlog.ReadResult;
import io.raftlog.internal.format.entry.EntryDraft;
import io.raftlog.internal.format.entry.EntryHeader;
import io.raftlog.internal.format.entry.EntryKind;
import io.raftlog.internal.format.entry.MalformedEntryException;
import io.raftlog.internal.format.entry.ProducerId;
import io.raftlog.internal.format.entry.RecordBodies;
import io.raftlog.internal.remote.proto.Read;
import io.raftlog.internal.remote.proto.Records;
import io.raftlog.internal.remote.wire.Messages;
import io.raftlog.internal.remote.wire.WholeEntries;
import io.raftlog.internal.replica.log.LogEntry;
import io.raftlog.internal.support.SliceFilter;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which entries a member sends as they are stored, and how a client decodes them. */
class EntrySelectionTest {
  private static final int RECORDS = 50;
  private static final ProducerId PRODUCER = ProducerId.of("orders");
  private static final EntrySelection ANY = new EntrySelection(1_000, 1, 1 << 20, 1, false);

  private final List<LogEntry> log = new ArrayList<>();

  private void append(ProducerId producer, int recordBytes, boolean compresses) {
    long offset = (long) log.size() * RECORDS;
    EntryDraft draft = new EntryDraft(0);
    int unused =
        draft.append(
            producer,
            0,
            offset,
            RecordBodies.of(Collections.nCopies(RECORDS, new byte[recordBytes])));
    ByteBuffer bytes = draft.finish();
    LogEntry plain =
        LogEntry.seal(
            new EntryHeader(
                EntryKind.RECORDS, bytes.limit(), RECORDS, log.size() + 1, 1, offset, 1, 1),
            bytes);
    log.add(compresses ? plain.compressedTo(plain.length() - 1) : plain);
  }

  private void appendLarge(int entries) {
    for (int i = 0; i < entries; i++) {
      append(PRODUCER, 1_000, true);
    }
  }

  private List<LogEntry> select(EntrySelection selection, long offset, long startOffset) {
    return selection.select(
        offset,
        startOffset,
        at -> log.stream().filter(entry -> entry.holds(at)).findFirst().orElse(null));
  }

  @Test
  void shouldStayWithinTheLimitsOfTheRead() {
    appendLarge(4);

    assertThat(select(ANY, 0, 0)).hasSize(4);
    assertThat(select(new EntrySelection(149, 1, 1 << 20, 1, false), 0, 0)).hasSize(2);
    assertThat(select(new EntrySelection(1_000, 1, 160_000, 1, false), 0, 0)).hasSize(3);
    assertThat(select(new EntrySelection(1_000, 300_000, 1 << 20, 1, false), 0, 0)).isEmpty();
  }

  @Test
  void shouldNeverSendInternalOrTrimmedRecords() {
    appendLarge(2);
    append(ProducerId.internal("snapshot"), 1_000, true);
    appendLarge(1);

    assertThat(select(ANY, 0, 0)).isEqualTo(log.subList(0, 2));
    assertThat(select(ANY, 100, 0)).isEmpty();
    assertThat(select(ANY, 1, 1)).isEmpty();
  }

  @Test
  void shouldNotSendEntriesThatWouldWasteBandwidth() {
    append(PRODUCER, 1_000, false);
    append(PRODUCER, 100, true);
    appendLarge(1);

    assertThat(select(ANY, 0, 0)).as("uncompressed").isEmpty();
    assertThat(select(ANY, 50, 0)).as("small").isEmpty();
    assertThat(select(ANY, 140, 0)).as("mostly unwanted").isEmpty();
    assertThat(select(ANY, 110, 0)).hasSize(1);
  }

  @Test
  void shouldSendSmallEntriesOnlyOnAFastLink() {
    append(PRODUCER, 100, true);
    append(PRODUCER, 100, true);
    append(PRODUCER, 100, false);

    assertThat(select(new EntrySelection(1_000, 1, 1 << 20, 1, true), 0, 0))
        .isEqualTo(log.subList(0, 2));
    assertThat(select(ANY, 0, 0)).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"1, false, true", "0.75, false, false", "0.25, true, true", "0.2, true, false"})
  void shouldLetAClientSelectOnlyWithAQuarterOfTheSlicesAndAFastLink(
      double share, boolean isLinkFast, boolean isPossible) {
    assertThat(new EntrySelection(1, 1, 1, share, isLinkFast).isPossible()).isEqualTo(isPossible);
  }

  @Test
  void shouldLetTheClientSelectItsSlicesButNotItsKey() {
    Read.Builder half = Messages.read(0, new SliceFilter(2, Map.of(0, 0L)));
    Read.Builder key = Messages.read(0, SliceFilter.ofKey(1));

    assertThat(EntrySelection.shareOf(Messages.read(0, null).build())).isEqualTo(1);
    assertThat(EntrySelection.shareOf(half.build())).isEqualTo(0.5);
    assertThat(EntrySelection.shareOf(key.build())).isZero();
  }

  @Test
  void shouldDecodeOnlyTheWantedSlicesFromTheirCursors() {
    appendLarge(2);

    ReadResult result =
        WholeEntries.unpack(
            WholeEntries.pack(log, 0, 100), 7, new SliceFilter(40, Map.of(1, 7L, 2, 60L)));

    assertThat(result.records()).extracting(LogRecord::offset).containsExactly(41L, 81L, 82L);
    assertThat(result.nextOffset()).isEqualTo(100);
  }

  @Test
  void shouldDecodeFromTheMiddleOfAnEntry() {
    appendLarge(2);

    ReadResult result = WholeEntries.unpack(WholeEntries.pack(log, 0, 100), 7, null);

    assertThat(result.records())
        .hasSize(93)
        .startsWith(log.get(0).record(7))
        .endsWith(log.get(1).record(99));
  }

  @Test
  void shouldRejectEntriesWithAGapOrMoreBytesThanAnnounced() {
    appendLarge(3);
    Records whole = WholeEntries.pack(log, 0, 150);

    for (Records wrong :
        List.of(
            WholeEntries.pack(List.of(log.get(0), log.get(2)), 0, 150),
            whole.toBuilder().setEntriesPlainLength(60_000).build(),
            whole.toBuilder().setNextOffset(151).build())) {
      assertThatThrownBy(() -> WholeEntries.unpack(wrong, 0, null))
          .isInstanceOf(MalformedEntryException.class);
    }
  }
}
