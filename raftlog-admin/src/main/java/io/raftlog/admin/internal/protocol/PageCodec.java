package io.raftlog.admin.internal.protocol;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The binary form of a page of records, which the command line requests instead of JSON. Escaping
 * and parsing the payloads as JSON costs several times as much as reading them from the log.
 *
 * <p>The fields follow the order of their record's components. A number is 8 bytes, big-endian. A
 * list is its size and its elements, and a string is its length and its UTF-8. All numbers that may
 * be null are non-negative, so -1 stands for null, also as a length. A key has a leading 0 if it is
 * null, and 1 otherwise.
 */
public final class PageCodec {
  /**
   * The value of the headers {@code Accept} and {@code Content-Type}. A changed layout needs a new
   * value, so that different releases use JSON with each other.
   */
  public static final String MEDIA_TYPE = "application/vnd.raftlog.page.v1";

  private static final long NULL = -1;

  /** The maximum size of one write, for which the JDK keeps a direct buffer in each thread. */
  private static final int WRITE_BYTES = 64 << 10;

  private PageCodec() {}

  /** Returns the number of bytes that {@link #write} writes, without keeping them in memory. */
  public static int length(RecordView.Page page) throws IOException {
    DataOutputStream counter = new DataOutputStream(OutputStream.nullOutputStream());
    write(page, new Encoder(counter));
    return counter.size();
  }

  /** Writes a page, and closes the stream. */
  public static void write(RecordView.Page page, OutputStream target) throws IOException {
    DataOutputStream stream = new DataOutputStream(new BufferedOutputStream(target, WRITE_BYTES));
    write(page, new Encoder(stream));
    stream.close();
  }

  private static void write(RecordView.Page page, Encoder out) throws IOException {
    out.number(page.records().size());
    for (RecordView record : page.records()) {
      out.record(record);
    }
    out.optionalNumber(page.fromOffset());
    out.number(page.nextOffset());
    out.number(page.startOffset());
    out.number(page.endOffset());
    out.optionalNumber(page.trimmedUntilMillis());
  }

  /**
   * Reads a page.
   *
   * @throws IOException if the bytes are not a complete page
   */
  public static RecordView.Page read(byte[] bytes) throws IOException {
    ByteBuffer in = ByteBuffer.wrap(bytes);
    try {
      List<RecordView> records = new ArrayList<>();
      for (long left = in.getLong(); left > 0; left--) {
        records.add(record(in));
      }
      return new RecordView.Page(
          records,
          optionalNumber(in),
          in.getLong(),
          in.getLong(),
          in.getLong(),
          optionalNumber(in));
    } catch (BufferUnderflowException e) {
      throw new IOException("malformed response: the page of records is incomplete", e);
    }
  }

  private static RecordView record(ByteBuffer in) {
    long offset = in.getLong();
    long timestamp = in.getLong();
    String producer = string(in, in.getLong());
    long sequence = in.getLong();
    Bytes key = in.getLong() == 0 ? null : bytes(in);
    List<HeaderView> headers = new ArrayList<>();
    for (long left = in.getLong(); left > 0; left--) {
      headers.add(new HeaderView(string(in, in.getLong()), bytes(in)));
    }
    return new RecordView(offset, timestamp, producer, sequence, key, headers, bytes(in));
  }

  private static Bytes bytes(ByteBuffer in) {
    String text = optionalString(in);
    String base64 = optionalString(in);
    long size = in.getLong();
    return new Bytes(text, base64, size == NULL ? null : Integer.valueOf((int) size));
  }

  private static @Nullable String optionalString(ByteBuffer in) {
    long length = in.getLong();
    return length == NULL ? null : string(in, length);
  }

  private static String string(ByteBuffer in, long length) {
    if (length < 0 || length > in.remaining()) {
      throw new BufferUnderflowException();
    }
    int start = in.position();
    in.position(start + (int) length);
    return new String(in.array(), in.arrayOffset() + start, (int) length, UTF_8);
  }

  private static @Nullable Long optionalNumber(ByteBuffer in) {
    long number = in.getLong();
    return number == NULL ? null : Long.valueOf(number);
  }

  private record Encoder(DataOutputStream stream) {
    void record(RecordView record) throws IOException {
      number(record.offset());
      number(record.timestamp());
      string(record.producer());
      number(record.sequence());
      Bytes key = record.key();
      number(key == null ? 0 : 1);
      if (key != null) {
        bytes(key);
      }
      number(record.headers().size());
      for (HeaderView header : record.headers()) {
        string(header.name());
        bytes(header.value());
      }
      bytes(record.payload());
    }

    void bytes(Bytes bytes) throws IOException {
      string(bytes.text());
      string(bytes.base64());
      optionalNumber(bytes.size());
    }

    void string(@Nullable String text) throws IOException {
      if (text == null) {
        number(NULL);
        return;
      }
      byte[] encoded = text.getBytes(UTF_8);
      number(encoded.length);
      for (int from = 0; from < encoded.length; from += WRITE_BYTES) {
        stream.write(encoded, from, Math.min(WRITE_BYTES, encoded.length - from));
      }
    }

    void optionalNumber(@Nullable Number value) throws IOException {
      number(value == null ? NULL : value.longValue());
    }

    void number(long value) throws IOException {
      stream.writeLong(value);
    }
  }
}
