package io.raftlog.internal.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlog.NodeId;
import io.raftlog.internal.cluster.catalog.LogTemplate;
import io.raftlog.internal.format.entry.Fields;
import io.raftlog.internal.format.entry.LogSettings;
import io.raftlog.internal.format.entry.MalformedEntryException;
import io.raftlog.internal.format.entry.Member;
import io.raftlog.internal.format.entry.Membership;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Members of different builds exchange these bytes, so they must never change. */
class DeclaredLogTest {
  private static final LogTemplate OPTIONS =
      new LogTemplate(
          List.of(7L),
          new Membership(
              List.of(new Member(new NodeId("none"), new UUID(0, 0))),
              List.of(),
              new LogSettings(2, 3)));
  private static final String OPTIONS_HEX =
      "0000000100000000000000070026000000020000000000000003"
          + "000100046e6f6e65000000000000000000000000000000000000";
  private static final String GOLDEN =
      "00000003"
          + ("000161010000" + OPTIONS_HEX)
          + ("000162000001" + OPTIONS_HEX)
          + ("000163010100" + OPTIONS_HEX);
  private static final List<DeclaredLog> LOGS =
      List.of(
          new DeclaredLog("a", true, false, false, OPTIONS),
          new DeclaredLog("b", false, false, true, OPTIONS),
          new DeclaredLog("c", true, true, false, OPTIONS));

  @Test
  void shouldWriteTheGoldenBytes() {
    ByteBuffer body = DeclaredLog.encode(LOGS);
    byte[] bytes = new byte[body.remaining()];
    body.get(bytes);

    assertThat(HexFormat.of().formatHex(bytes)).isEqualTo(GOLDEN);
  }

  @Test
  void shouldReadTheGoldenBytesAndIgnoreLaterFields() {
    assertThat(DeclaredLog.decode(ByteBuffer.wrap(HexFormat.of().parseHex(GOLDEN + "ff"))))
        .isEqualTo(LOGS);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "a/b", "_raftlog.catalog"})
  void shouldRejectANameThatNoBuilderAccepts(String name) {
    byte[] body =
        Fields.encode(
            out -> {
              out.writeInt(1);
              out.writeUTF(name);
              out.write(new byte[3]);
              OPTIONS.write(out);
            });

    assertThatThrownBy(() -> DeclaredLog.decode(ByteBuffer.wrap(body)))
        .isInstanceOf(MalformedEntryException.class)
        .hasMessageContaining("name");
  }
}
