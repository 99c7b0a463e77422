package io.raftlog.internal.format.entry;

import io.raftlog.internal.shared.Buffers;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.UUID;

/**
 * Encodes and decodes small data structures, such as the cluster's metadata, as a series of
 * big-endian fields.
 */
public final class Fields {
  private Fields() {}

  /** Writes a whole value. */
  public interface Output {
    void write(DataOutputStream out) throws IOException;
  }

  /** Writes an element of a list. */
  public interface Writer<T> {
    void write(T value, DataOutputStream out) throws IOException;
  }

  /** Reads a value. */
  public interface Reader<T> {
    T read(DataInputStream in) throws IOException;
  }

  public static byte[] encode(Output value) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try {
      value.write(new DataOutputStream(bytes));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return bytes.toByteArray();
  }

  /**
   * Reads a value, and ignores the bytes after it. The buffer's position is not changed.
   *
   * @throws MalformedEntryException when the bytes are not such a value
   */
  public static <T> T decode(ByteBuffer from, Reader<T> reader) {
    byte[] bytes = Buffers.bytesOf(from);
    try {
      return reader.read(new DataInputStream(new ByteArrayInputStream(bytes)));
    } catch (IOException | IllegalArgumentException | IndexOutOfBoundsException e) {
      throw new MalformedEntryException("malformed fields: " + e);
    }
  }

  public static <T> void writeList(Collection<T> values, Writer<T> writer, DataOutputStream out)
      throws IOException {
    out.writeInt(values.size());
    for (T value : values) {
      writer.write(value, out);
    }
  }

  public static <T> List<T> readList(DataInputStream in, Reader<T> reader) throws IOException {
    List<T> values = new ArrayList<>();
    for (int count = in.readInt(); count > 0; count--) {
      values.add(reader.read(in));
    }
    return List.copyOf(values);
  }

  public static void writeUuid(UUID id, DataOutputStream out) throws IOException {
    out.writeLong(id.getMostSignificantBits());
    out.writeLong(id.getLeastSignificantBits());
  }

  public static UUID readUuid(DataInputStream in) throws IOException {
    return new UUID(in.readLong(), in.readLong());
  }
}
