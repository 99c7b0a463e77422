package io.raftlog.admin;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.OutputStream;
import java.io.OutputStreamWriter;
import java.io.Writer;

/**
 * Buffers a response's text, and encodes it as UTF-8. Owned by a request's thread.
 *
 * <p>Gson makes two calls for each escaped character, and a JSON payload has many. {@link
 * java.io.BufferedWriter} would take a lock for each call.
 */
final class ResponseWriter extends Writer {
  static final int BUFFER_CHARS = 8_192;

  private final Writer out;
  private final char[] buffer = new char[BUFFER_CHARS];
  private int size;

  ResponseWriter(OutputStream out) {
    this.out = new OutputStreamWriter(out, UTF_8);
  }

  @Override
  public void write(int c) throws IOException {
    if (size == buffer.length) {
      drain();
    }
    buffer[size++] = (char) c;
  }

  @Override
  public void write(String text, int from, int length) throws IOException {
    if (length > buffer.length - size) {
      drain();
    }
    if (length > buffer.length) {
      out.write(text, from, length);
    } else {
      text.getChars(from, from + length, buffer, size);
      size += length;
    }
  }

  @Override
  public void write(char[] chars, int from, int length) throws IOException {
    drain();
    out.write(chars, from, length);
  }

  private void drain() throws IOException {
    out.write(buffer, 0, size);
    size = 0;
  }

  @Override
  public void flush() throws IOException {
    drain();
    out.flush();
  }

  @Override
  public void close() throws IOException {
    try (out) {
      drain();
    }
  }
}
