package io.raftlog.internal.format.entry;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.Message;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Locale;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Pins the byte format of each kind of entry. */
class EntryGoldenTest {
  private static final String WHEN_CHANGED =
      "The entry format changed: what is on disks cannot be read any more. If that is meant, raise"
          + " EntryLayout.VERSION, keep reading the old version, and put the new bytes into the"
          + " file.";

  @ParameterizedTest
  @EnumSource
  void shouldWriteTheGoldenBytes(EntryKind kind) {
    GoldenBytes.assertGolden(file(kind), SampleEntries.bytesOf(kind), WHEN_CHANGED);
  }

  @Test
  void shouldWriteTheGoldenBytesOfAJointMembership() {
    ByteBuffer entry = SampleEntries.membershipEntry(SampleEntries.jointMembership());

    GoldenBytes.assertGolden("entry/membership_joint", SampleEntries.bytes(entry), WHEN_CHANGED);
  }

  @Test
  void shouldWriteTheGoldenBytesOfRegistrationsKeysAndHeaders() {
    ByteBuffer entry = SampleEntries.structuredRecords();

    GoldenBytes.assertGolden("entry/records_structured", SampleEntries.bytes(entry), WHEN_CHANGED);
  }

  @Test
  void shouldWriteTheGoldenBytesOfControlRuns() {
    ByteBuffer entry = SampleEntries.controlRuns();

    GoldenBytes.assertGolden("entry/records_control", SampleEntries.bytes(entry), WHEN_CHANGED);
  }

  @Test
  void shouldWriteTheGoldenBytesOfTheDeadLetterMarker() {
    ByteBuffer entry =
        SampleEntries.controlRuns(
            List.of(new ControlRun.Claim(SubscriptionId.DEAD_LETTERS, 0, 1, Long.MAX_VALUE)));

    GoldenBytes.assertGolden(
        "entry/records_dead_letters", SampleEntries.bytes(entry), WHEN_CHANGED);
  }

  @Test
  void shouldWriteAndReadTheGoldenBytesOfAPrecedence() {
    ByteBuffer entry = SampleEntries.controlRuns(List.of(new ControlRun.Precedence()));

    GoldenBytes.assertGolden("entry/records_precedence", SampleEntries.bytes(entry), WHEN_CHANGED);
    RunCursor run = new RunCursor(ByteBuffer.wrap(GoldenBytes.read("entry/records_precedence")));
    assertThat(run.nextRun()).isTrue();
    assertThat(run.control()).isEqualTo(new ControlRun.Precedence());
  }

  @Test
  void shouldWriteAndReadTheGoldenBytesOfAnExternalStore() {
    SubscriptionId group = SubscriptionId.of("billing");
    List<ControlRun> runs =
        List.of(
            new ControlRun.Claim(group, 0, 7, 3, true),
            new ControlRun.StoreBinding(group.slice(1, 4), 5, new UUID(-1, 2)),
            new ControlRun.Position(group.slice(1, 4), 5, 9).confirming(8));

    GoldenBytes.assertGolden("entry/records_store", SampleEntries.controlRuns(runs), WHEN_CHANGED);
    RunCursor run = new RunCursor(ByteBuffer.wrap(GoldenBytes.read("entry/records_store")));
    for (ControlRun expected : runs) {
      assertThat(run.nextRun()).isTrue();
      assertThat(run.control()).isEqualTo(expected);
    }
  }

  @Test
  void shouldWriteAndReadTheGoldenBytesOfWaitingKeys() {
    SubscriptionId slice = SubscriptionId.of("hooks").slice(1, 4);
    List<KeyProgress.Key> keys =
        List.of(new KeyProgress.Key(0xfffffff1L, 9, 30, 1_000), new KeyProgress.Key(5, 12, 12, 0));
    List<ControlRun> runs =
        List.of(
            ControlRun.Claim.keepingKeys(slice, 3, 7).keeping(ControlRun.Claim.KeptKeys.FEW),
            new ControlRun.Position(slice, 5, 9).withKeys(new KeyProgress(2, 40, 13, 6, keys)));

    GoldenBytes.assertGolden(
        "entry/records_waiting_keys", SampleEntries.controlRuns(runs), WHEN_CHANGED);
    RunCursor run = new RunCursor(ByteBuffer.wrap(GoldenBytes.read("entry/records_waiting_keys")));
    for (ControlRun expected : runs) {
      assertThat(run.nextRun()).isTrue();
      assertThat(run.control()).isEqualTo(expected);
    }
  }

