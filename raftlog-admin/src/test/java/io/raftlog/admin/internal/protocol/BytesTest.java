package io.raftlog.admin.internal.protocol;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

class BytesTest {
  @Test
  void shouldEncodeValidUtf8AsTextEvenIfItContainsTheReplacementCharacter() {
    for (String text : List.of("", "a\tb\r\n", "é€?", Character.toString(0xFFFD))) {
      Bytes bytes = Bytes.of(ByteBuffer.wrap(text.getBytes(UTF_8)));

      assertThat(bytes).isEqualTo(new Bytes(text, null));
      assertThat(bytes.decode()).isEqualTo(text.getBytes(UTF_8));
    }
  }

  @Test
  void shouldEncodeInvalidUtf8AndControlCharactersAsBase64() {
    for (String hex : List.of("00", "611b", "ff", "e282", "c080", "eda080", "efbfbdff")) {
      byte[] value = HexFormat.of().parseHex(hex);

      Bytes bytes = Bytes.of(ByteBuffer.wrap(value));

      assertThat(bytes.text()).as(hex).isNull();
      assertThat(bytes.decode()).isEqualTo(value);
    }
  }

  @Test
  void shouldRejectAnUnpairedSurrogate() {
    assertThatThrownBy(() -> new Bytes("a" + (char) 0xD83D, null).decode())
        .hasMessageContaining("valid Unicode");
  }
}
