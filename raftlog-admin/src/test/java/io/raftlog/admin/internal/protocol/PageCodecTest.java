package io.raftlog.admin.internal.protocol;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Arrays;
import java.util.HexFormat;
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

  /** Other releases read these bytes, so a change needs a new {@link PageCodec#MEDIA_TYPE}. */
  @Test
  void shouldKeepTheLayoutOfVersionOne() throws IOException {
    HeaderView header = new HeaderView("h", new Bytes(null, "/w==", null));
    Bytes key = new Bytes("k", null, null);
    RecordView record = new RecordView(5, 6, "p", 7, key, List.of(header), new Bytes("v", null, 9));
    ByteArrayOutputStream written = new ByteArrayOutputStream();

    PageCodec.write(new RecordView.Page(List.of(record), 2L, 6, 3, 8, null), written);

    String golden =
        """
        0000000000000001
        0000000000000005 0000000000000006 0000000000000001 70 0000000000000007
        0000000000000001 0000000000000001 6b ffffffffffffffff ffffffffffffffff
        0000000000000001 0000000000000001 68
        ffffffffffffffff 0000000000000004 2f773d3d ffffffffffffffff
        0000000000000001 76 ffffffffffffffff 0000000000000009
        0000000000000002 0000000000000006 0000000000000003 0000000000000008 ffffffffffffffff
        """;
    assertThat(HexFormat.of().formatHex(written.toByteArray())).isEqualToIgnoringWhitespace(golden);
    assertThat(PageCodec.MEDIA_TYPE).isEqualTo("application/vnd.raftlog.page.v1");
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
