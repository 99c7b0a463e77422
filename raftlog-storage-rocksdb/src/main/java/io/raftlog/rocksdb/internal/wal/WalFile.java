package io.raftlog.rocksdb.internal.wal;

import io.raftlog.NodeStartException;
import io.raftlog.rocksdb.internal.files.Corruption;
import io.raftlog.rocksdb.internal.files.DurableFiles;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.zip.CRC32C;

/**
 * Reads and writes a file of the write-ahead log. Owned by the writer thread, and before that by
 * the thread that opens the storage.
 *
 * <p>The layout, big-endian: a {@link WalHeader}; from byte {@value #FIRST_RECORD} on records, each
 * beginning at a multiple of {@value #ALIGNMENT}: number u64, payload length u32, CRC32C u32 of the
 * payload, CRC32C u32 of the header, 0 u32, payload. A record's header checksum also covers the
 * storage's incarnation, the file number and the record's position, although the record does not
 * store them. So bytes that were written elsewhere, or into the file when it had another number,
 * are never mistaken for a record.
 *
 * <p>After a small record, the file is extended with zeros to preallocate space. The next syncs are
 * then cheap, because they write only data and no file metadata. Nothing is preallocated after a
 * large record: the metadata update costs relatively little, and each byte is written only once.
 * Nor is space preallocated after a small record among large ones, because the next large record
 * would use it up immediately. Records are written by a {@link BlockWriter}; all other I/O here
 * uses the page cache.
 *
 * <p>The file is not memory-mapped, because a mapping reports a disk error as a signal. It is not
 * synced through {@code RandomAccessFile}, whose sync also commits the file system's journal.
 */
public final class WalFile implements AutoCloseable {
  /** Where the first record begins. */
  static final int FIRST_RECORD = 4096;

  /** How long a record's header is, in bytes. */
  public static final int RECORD_HEADER_BYTES = 24;

  private static final int ALIGNMENT = 8;

  /**
   * Records with a payload of at least this many bytes count as large. No file space is
   * preallocated after a large record.
   */
  private static final int LARGE_BYTES = 64 << 10;

  private static final int RECENT_RECORDS = 8;

  /** The space preallocated after a small record holds this many records of the same size. */
  private static final int ZEROS_FACTOR = 16;

  /**
   * The minimum preallocation, in bytes: large enough that the file rarely grows, but too small to
   * slow a write.
   */
  private static final int MIN_ZEROS = 256 << 10;

  /**
   * The number of bytes that a record's header checksum covers: incarnation, file number, position
   * and header.
   */
  private static final int CHECKSUM_INPUT_BYTES = 16 + 8 + 8 + 16;

  /**
   * The maximum size of one read, in bytes. Java reads into direct memory first, which may be
   * scarce, and keeps that memory for the thread.
   */
  private static final int COPY_BYTES = 64 << 10;

  private final Path path;
  private final FileChannel channel;
  private final WalHeader header;
  private long bytes;

  /** A moving average of the payload lengths, in bytes. */
  private int recentLength;

  private final CRC32C crc = new CRC32C();
  private final ByteBuffer checksumInput = ByteBuffer.allocate(CHECKSUM_INPUT_BYTES);
  private final ByteBuffer recordHeader = ByteBuffer.allocate(RECORD_HEADER_BYTES);

  private WalFile(Path path, FileChannel channel, WalHeader header, long bytes) {
    this.path = path;
    this.channel = channel;
    this.header = header;
    this.bytes = bytes;
  }

  /**
   * Creates a new file atomically, so that a crash leaves it complete or missing. Uses no direct
   * memory, because a running node may have none left.
   */
  static WalFile create(Path path, WalHeader header) throws IOException {
    Path unfinished = path.resolveSibling(path.getFileName() + WalDirectory.UNFINISHED);
    try (RandomAccessFile created = new RandomAccessFile(unfinished.toFile(), "rw")) {
      created.setLength(0);
      created.write(header.encode().array());
      created.getChannel().force(true);
    }
    // Rename only after closing: Windows cannot rename a file that a RandomAccessFile has open.
    DurableFiles.rename(unfinished, path);
    return new WalFile(path, openChannel(path), header, 0);
  }

  /**
   * Opens a file.
   *
   * @throws NodeStartException when its header is corrupt
   */
  public static WalFile open(Path path) throws IOException {
    return open(path, openChannel(path));
  }

  private static WalFile open(Path path, FileChannel channel) throws IOException {
    try {
      ByteBuffer bytes = ByteBuffer.allocate(WalHeader.BYTES);
      read(channel, bytes, 0);
      WalHeader header = WalHeader.decode(bytes.flip());
      if (header == null) {
        throw Corruption.of(path, "its header is damaged");
      }
      return new WalFile(path, channel, header, channel.size());
    } catch (IOException | RuntimeException e) {
      channel.close();
      throw e;
    }
  }

  private static FileChannel openChannel(Path path) throws IOException {
    return FileChannel.open(path, StandardOpenOption.READ, StandardOpenOption.WRITE);
  }

