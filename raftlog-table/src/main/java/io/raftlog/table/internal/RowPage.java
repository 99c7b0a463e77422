package io.raftlog.table.internal;

import java.io.DataInputStream;
import java.io.IOException;
import java.util.List;

/** The result of listing keys: rows in key order, and whether more rows have the prefix. */
public record RowPage(List<Row> rows, boolean hasMore) {
  byte[] encode() {
    return Fields.encode(
        out -> {
          Row.writeAll(rows, out);
          out.writeBoolean(hasMore);
        });
  }

  static RowPage read(DataInputStream in) throws IOException {
    return new RowPage(Row.readAll(in), in.readBoolean());
  }
}
