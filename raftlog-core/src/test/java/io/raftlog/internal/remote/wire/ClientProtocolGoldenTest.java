package io.raftlog.internal.remote.wire;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.DescriptorProtos.DescriptorProto;
import io.raftlog.internal.remote.proto.Request;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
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
    return Stream.of(fields, constants, nested).flatMap(part -> part);
  }
}
