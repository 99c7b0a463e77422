package io.raftlog.table.internal;

import io.raftlog.Codec;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Objects;

/** Encodes the fields that the table's formats share, and checks their limits. */
public final class Fields {
  public static final int MAX_KEY_BYTES = 255;
  public static final int MAX_VALUE_BYTES = 64 << 10;

  /** The first byte of every command, response, query and snapshot. */
  static final int FORMAT = 1;

  /** Writes the fields of one message. */
  interface Writer {
    void write(DataOutputStream out) throws IOException;
  }

  private Fields() {}

  static byte[] encode(Writer fields) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    bytes.write(FORMAT);
    try {
      fields.write(new DataOutputStream(bytes));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return bytes.toByteArray();
  }

  /** Decodes a whole message, or throws {@link IllegalArgumentException}. */
  static <T> T decode(byte[] bytes, Codec.Conversion<DataInputStream, T> fields) {
    DataInputStream in = new DataInputStream(new ByteArrayInputStream(bytes));
    try {
      readFormat(in);
      T message = fields.apply(in);
      if (in.available() > 0) {
        throw new IOException(in.available() + " bytes follow the last field");
      }
      return message;
    } catch (IOException e) {
      throw new IllegalArgumentException(
          "the bytes are not in the format of raftlog-table: " + e, e);
    }
  }

  static void readFormat(DataInputStream in) throws IOException {
    int format = in.readUnsignedByte();
    if (format != FORMAT) {
      throw new IOException(
          "the format is %s, but this version reads only format %s".formatted(format, FORMAT));
    }
  }

  /** Throws {@link IllegalArgumentException} if a key or name is empty, too long or malformed. */
  public static String checkKey(String what, String key) {
    if (utf8(what, key).length == 0) {
      throw new IllegalArgumentException(what + " must not be empty");
    }
    return key;
  }

  /** Encodes text of at most {@link #MAX_KEY_BYTES}; {@code what} names it in an exception. */
  static byte[] utf8(String what, String text) {
    return utf8(what, text, MAX_KEY_BYTES);
  }

  /** Encodes text, or throws {@link IllegalArgumentException} if it is too long or malformed. */
  public static byte[] utf8(String what, String text, int maxBytes) {
    Objects.requireNonNull(text, () -> what + " must not be null");
    // Each character needs at least one byte, so this check avoids encoding a text that is far too
    // long.
    if (text.length() > maxBytes) {
      throw new IllegalArgumentException(
          "%s must have at most %s bytes, but has %s characters"
              .formatted(what, maxBytes, text.length()));
    }
    try {
      byte[] bytes = Codec.TEXT.encode(text);
      checkLength(what, bytes.length, maxBytes);
      return bytes;
    } catch (IOException e) {
      throw new IllegalArgumentException(
          what + " is not valid Unicode: it contains an unpaired surrogate", e);
    }
  }

  static void checkLength(String what, int bytes, int maxBytes) {
    if (bytes < 0 || bytes > maxBytes) {
      throw new IllegalArgumentException(
          "%s must have at most %s bytes, but has %s".formatted(what, maxBytes, bytes));
    }
  }

  static void writeText(String text, DataOutputStream out) throws IOException {
    writeKey(utf8("a key or prefix", text), out);
  }

  /** Writes text that has already been checked and encoded. */
  static void writeKey(byte[] bytes, DataOutputStream out) throws IOException {
    out.writeByte(bytes.length);
    out.write(bytes);
  }

  static String readText(DataInputStream in) throws IOException {
    byte[] bytes = new byte[in.readUnsignedByte()];
    in.readFully(bytes);
    return Codec.TEXT.decode(bytes);
  }

  static void writeValue(byte[] value, DataOutputStream out) throws IOException {
    out.writeInt(value.length);
    out.write(value);
  }

  static byte[] readValue(DataInputStream in) throws IOException {
    int length = in.readInt();
    checkLength("a value", length, MAX_VALUE_BYTES);
    byte[] value = new byte[length];
    in.readFully(value);
    return value;
  }

  @SuppressWarnings("EnumOrdinal") // TableGoldenTest pins the order of the constants
  static void writeConstant(Enum<?> constant, DataOutputStream out) throws IOException {
    out.writeByte(constant.ordinal());
  }

  /** Reads a constant that was stored as its ordinal. */
  static <E> E readConstant(E[] constants, DataInputStream in) throws IOException {
    int code = in.readUnsignedByte();
    if (code >= constants.length) {
      throw new IOException("unknown type " + code);
    }
    return constants[code];
  }
}
