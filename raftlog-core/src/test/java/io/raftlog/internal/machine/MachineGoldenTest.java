package io.raftlog.internal.machine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlog.Answer;
import io.raftlog.Header;
import io.raftlog.LogRecord;
import io.raftlog.StateMachine;
import io.raftlog.StateOptions;
import io.raftlog.internal.format.entry.StoredBodies;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Pins the stored formats of state machines to their documented layout. */
class MachineGoldenTest {
  private static final String SNAPSHOT =
      "01 00000001 0001 72 0000000000000007 ba7816bf8f01cfea 000000000000000c 00000001 2a ff";

  /**
   * A snapshot with an applied and a skipped request. The second id is in Java's modified UTF-8.
   */
  private static final String SNAPSHOT_WITH_SKIP =
      """
      01 00000002
      0001 72 0000000000000007 ba7816bf8f01cfea 000000000000000c 00000001 2a
      0008 c3a9 eda0bd edb880 0000000000000008 18ac3e7343f01689 000000000000000d ffffffff
      ff
      """;

  private static final String LIMITS = "0000000000000009 00000002 0000000000000400";
  private static final String ID = "é😀";
  private static final String ID_IN_UTF8 = "c3a9 f09f9880";

  private static final class OneByte implements StateMachine {
    @Override
    public byte[] apply(LogRecord command) {
      return new byte[] {42};
    }

    @Override
    public void save(DataOutputStream out) throws IOException {
      out.write(0xff);
    }

    @Override
    public void load(DataInputStream in) throws IOException {
      assertThat(in.read()).isEqualTo(0xff);
    }
  }

  @Test
  void shouldSaveAndLoadARequestAsDocumented() throws IOException {
    MachineState<OneByte> applied = new MachineState<>(OneByte::new);
    applied.apply(record(7, "616263", request("72")), 3, false);
    MachineState<OneByte> loaded = new MachineState<>(OneByte::new);
    loaded.load(new ByteArrayInputStream(hex(SNAPSHOT)));

    for (MachineState<OneByte> state : List.of(applied, loaded)) {
      assertThat(saved(state)).isEqualTo(hex(SNAPSHOT));
    }
  }

  @Test
  void shouldSaveAnAnsweredAndASkippedRequest() throws IOException {
    MachineState<OneByte> state = new MachineState<>(OneByte::new);
    state.apply(record(7, "616263", request("72")), 3, false);
    state.apply(record(8, "64", request(ID_IN_UTF8)), 4, true);

    assertThat(saved(state)).isEqualTo(hex(SNAPSHOT_WITH_SKIP));
  }

  @Test
  void shouldRepeatTheOutcomesOfLoadedRequests() throws IOException {
    MachineState<OneByte> state = new MachineState<>(OneByte::new);
    state.load(new ByteArrayInputStream(hex(SNAPSHOT_WITH_SKIP)));
    CompletableFuture<Answer> answered = new CompletableFuture<>();
    CompletableFuture<Answer> skipped = new CompletableFuture<>();

    state.apply(record(20, "616263", request("72")), 5, false).complete(answered);
    state.apply(record(21, "64", request(ID_IN_UTF8)), 5, false).complete(skipped);

    assertThat(answered).isCompletedWithValue(new Answer(7, new byte[] {42}));
    assertThatThrownBy(skipped::join).hasMessageContaining("skipped");
    assertThat(saved(state)).isEqualTo(hex(SNAPSHOT_WITH_SKIP));
  }

  @Test
  void shouldSaveAndLoadVersionTwoOnceRequestsHaveTheirOwnExpiries() throws IOException {
    byte[] snapshot = hex("02" + SNAPSHOT.substring(2));
    MachineState<OneByte> applied = new MachineState<>(OneByte::new);
    applied.apply(record(7, "616263", request("72")), 3, false);
    applied.requests().useIndividualExpiry();
    MachineState<OneByte> loaded = new MachineState<>(OneByte::new);
    loaded.load(new ByteArrayInputStream(snapshot));

    for (MachineState<OneByte> state : List.of(applied, loaded)) {
      assertThat(saved(state)).isEqualTo(snapshot);
    }
  }

