package io.raftlog.internal.backup.folder;

import io.raftlog.internal.backup.LogExport;
import io.raftlog.internal.replica.log.Checkpoint;
import io.raftlog.internal.replica.log.LogEntry;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The files of one log, from one history and without a gap. A new chain begins when the log has
 * another formation (it was restored or created again), or when entries were deleted before a run
 * could copy them. The chain occurs in consecutive points from {@link #sequence} on. Thread-safe.
 *
 * <p>A <i>part</i>, {@code FIRST-LAST-DAY-RANDOM.part}, has the entries from FIRST to LAST as they
 * are stored, each after its u32 length. {@code INDEX-INDEX-DAY-RANDOM.checkpoint} has one such
 * block with a {@link Checkpoint}. DAY is the day of {@link Point#ageMillis}. Parts may overlap,
 * because of merging, repairs and concurrent runs, and then have the same entries. Parts may be
 * older than the oldest point, or newer than the newest.
 */
public final class Chain {
  /** The size after which no further entry is added to a part. */
  static final long MAX_PART_BYTES = 256 << 20;

  static final Pattern NAME = Pattern.compile("(.+)_([0-9a-f-]{36})_(\\d+)");
  private static final Pattern FILE =
      Pattern.compile("(\\d{15})-(\\d{15})-(\\d+)-[0-9a-f]+\\.(part|checkpoint)");

  private static final Comparator<File> LAST_FIRST =
      Comparator.comparingLong(File::last).reversed();

  /** A part with the entries from {@code first} to {@code last} inclusive, or a checkpoint. */
  public record File(Path path, long first, long last, long day) {
    public String name() {
      return String.valueOf(path.getFileName());
    }

    /** Reads the whole file, and returns false if it is corrupted, incomplete or missing. */
    public boolean isIntact() throws IOException {
      try {
        FolderFiles.verify(path);
        return true;
      } catch (FolderFiles.CorruptException | NoSuchFileException e) {
        return false;
      }
    }
  }

  private final Path path;
  private final Matcher name;

  Chain(Path path, String name) {
    this.path = path;
    this.name = NAME.matcher(name);
    if (!this.name.matches()) {
      throw new IllegalArgumentException("not the name of a chain: " + name);
    }
  }

  Path path() {
    return path;
  }

  public String name() {
    return name.group();
  }

  public String logId() {
    return name.group(1);
  }

  public String formation() {
    return name.group(2);
  }

  /** The sequence number of the chain's first point, which may have been pruned. */
  public long sequence() {
    return Long.parseLong(name.group(3));
  }

  /** Lists the parts, by ascending first index. {@link FolderFiles#verify} checks one. */
  public List<File> parts() throws IOException {
    return list("part");
  }

  /**
   * Lists the parts from the chain's first readable entry on. A killed merge leaves an incomplete
   * part that outlives the first of its sources, and would otherwise seem to begin the chain.
   */
  public List<File> partsOfLiveChain() throws IOException {
    List<File> parts = new ArrayList<>(parts());
    while (!parts.isEmpty() && isOverlapped(parts.get(0), parts) && !parts.get(0).isIntact()) {
      parts.remove(0);
    }
    return parts;
  }

  private static boolean isOverlapped(File part, List<File> parts) {
    return parts.stream()
        .anyMatch(
            other ->
                !other.equals(part) && other.first() <= part.last() && other.last() >= part.last());
  }

  /**
   * Like {@link #partsOfLiveChain}, but ends with the last intact part. No later run replaces the
   * part of a killed run once the chain has ended.
   */
  public List<File> partsOfEndedChain() throws IOException {
    List<File> parts = new ArrayList<>(partsOfLiveChain());
    for (File part : parts.stream().sorted(LAST_FIRST).toList()) {
      if (part.isIntact()) {
        break;
      }
      parts.remove(part);
    }
    return parts;
  }

  public List<File> checkpoints() throws IOException {
    return list("checkpoint");
  }

  private List<File> list(String kind) throws IOException {
    return FolderFiles.list(path, FILE).stream()
        .filter(file -> file.group(4).equals(kind))
        .map(this::file)
        .toList();
  }

  private File file(Matcher file) {
    return new File(
        path.resolve(file.group()),
        Long.parseLong(file.group(1)),
        Long.parseLong(file.group(2)),
        Long.parseLong(file.group(3)));
  }

  /** Describes the file that {@link Point.Log#checkpoint} names. */
  public File file(String name) {
    return Stream.of(FILE.matcher(name))
        .filter(Matcher::matches)
        .map(this::file)
        .findAny()
        .orElseThrow();
  }

  /** Reads and verifies the checkpoint that {@link Point.Log#checkpoint} names. */
  public Checkpoint checkpoint(String name) throws IOException {
    try (DataInputStream in = FolderFiles.open(path.resolve(name))) {
      return Checkpoint.decode(readBlock(in));
    }
  }

  /** Lists the parts, and returns a reader of their entries. */
  public Reader reader() throws IOException {
    return new Reader();
  }

  /** Writes a checkpoint, and returns its name. */
  String addCheckpoint(ByteBuffer checkpoint, long index, long day) throws IOException {
    Path file = newFile(index, index, day, "checkpoint");
    FolderFiles.write(file, out -> writeBlock(checkpoint, out));
    return String.valueOf(file.getFileName());
  }

  /** Writes the entries from {@code first} to {@code last} as one part, and returns its size. */
  long addPart(long first, long last, long day, LogExport.Entries entries) throws IOException {
    return FolderFiles.write(
        newFile(first, last, day, "part"),
        out -> {
          for (long index = first; index <= last; ) {
            for (LogEntry entry : entries.from(index)) {
              if (index <= last) {
                writeBlock(entry.requireIndex(index++).bytes(), out);
              }
            }
          }
        });
  }

  private Path newFile(long first, long last, long day, String kind) {
    long random = ThreadLocalRandom.current().nextLong();
    return path.resolve(
        String.format(Locale.ROOT, "%015d-%015d-%d-%x.%s", first, last, day, random, kind));
  }

  private static void writeBlock(ByteBuffer bytes, DataOutputStream out) throws IOException {
    out.writeInt(bytes.remaining());
    Channels.newChannel(out).write(bytes.duplicate());
  }

  private static ByteBuffer readBlock(DataInputStream in) throws IOException {
    byte[] bytes = new byte[in.readInt()];
    in.readFully(bytes);
    return ByteBuffer.wrap(bytes);
  }

  /**
   * Reads entries, fastest in ascending order. It verifies a part's SHA-256 before it returns any
   * of the part's entries, and uses an overlapping part in place of a corrupted part. Owned by one
   * thread.
   */
  public final class Reader implements LogExport.Entries, Closeable {
    private List<File> parts = parts();

    /** The parts that have failed, which are read again only if no other part has an entry. */
    private final Set<File> failed = new HashSet<>();

    private @Nullable DataInputStream in;
    private long next;
    private long last;

    private Reader() throws IOException {}

    /**
     * Returns the entry at an index.
     *
     * @throws FolderFiles.CorruptException when no intact part has the entry. The message names the
     *     corrupted parts
     */
    public LogEntry read(long index) throws IOException {
      DataInputStream from = in == null || index < next || index > last ? open(index) : in;
      for (; next < index; next++) {
        from.skipNBytes(from.readInt());
      }
      return LogEntry.parse(readBlock(from)).requireIndex(next++);
    }

    /** Returns only the entry at {@code index}, so that a caller can stop at any cut. */
    @Override
    public List<LogEntry> from(long index) throws IOException {
      return List.of(read(index));
    }

    private DataInputStream open(long index) throws IOException {
      close();
      List<String> problems = new ArrayList<>();
      for (int listing = 0; listing < 2; listing++) {
        // A merge may have replaced parts since the first listing.
        parts = listing == 0 ? parts : parts();
        problems.clear();
        for (File part : containing(index)) {
          if (listing == 0 && failed.contains(part)) {
            continue;
          }
          try {
            DataInputStream opened = FolderFiles.open(part.path());
            in = opened;
            next = part.first();
            last = part.last();
            return opened;
          } catch (FolderFiles.CorruptException | NoSuchFileException e) {
            failed.add(part);
            problems.add(String.valueOf(e.getMessage()));
          }
        }
      }
      throw new FolderFiles.CorruptException(
          problems.isEmpty()
              ? "%s lacks the part with entry %s".formatted(path, index)
              : String.join("; ", problems));
    }

    private List<File> containing(long index) {
      return parts.stream()
          .filter(part -> part.first() <= index && index <= part.last())
          .sorted(LAST_FIRST)
          .toList();
    }

    @Override
    public void close() throws IOException {
      DataInputStream open = in;
      in = null;
      if (open != null) {
        open.close();
      }
    }
  }
}
