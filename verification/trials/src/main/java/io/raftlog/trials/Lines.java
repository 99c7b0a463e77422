package io.raftlog.trials;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftlog.LogOptions;
import io.raftlog.harness.TrialException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/**
 * The lines of a text file as bytes, without their line feeds. The bytes are never decoded, so any
 * encoding works. Immutable.
 */
public final class Lines {
  private static final int SAMPLE_LINES = 2_000;
  private static final long SAMPLE_SEED = 20_261_121;
  private static final List<String> PAGES = List.of("/", "/prices", "/order", "/blog/raft", "/a b");
  private static final List<Integer> STATUSES = List.of(200, 200, 200, 200, 200, 206, 304, 404);
  private static final int MAX_LINE_BYTES = LogOptions.DEFAULT_MAX_PAYLOAD_BYTES;

  private final String name;
  private final ByteBuffer bytes;

  /** The byte position at which each line starts, followed by the length of the file. */
  private final int[] starts;

  private final boolean hasNulBytes;

  private Lines(String name, ByteBuffer bytes) {
    this.name = name;
    this.bytes = bytes;
    int[] found = new int[1024];
    int count = 0;
    int start = 0;
    boolean nul = false;
    for (int i = 0; i < bytes.limit(); i++) {
      byte current = bytes.get(i);
      nul |= current == 0;
      if (current == '\n' || i == bytes.limit() - 1) {
        if (count + 2 > found.length) {
          found = Arrays.copyOf(found, 2 * found.length);
        }
        found[count++] = start;
        start = i + 1;
      }
    }
    found[count] = start;
    this.starts = Arrays.copyOf(found, count + 1);
    this.hasNulBytes = nul;
  }

  /** Generates a deterministic sample that resembles a web server's access log. */
  public static Lines sample() {
    SplittableRandom random = new SplittableRandom(SAMPLE_SEED);
    StringBuilder log = new StringBuilder();
    for (int i = 0; i < SAMPLE_LINES; i++) {
      log.append(
          String.format(
              Locale.ROOT,
              "192.0.2.%d - - [21/Nov/2026:%02d:%02d:%02d +0000] \"GET %s HTTP/1.1\" %d %d \"-\" \"-\"\n",
              random.nextInt(1, 255),
              i / 3600 % 24,
              i / 60 % 60,
              i % 60,
              PAGES.get(random.nextInt(PAGES.size())),
              STATUSES.get(random.nextInt(STATUSES.size())),
              random.nextInt(100_000)));
    }
    return new Lines("a sample", ByteBuffer.wrap(log.toString().getBytes(UTF_8)));
  }

  /** Returns the lines of a file, or the sample when no file is named. */
  public static Lines ofFileOrSample(@Nullable String file) {
    try {
      return file == null ? sample() : of(Path.of(file));
    } catch (InvalidPathException e) {
      throw new TrialException("input is not the name of a file: " + e.getMessage(), e);
    }
  }

  /**
   * Memory-maps a file and returns its lines. The file must not change afterwards.
   *
   * @throws TrialException if the file cannot be published; the message says why
   */
  public static Lines of(Path file) {
    Path absolute = file.toAbsolutePath();
    if (Files.notExists(file)) {
      throw new TrialException("input " + absolute + " does not exist");
    }
    if (!Files.isRegularFile(file)) {
      throw new TrialException("input " + absolute + " is not a regular file");
    }
    Lines lines = new Lines(file.toString(), map(file, absolute));
    if (lines.count() == 0) {
      throw new TrialException("input " + absolute + " is empty: there is nothing to publish");
    }
    lines.checkLengths(absolute);
    return lines;
  }

  private static ByteBuffer map(Path file, Path absolute) {
    try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ)) {
      if (channel.size() > Integer.MAX_VALUE) {
        throw new TrialException(
            "input " + absolute + " has " + channel.size() + " bytes; at most 2 GiB are possible");
      }
      return channel.map(FileChannel.MapMode.READ_ONLY, 0, channel.size());
    } catch (IOException e) {
      throw new TrialException("input " + absolute + " cannot be read: " + e, e);
    }
  }

  private void checkLengths(Path absolute) {
    for (int i = 0; i < count(); i++) {
      int length = end(i) - starts[i];
      if (length > MAX_LINE_BYTES) {
        throw new TrialException(
            "input "
                + absolute
                + ": line "
                + (i + 1)
                + " has "
                + length
                + " bytes, but a record holds at most "
                + MAX_LINE_BYTES
                + (hasNulBytes ? "; and this does not seem to be a text file" : ""));
      }
    }
  }

  public String name() {
    return name;
  }

  public int count() {
    return starts.length - 1;
  }

  /**
   * Whether the file contains NUL bytes, and so is probably not text. Its lines can be published
   * nevertheless.
   */
  public boolean hasNulBytes() {
    return hasNulBytes;
  }

  /** Returns a copy of a line. Line numbers start at 0, and wrap around after the last line. */
  public byte[] line(long number) {
    int i = (int) (number % count());
    byte[] line = new byte[end(i) - starts[i]];
    bytes.get(starts[i], line);
    return line;
  }

  /** Returns the end of a line, without its line feed. The last line may have none. */
  private int end(int i) {
    int end = starts[i + 1];
    return bytes.get(end - 1) == '\n' ? end - 1 : end;
  }
}