  @Test
  void shouldSaveAndLoadVersionThreeWithScopedRequests() throws IOException {
    byte[] snapshot =
        hex(
            """
        03 00000003
        0001 72 0001 61 0000000000000007 ba7816bf8f01cfea 000000000000000c 00000001 2a
        0001 72 0001 62 0000000000000008 18ac3e7343f01689 000000000000000d 00000001 2a
        0001 73 0000    0000000000000009 18ac3e7343f01689 000000000000000d 00000001 2a
        ff
        """);
    MachineState<OneByte> applied = new MachineState<>(OneByte::new);
    applied.apply(record(7, "616263", request("72"), scope("61")), 3, false);
    applied.apply(record(8, "64", request("72"), scope("62")), 4, false);
    applied.apply(
        record(9, "64", header("0000000000000009 00000003 0000000000000400 73")), 4, false);
    MachineState<OneByte> loaded = new MachineState<>(OneByte::new);
    loaded.load(new ByteArrayInputStream(snapshot));

    for (MachineState<OneByte> state : List.of(applied, loaded)) {
      assertThat(saved(state)).isEqualTo(snapshot);
      assertThat(state.requests().bytes()).isEqualTo(264);
      state.requests().advanceTo(13);
      assertThat(state.requests().knows(new RequestId("r", "a"))).isFalse();
      assertThat(state.requests().knows(RequestId.shared("r"))).isTrue();
      state.requests().advanceTo(14);
      assertThat(state.requests().knows(RequestId.shared("r"))).isFalse();
      assertThat(saved(state)).isEqualTo(hex("03 00000000 ff"));
    }
  }

  @Test
  void shouldWriteAndReadTheScopeHeader() {
    StateOptions limits =
        StateOptions.DEFAULT
            .withRequestExpiry(Duration.ofNanos(9))
            .withMaxRequests(2)
            .withMaxRequestBytes(0x400);
    RequestId id = new RequestId("r", ID);
    String first = "0f 726166746c6f672e72657175657374 00000015" + LIMITS + "72";
    String second = "0d 726166746c6f672e73636f7065 00000006" + ID_IN_UTF8;

    assertThat(StoredBodies.only(Request.encode(id, hex("64"), limits)))
        .isEqualTo(hex("ffffffff 02" + first + second + "64"));
    assertThat(Request.of(record(7, "64", request("72"), scope(ID_IN_UTF8))))
        .isEqualTo(new Request(id, 9, 2, 0x400));
  }

  @Test
  void shouldTreatATickWithAnUnknownSignalAsAPlainTick() {
    Signal signal = Signal.decode(record(7, "01 0000000000000000 7f 0000000000000001"));

    assertThat(signal.kind()).isEqualTo(Signal.Kind.TICK);
  }

  @Test
  void shouldWriteAndReadTheRequestHeader() {
    StateOptions limits =
        StateOptions.DEFAULT
            .withRequestExpiry(Duration.ofSeconds(90))
            .withMaxRequests(0x010203)
            .withMaxRequestBytes(0x04050607);
    String value = "00000014f46b0400 00010203 0000000004050607" + ID_IN_UTF8;
    String noKeyAndOneHeader = "ffffffff 01 0f 726166746c6f672e72657175657374 0000001a";

    assertThat(StoredBodies.only(Request.encode(RequestId.shared(ID), hex("616263"), limits)))
        .isEqualTo(hex(noKeyAndOneHeader + value + "616263"));
    assertThat(Request.of(record(7, "616263", header(value))))
        .isEqualTo(new Request(RequestId.shared(ID), 90_000_000_000L, 0x010203, 0x04050607));
  }

  @ParameterizedTest
  @CsvSource({
    "TICK, 01",
    "BEGIN, 02",
    "PART, 03",
    "END, 04",
    "SAVING, 05",
    "SKIP_INTENT, 06",
    "SKIP, 07",
    "COMPARE, 08",
    "CHECKSUM, 09",
    "CONFIRMATION, 01 0000000000000000 0a",
    "SAVE_FAILED, 01 0000000000000000 0b",
    "SAVE_HANGS, 01 0000000000000000 0c",
    "RELOAD, 0d",
    "OWN_EXPIRIES, 0e",
    "SCOPED_REQUESTS, 0f"
  })
  void shouldWriteAndReadEachKindOfSignal(Signal.Kind kind, String code) {
    for (String body : List.of("", "abcd")) {
      Signal signal = new Signal(kind, 0x1112131415161718L, ByteBuffer.wrap(hex(body)));
      String payload = code + "1112131415161718" + body;

      assertThat(StoredBodies.only(signal.encode())).isEqualTo(hex(payload));
      assertThat(Signal.decode(record(7, payload))).isEqualTo(signal);
    }
  }

  private static byte[] saved(MachineState<OneByte> state) throws IOException {
    ByteArrayOutputStream saved = new ByteArrayOutputStream();
    state.save(saved);
    return saved.toByteArray();
  }

  private static Header request(String id) {
    return header(LIMITS + id);
  }

  private static Header scope(String name) {
    return new Header("raftlog.scope", ByteBuffer.wrap(hex(name)));
  }

  private static Header header(String value) {
    return new Header("raftlog.request", ByteBuffer.wrap(hex(value)));
  }

  private static LogRecord record(long offset, String payload, Header... headers) {
    return new LogRecord(offset, 0, "p", 0, null, List.of(headers), ByteBuffer.wrap(hex(payload)));
  }

  private static byte[] hex(String digits) {
    return HexFormat.of().parseHex(digits.replaceAll("\\s", ""));
  }
}
