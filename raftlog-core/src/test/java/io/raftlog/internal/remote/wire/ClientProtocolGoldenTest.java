package io.raftlog.internal.remote.wire;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.DescriptorProtos.DescriptorProto;
import io.raftlog.Header;
import io.raftlog.LogRecord;
import io.raftlog.Message;
import io.raftlog.ReadResult;
import io.raftlog.internal.events.ConditionalAppend;
import io.raftlog.internal.events.RequestBatch;
import io.raftlog.internal.format.entry.ControlRun;
import io.raftlog.internal.format.entry.SubscriptionId;
import io.raftlog.internal.remote.proto.Hello;
import io.raftlog.internal.remote.proto.Reply;
import io.raftlog.internal.remote.proto.Request;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.OptionalLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Released clients and members rely on each field and constant of client.proto. New ones may come.
 */
class ClientProtocolGoldenTest {
  @Test
  void shouldKeepTheNumberAndTypeOfEveryReleasedField() throws IOException {
    List<String> present =
        Request.getDescriptor().getFile().toProto().getMessageTypeList().stream()
            .flatMap(message -> lines("", message))
            .toList();

    try (InputStream golden = getClass().getResourceAsStream("/golden/client-fields.txt")) {
      List<String> released =
          new String(golden.readAllBytes(), StandardCharsets.UTF_8).lines().toList();

      assertThat(released).hasSizeGreaterThan(100);
      assertThat(present).containsAll(released);
    }
  }

  @Test
  void shouldKeepTheBytesOfTheLevelsInTheHandshake() {
    Hello hello = Hello.newBuilder().setFeatureLevel(17).build();
    Reply welcome = Reply.newBuilder().setFeatureLevel(17).setWelcome("n1").build();

    assertThat(HexFormat.of().formatHex(hello.toByteArray())).isEqualTo("3011");
    assertThat(HexFormat.of().formatHex(welcome.toByteArray())).isEqualTo("2811" + "52026e31");
  }

  @Test
  void shouldKeepTheLayoutOfPackedRecords() {
    List<LogRecord> records =
        List.of(
            new LogRecord(
                300, 5, "p", 2, utf8("k"), List.of(new Header("h", utf8("v"))), utf8("one")),
            new LogRecord(302, 4, "p", 3, null, List.of(), utf8("")));
    ByteString golden = ByteString.fromHex("ac020a04017003016b01680176036f6e65" + "020102000000");

    assertThat(PackedRecords.pack(new ReadResult(records, 303, 0, 303), 1_000).getPacked())
        .isEqualTo(golden);
    assertThat(PackedRecords.unpack(golden)).isEqualTo(records);
  }

  @Test
  void shouldKeepTheBytesOfAKeyRequest() {
    ConditionalAppend append = ConditionalAppend.ofRequest("id", "", Message.ofText("one"));
    Request request =
        Request.newBuilder()
            .setKeyRequest(
                KeyMessages.encode(new RequestBatch(List.of(append), OptionalLong.of(300))))
            .build();

    assertThat(HexFormat.of().formatHex(request.toByteArray()))
        .isEqualTo("c2011c0a02696412130000000ab151e74102000000026964006f6e6518ac02");
  }

  @Test
  void shouldKeepTheBytesOfABatchOfRequestsAndItsOutcome() {
    ConditionalAppend append = ConditionalAppend.ofRequest("id", "", Message.ofText("one"));
    RequestBatch batch = new RequestBatch(List.of(append, append), OptionalLong.of(300));
    String record = "130000000ab151e74102000000026964006f6e65";

    assertThat(HexFormat.of().formatHex(KeyMessages.encode(batch).toByteArray()))
        .isEqualTo("0a02696412" + record + "18ac02" + "22026964" + "2a" + record);
    assertThat(HexFormat.of().formatHex(KeyMessages.encode(batch, new long[] {7, 3}).toByteArray()))
        .isEqualTo("1a020703");
  }

  @Test
  void shouldKeepTheBytesOfAnIntendedChange() {
    Request request =
        Request.newBuilder()
            .setOffsetAt(Long.MAX_VALUE)
            .setIntendedChange(
                Controls.describe(SubscriptionId.of("g"), ControlRun.Seek.Mode.REMOVE))
            .build();

    assertThat(HexFormat.of().formatHex(request.toByteArray()))
        .isEqualTo("2a050808120167" + "8801ffffffffffffffff7f");
  }

  private static ByteBuffer utf8(String text) {
    return StandardCharsets.UTF_8.encode(text);
  }

  private static Stream<String> lines(String outer, DescriptorProto message) {
    String prefix = outer + message.getName() + ".";
    Stream<String> fields =
        message.getFieldList().stream()
            .map(
                field ->
                    "%s%s %s %s %s%s"
                        .formatted(
                            prefix,
                            field.getName(),
                            field.getNumber(),
                            field.getLabel(),
                            field.getType(),
                            field.getTypeName()));
    Stream<String> constants =
        message.getEnumTypeList().stream()
            .flatMap(type -> type.getValueList().stream())
            .map(value -> prefix + value.getName() + " " + value.getNumber());
    Stream<String> nested =
        message.getNestedTypeList().stream().flatMap(inner -> lines(prefix, inner));
    Stream<String> reserved =
        message.getReservedRangeList().stream()
            .map(range -> prefix + "reserved " + range.getStart());
    return Stream.of(fields, constants, reserved, nested).flatMap(part -> part);
  }
}
