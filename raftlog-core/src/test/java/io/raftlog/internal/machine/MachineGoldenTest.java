package io.raftlog.internal.machine;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.Header;
import io.raftlog.LogRecord;
import io.raftlog.StateMachine;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Holds the stored formats of state machines to their documentation. */
class MachineGoldenTest {
  private static final String SNAPSHOT =
      "01 00000001 0001 72 0000000000000007 ba7816bf8f01cfea 000000000000000c 00000001 2a ff";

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
    Header request =
        new Header(
            "raftlog.request",
            ByteBuffer.wrap(hex("0000000000000009 00000001 0000000000000001 72")));
    applied.apply(record("616263", request), 3, false);
    MachineState<OneByte> loaded = new MachineState<>(OneByte::new);
    loaded.load(new ByteArrayInputStream(hex(SNAPSHOT)));

    for (MachineState<OneByte> state : List.of(applied, loaded)) {
      ByteArrayOutputStream saved = new ByteArrayOutputStream();
      state.save(saved);
      assertThat(saved.toByteArray()).isEqualTo(hex(SNAPSHOT));
    }
  }

  @Test
  void shouldReadEachKindOfSignal() {
    List<String> kinds =
        List.of(
            "TICK", "BEGIN", "PART", "END", "SAVING", "SKIP_INTENT", "SKIP", "COMPARE", "CHECKSUM");
    for (int i = 0; i < kinds.size(); i++) {
      assertThat(Signal.decode(record("0" + (i + 1) + "0000000000000005 ab")))
          .isEqualTo(new Signal(Signal.Kind.valueOf(kinds.get(i)), 5, ByteBuffer.wrap(hex("ab"))));
    }
  }

  private static LogRecord record(String payload, Header... headers) {
    return new LogRecord(7, 0, "p", 0, null, List.of(headers), ByteBuffer.wrap(hex(payload)));
  }

  private static byte[] hex(String digits) {
    return HexFormat.of().parseHex(digits.replace(" ", ""));
  }
}
