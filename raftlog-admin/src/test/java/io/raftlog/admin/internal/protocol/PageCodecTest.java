package io.raftlog.admin.internal.protocol;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

class PageCodecTest {
  private static final RecordView FULL =
      new RecordView(
          Long.MAX_VALUE,
          -5,
          "checkout",
          -1,
          new Bytes(null, "AAE="),
          List.of(
              new HeaderView("größe", new Bytes("", null)),
              new HeaderView("type", new Bytes("Or", null, 5))),
          new Bytes("{\"tea\":\"\uD83C\uDF75\"}\n", null));
  private static final RecordView BARE =
      new RecordView(0, 0, "", 0, null, List.of(), new Bytes("", null));

  private static final RecordView LARGE =
      new RecordView(0, 0, "", 0, null, List.of(), new Bytes("größe".repeat(30_000), null));

  private static byte[] encode(RecordView.Page page) throws IOException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    PageCodec.write(page, out);
    assertThat(PageCodec.length(page)).isEqualTo(out.size());
    return out.toByteArray();
  }

  @Test
  void shouldKeepEveryField() throws IOException {
    for (RecordView.Page page :
        List.of(
            new RecordView.Page(List.of(FULL, BARE), 0L, 2, 3, 4, 5L),
            new RecordView.Page(List.of(LARGE), null, 0, 0, 0, null),
            new RecordView.Page(List.of(), null, 0, 0, 0, null))) {
      assertThat(PageCodec.read(encode(page))).isEqualTo(page);
    }
  }

  @Test
  void shouldRejectEveryTruncatedPage() throws IOException {
    byte[] whole = encode(new RecordView.Page(List.of(FULL, BARE), null, 2, 3, 4, null));
    for (int length = 0; length < whole.length; length++) {
      byte[] part = Arrays.copyOf(whole, length);
      assertThatIOException()
          .isThrownBy(() -> PageCodec.read(part))
          .withMessageContaining("malformed response");
    }
  }
}