  static WalFile openReadOnly(Path path) throws IOException {
    return open(path, FileChannel.open(path));
  }

  Path path() {
    return path;
  }

  public WalHeader header() {
    return header;
  }

  /** The file's length, in bytes; 0 for a new file until its first record. */
  long bytes() {
    return bytes;
  }

  /**
   * Writes a record and syncs it. Nothing may be written after an exception.
   *
   * @param out the writer, positioned at the start of the record; this method advances it to the
   *     start of the next record
   * @param number the record's number
   * @param payload the record's payload, which is not consumed
   * @param length the payload's length, in bytes
   */
  void append(BlockWriter out, long number, List<ByteBuffer> payload, int length)
      throws IOException {
    crc.reset();
    for (ByteBuffer piece : payload) {
      crc.update(piece.duplicate());
    }
    int payloadCrc = (int) crc.getValue();
    final long position = out.position();
    recordHeader.clear();
    recordHeader.putLong(number).putInt(length).putInt(payloadCrc);
    recordHeader.putInt(headerChecksum(position, number, length, payloadCrc)).putInt(0).flip();

    out.put(recordHeader);
    for (ByteBuffer piece : payload) {
      out.put(piece);
    }
    final long end = end(position, length);
    out.put(ByteBuffer.allocate((int) (end - out.position())));
    recentLength += (Math.min(length, BlockWriter.BUFFER_BYTES) - recentLength) / RECENT_RECORDS;
    boolean hasZeros = end > bytes && Math.max(length, recentLength) < LARGE_BYTES;
    int zeros = hasZeros ? Math.max(MIN_ZEROS, ZEROS_FACTOR * length) : 0;
    bytes = Math.max(bytes, out.write(zeros));
    out.sync();
  }

  /**
   * Writes the header and a range of bytes again, unchanged, and syncs them. A sync alone is not
   * enough, because after a failed sync the operating system may treat cached bytes as written
   * although they are not on the disk:
   *
   * <ol>
   *   <li>A sync fails, its pages are marked as clean, and the process ends.
   *   <li>Another process reads the pages from memory, and syncs the file. That succeeds, because
   *       there is nothing to write.
   *   <li>The power fails, and the bytes are lost.
   * </ol>
   */
  void rewrite(long from, long to) throws IOException {
    write(0, header.encode());
    ByteBuffer part = ByteBuffer.allocateDirect(COPY_BYTES);
    for (long at = from; at < to; at += part.capacity()) {
      part.clear().limit((int) Math.min(part.capacity(), to - at));
      read(part, at);
      write(at, part.flip());
    }
    channel.force(false);
  }

  /**
   * Returns the aligned position that follows a record at {@code position} with a payload of {@code
   * length} bytes.
   */
  static long end(long position, int length) {
    long end = position + RECORD_HEADER_BYTES + length;
    return end + (-end & (ALIGNMENT - 1));
  }

  /** Returns the position after the first record, or 0 if that record's header is not intact. */
  long firstRecordEnd() throws IOException {
    ByteBuffer first = ByteBuffer.allocate(RECORD_HEADER_BYTES);
    read(first, FIRST_RECORD);
    long number = first.clear().getLong();
    int length = first.getInt();
    int checksum = headerChecksum(FIRST_RECORD, number, length, first.getInt());
    return checksum == first.getInt() ? end(FIRST_RECORD, length) : 0;
  }

  /** Returns the next aligned position at which a record may begin. */
  static long nextAlignedPosition(long position) {
    return position + ALIGNMENT;
  }

  /** The checksum of a record's header. */
  int headerChecksum(long position, long number, int length, int payloadCrc) {
    checksumInput.clear();
    checksumInput.putLong(header.incarnation().getMostSignificantBits());
    checksumInput.putLong(header.incarnation().getLeastSignificantBits());
    checksumInput.putLong(header.fileNumber()).putLong(position);
    checksumInput.putLong(number).putInt(length).putInt(payloadCrc);
    crc.reset();
    crc.update(checksumInput.array());
    return (int) crc.getValue();
  }

  private void write(long position, ByteBuffer source) throws IOException {
    while (source.hasRemaining()) {
      channel.write(source, position + source.position());
    }
  }

  /** Reads until the buffer is full or the file ends. */
  void read(ByteBuffer target, long position) throws IOException {
    read(channel, target, position);
  }

  private static void read(FileChannel channel, ByteBuffer target, long position)
      throws IOException {
    int end = target.limit();
    long at = position;
    while (target.position() < end) {
      target.limit(Math.min(end, target.position() + COPY_BYTES));
      int count = channel.read(target, at);
      target.limit(end);
      if (count < 0) {
        return;
      }
      at += count;
    }
  }

  /** Closes all files, even when closing one of them fails. */
  static void closeAll(Iterable<WalFile> files) throws IOException {
    IOException failure = null;
    for (WalFile file : files) {
      try {
        file.close();
      } catch (IOException e) {
        failure = e;
      }
    }
    if (failure != null) {
      throw failure;
    }
  }

  @Override
  public void close() throws IOException {
    channel.close();
  }
}