  @Test
  void shouldWriteAndReadTheGoldenBytesOfManyWaitingKeys() {
    SubscriptionId slice = SubscriptionId.of("hooks").slice(1, 4);
    List<KeyProgress.Key> changed =
        List.of(
            new KeyProgress.Key(5, 12, 12, 2_000),
            new KeyProgress.Key(9, 13, 50, 0),
            new KeyProgress.Key(13, 14, 14, 2_000),
            new KeyProgress.Key(0xfffffff1L, 9, 30, 1_000));
    List<ControlRun> runs =
        List.of(
            ControlRun.Claim.keepingKeys(slice, 3, 7),
            new ControlRun.Position(slice, 5, 9)
                .withKeys(new KeyChanges(1, 2, 40, 13, 6, 8, 11, List.of(1L, 401L), changed)));

    GoldenBytes.assertGolden(
        "entry/records_many_waiting_keys", SampleEntries.controlRuns(runs), WHEN_CHANGED);
    RunCursor run =
        new RunCursor(ByteBuffer.wrap(GoldenBytes.read("entry/records_many_waiting_keys")));
    for (ControlRun expected : runs) {
      assertThat(run.nextRun()).isTrue();
      assertThat(run.control()).isEqualTo(expected);
    }
  }

  @Test
  void shouldWriteAndReadTheGoldenBytesOfAClosedAndEvictedProducer() {
    ProducerId pod = ProducerId.of("pod");
    List<ControlRun> runs =
        List.of(
            new ControlRun.Registration(pod, 0, ClientNonces.open(-1)),
            new ControlRun.Registration(pod, 3, ClientNonces.closed(5)),
            new ControlRun.Eviction(pod, 4, 5));

    GoldenBytes.assertGolden(
        "entry/records_eviction", SampleEntries.controlRuns(runs), WHEN_CHANGED);
    RunCursor run = new RunCursor(ByteBuffer.wrap(GoldenBytes.read("entry/records_eviction")));
    for (ControlRun expected : runs) {
      assertThat(run.nextRun()).isTrue();
      assertThat(run.control()).isEqualTo(expected);
    }
  }

  /** This run is sent to the leader, but never stored. */
  @Test
  void shouldWriteAndReadTheGoldenBytesOfAConditionalRun() {
    EntryDraft draft = new EntryDraft(0);
    Message debit = Message.ofText("-5").withTextKey("a").withTextHeader("raftlog-append-id", "t1");
    Message credit = Message.ofText("+5").withTextKey("b");
    draft.appendAttempt(RunKind.CONDITIONAL, 300, RecordBodies.ofMessages(List.of(debit, credit)));

    GoldenBytes.assertGolden("wire/conditional_run", draft.finish(), WHEN_CHANGED);
    RunCursor run = new RunCursor(ByteBuffer.wrap(GoldenBytes.read("wire/conditional_run")));
    assertThat(run.nextRun()).isTrue();
    assertThat(run.kind()).isEqualTo(RunKind.CONDITIONAL);
    assertThat(run.producer()).isEqualTo(ProducerId.of("raftlog-events"));
    assertThat(run.firstSequence()).as("the checked offset").isEqualTo(300);
    assertThat(run.listLength(run.recordsFrom())).isEqualTo(2);
    assertThat(run.key(run.recordsFrom())).isEqualTo(debit.key());
    assertThat(run.nextRun()).isFalse();
  }

  /** This run is sent to the leader, but never stored. */
  @Test
  void shouldWriteAndReadTheGoldenBytesOfARequest() {
    GoldenBytes.assertGolden("wire/request_run", attempt(RunKind.REQUEST), WHEN_CHANGED);
    ByteBuffer golden = ByteBuffer.wrap(GoldenBytes.read("wire/request_run"));
    RunCursor run = new RunCursor(golden);
    assertThat(run.nextRun()).isTrue();
    assertThat(run.kind()).isEqualTo(RunKind.REQUEST);
    assertThat(run.firstSequence()).as("the checked offset").isEqualTo(300);
  }

  private static ByteBuffer attempt(RunKind kind) {
    EntryDraft draft = new EntryDraft(0);
    Message order = Message.ofText("tea").withTextKey("a").withTextHeader("raftlog-append-id", "r");
    draft.appendAttempt(kind, 300, RecordBodies.ofMessages(List.of(order)));
    return draft.finish();
  }

  @Test
  void shouldWriteAndReadTheGoldenBytesOfSeeks() {
    SubscriptionId group = SubscriptionId.of("mails");
    List<ControlRun> seeks =
        List.of(
            new ControlRun.Seek(0, 7, group, ControlRun.Seek.Mode.SLICE, 256, 1),
            new ControlRun.Seek(3, 8, group, ControlRun.Seek.Mode.MOVE, 0, 2),
            new ControlRun.Seek(4, 9, group, ControlRun.Seek.Mode.SKIP, 0, 3),
            new ControlRun.Seek(5, 10, group, ControlRun.Seek.Mode.REMOVE, 0, 0));

    GoldenBytes.assertGolden("entry/records_seek", SampleEntries.controlRuns(seeks), WHEN_CHANGED);
    RunCursor run = new RunCursor(ByteBuffer.wrap(GoldenBytes.read("entry/records_seek")));
    for (ControlRun seek : seeks) {
      assertThat(run.nextRun()).isTrue();
      assertThat(run.control()).isEqualTo(seek);
    }
  }

