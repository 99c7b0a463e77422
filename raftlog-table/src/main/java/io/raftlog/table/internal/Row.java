package io.raftlog.table.internal;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/**
 * A key of the map, or an election. The array is never changed.
 *
 * @param version the offset of the last change plus one, or 0 if the key is absent
 * @param value for an election, an encoded {@link Owner}, or no bytes if nobody owns it
 */
@SuppressWarnings("ArrayRecordComponent") // rows are never compared
public record Row(String key, long version, byte[] value) {
  static final byte[] NO_VALUE = {};

  static Row absent(String key) {
    return new Row(key, 0, NO_VALUE);
  }

  void write(DataOutputStream out) throws IOException {
    Fields.writeKey(key.getBytes(StandardCharsets.UTF_8), out);
    out.writeLong(version);
    Fields.writeValue(value, out);
  }

  static Row read(DataInputStream in) throws IOException {
    return new Row(Fields.readText(in), in.readLong(), Fields.readValue(in));
  }

  static void writeAll(Collection<Row> rows, DataOutputStream out) throws IOException {
    out.writeInt(rows.size());
    for (Row row : rows) {
      row.write(out);
    }
  }

  static List<Row> readAll(DataInputStream in) throws IOException {
    List<Row> rows = new ArrayList<>();
    for (int left = in.readInt(); left > 0; left--) {
      rows.add(read(in));
    }
    return rows;
  }
}
