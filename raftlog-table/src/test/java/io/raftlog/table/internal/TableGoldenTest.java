package io.raftlog.table.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlog.LogRecord;
import io.raftlog.table.internal.Command.Change;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** Pins the stored and transmitted formats. Later versions must keep reading these bytes. */
class TableGoldenTest {
  private static final String OWNER =
      "0000001c 01 0000000000000001 0000000000000002 026e31 000000003b9aca00";
  private static final String ROW = "016b 0000000000000001 00000001 07";
  private static final String ELECTION = "0165 0000000000000003" + OWNER;
  private static final String SNAPSHOT =
      "01 0000000000000005 00000001" + ROW + "00000001" + ELECTION;

  private final TableMachine machine = new TableMachine();
  private long offset;

  @Test
  void shouldWriteCommandsResponsesAndTheSnapshot() throws IOException {
    byte[] owner = new Owner(new UUID(1, 2), "n1", 1_000_000_000).encode();
    apply(
        Command.put("k", Command.ANY_VERSION, new byte[] {7}),
        "01 00 016b ffffffffffffffff 00000001 07",
        "01 00 0000000000000001 00000000");
    apply(
        Command.remove("k", 9),
        "01 01 016b 0000000000000009 00000000",
        "01 01 0000000000000001 00000000");
    apply(
        new Change(Command.Kind.SET_OWNER, "e", 0, owner),
        "01 02 0165 0000000000000000" + OWNER,
        "01 00 0000000000000003" + OWNER);
    apply(new Command.SetLimit(5), "01 03 0000000000000005", "01 00 0000000000000000 00000000");
    apply(
        Command.put("l", 0, new byte[0]),
        "01 00 016c 0000000000000000 00000000",
        "01 02 0000000000000000 00000000");

    ByteArrayOutputStream snapshot = new ByteArrayOutputStream();
    machine.save(new DataOutputStream(snapshot));
    assertThat(snapshot.toByteArray()).isEqualTo(hex(SNAPSHOT));
  }

  @Test
  void shouldLoadTheSnapshotAndAnswerQueries() throws IOException {
    assertThat(machine.answer("max-bytes", hex("01"))).isEqualTo(hex("01 0000000002000000"));

    machine.load(new DataInputStream(new ByteArrayInputStream(hex(SNAPSHOT))));

    assertThat(machine.answer("get", hex("01 016b"))).isEqualTo(hex("01" + ROW));
    assertThat(machine.answer("election", hex("01 0165"))).isEqualTo(hex("01" + ELECTION));
    assertThat(machine.answer("list", hex("01 00 00"))).isEqualTo(hex("01 00000001" + ROW + "00"));
    assertThat(machine.answer("used-bytes", hex("01"))).isEqualTo(hex("01 0000000000000482"));
    assertThat(machine.answer("max-bytes", hex("01"))).isEqualTo(hex("01 0000000000000005"));
  }

  @Test
  void shouldRejectCommandsOfOtherFormats() {
    for (String command :
        List.of(
            "",
            "02 03 0000000000000005",
            "01 03 0000000000000005 00",
            "01 00 016b 0000000000000000 7fffffff",
            "01 02" + ROW)) {
      assertThatThrownBy(() -> Command.CODEC.decode(hex(command)))
          .isInstanceOf(IllegalArgumentException.class);
    }
  }

  private void apply(Command command, String encoded, String response) {
    assertThat(command.encode()).isEqualTo(hex(encoded));
    LogRecord record =
        new LogRecord(offset++, 0, "p", 0, null, List.of(), ByteBuffer.wrap(hex(encoded)));
    assertThat(machine.apply(record)).isEqualTo(hex(response));
  }

  private static byte[] hex(String digits) {
    return HexFormat.of().parseHex(digits.replace(" ", ""));
  }
}