  @Test
  void shouldWriteAndReadTheGoldenBytesOfARewind() {
    ControlRun rewind =
        new ControlRun.Seek(3, 8, SubscriptionId.of("mails"), ControlRun.Seek.Mode.REWIND, 0, 2);

    GoldenBytes.assertGolden(
        "entry/records_rewind", SampleEntries.controlRuns(List.of(rewind)), WHEN_CHANGED);
    RunCursor run = new RunCursor(ByteBuffer.wrap(GoldenBytes.read("entry/records_rewind")));
    assertThat(run.nextRun()).isTrue();
    assertThat(run.kind()).isEqualTo(RunKind.REWIND);
    assertThat(run.control()).isEqualTo(rewind);
  }

  /** LZ4 codecs write different blocks, so the golden block replaces the written block. */
  @Test
  void shouldWriteAndDecompressTheGoldenBytesOfACompressedEntry() {
    ByteBuffer plain = SampleEntries.repetitiveRecords();
    ByteBuffer golden = ByteBuffer.wrap(GoldenBytes.read("entry/records_compressed"));
    ByteBuffer written = SampleEntries.compressed(plain);
    int blockAt = written.limit() - Lz4.tryCompress(plain, plain.limit(), 0, plain.limit()).length;

    ByteBuffer withGoldenBlock =
        ByteBuffer.wrap(SampleEntries.bytes(golden)).put(0, written, 0, blockAt);
    EntryLayout.putHeader(
        withGoldenBlock,
        EntryLayout.header(written).withLength(golden.limit()),
        EntryLayout.COMPRESSED_VERSION);

    GoldenBytes.assertGolden("entry/records_compressed", withGoldenBlock, WHEN_CHANGED);
    assertThat(CompressedEntry.decompress(EntryLayout.header(golden), golden)).isEqualTo(plain);
    assertThat(CompressedEntry.decompress(EntryLayout.header(written), written)).isEqualTo(plain);
    assertThat(EntryLayout.isCompressed(written)).isTrue();
  }

  @ParameterizedTest
  @EnumSource
  void shouldReadTheGoldenHeader(EntryKind kind) {
    // given
    byte[] golden = GoldenBytes.read(file(kind));

    // when
    EntryHeader header = EntryLayout.header(ByteBuffer.wrap(golden));

    // then
    int recordCount = kind == EntryKind.RECORDS ? 4 : 0;
    assertThat(header)
        .as(WHEN_CHANGED)
        .isEqualTo(
            new EntryHeader(
                kind,
                golden.length,
                recordCount,
                0x0102030405060708L,
                7,
                0x1112131415161718L,
                1_700_000_000_123L,
                5_000_000_000L));
    assertThat(header.endOffset()).isEqualTo(0x1112131415161718L + recordCount);
  }

  @Test
  void shouldReadTheGoldenMemberships() {
    assertThat(membershipIn("entry/membership")).isEqualTo(SampleEntries.membership());
    assertThat(membershipIn("entry/membership_joint")).isEqualTo(SampleEntries.jointMembership());
  }

  private static Membership membershipIn(String resource) {
    ByteBuffer entry = ByteBuffer.wrap(GoldenBytes.read(resource));
    Membership membership = Extent.of(EntryLayout.header(entry), entry).membership();
    assertThat(membership).as(WHEN_CHANGED).isNotNull();
    return membership;
  }

  private static String file(EntryKind kind) {
    return "entry/" + kind.name().toLowerCase(Locale.ROOT);
  }

  @Test
  void shouldWriteAndReadTheGoldenBytesOfPausesAndReslicing() {
    SubscriptionId group = SubscriptionId.of("mails");
    List<ControlRun> seeks =
        List.of(
            new ControlRun.Seek(1, 2, group, ControlRun.Seek.Mode.PAUSE, 0, 0),
            new ControlRun.Seek(3, 4, group, ControlRun.Seek.Mode.RESUME, 0, 0),
            new ControlRun.Seek(5, 6, group, ControlRun.Seek.Mode.RESLICE, 7, 0));

    GoldenBytes.assertGolden(
        "entry/records_group_marks", SampleEntries.controlRuns(seeks), WHEN_CHANGED);
    RunCursor run = new RunCursor(ByteBuffer.wrap(GoldenBytes.read("entry/records_group_marks")));
    assertThat(seeks).allMatch(seek -> run.nextRun() && run.control().equals(seek));
  }
}
