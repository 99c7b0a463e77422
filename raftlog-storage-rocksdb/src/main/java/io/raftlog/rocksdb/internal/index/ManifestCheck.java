package io.raftlog.rocksdb.internal.index;

import io.raftlog.NodeStartException;
import io.raftlog.rocksdb.internal.files.Corruption;
import io.raftlog.rocksdb.internal.files.DurableFiles;
import io.raftlog.rocksdb.internal.index.RecordFile.Flaw;
import io.raftlog.rocksdb.internal.wal.WalRecovery;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Rejects a corrupt manifest before RocksDB reads it: a flipped bit in a record's type makes
 * RocksDB 11.8.1 loop forever. Stateless.
 *
 * <p>The check accepts two defects that a crash can cause, and leaves them to RocksDB:
 *
 * <ul>
 *   <li>a manifest that ends within a record, or in zeros;
 *   <li>a record header of zeros in the last block, although other records follow. An atomic flush
 *       writes one manifest record for each column family, and syncs these records together. So a
 *       power failure may lose the first of them and keep a later one.
 * </ul>
 *
 * <p>RocksDB interprets a header of zeros as the end of its block, and drops that record and the
 * following ones. If the zeros are due to corruption, tables are missing or superfluous then, and
 * RocksDB or {@link WalRecovery} fails startup. In an earlier block, RocksDB would skip the rest of
 * the block and continue with the next one, so zeros there are rejected.
 */
public final class ManifestCheck {
  /** The longest file {@code CURRENT}, in bytes; it holds a file name and a line feed. */
  private static final int MAX_CURRENT_BYTES = 256;

  private ManifestCheck() {}

  /**
   * Checks the current manifest.
   *
   * @throws NodeStartException when it is missing or corrupt; nothing was changed
   */
  public static void run(Path rocksDirectory) throws IOException {
    Path current = rocksDirectory.resolve("CURRENT");
    mustExist(current);
    if (Files.size(current) > MAX_CURRENT_BYTES) {
      throw Corruption.of(current, "it is too long");
    }
    String name = Files.readString(current, StandardCharsets.ISO_8859_1).strip();
    if (!name.matches("MANIFEST-\\d+")) {
      throw Corruption.of(current, "it does not name a manifest");
    }
    Path manifest = rocksDirectory.resolve(name);
    mustExist(manifest);
    try (RecordFile file = new RecordFile(manifest)) {
      Flaw flaw = file.scan();
      if (flaw == null || file.isZeroFrom(flaw.position())) {
        return;
      }
      if (file.isInLastBlock(flaw.position()) && file.hasZeroHeader(flaw.position())) {
        return;
      }
      if (!flaw.isCutOff() || !isCutOffByCrash(file, flaw.position())) {
        throw Corruption.of(manifest, flaw.toString());
      }
    }
  }

  private static void mustExist(Path file) throws IOException {
    if (!DurableFiles.exists(file)) {
      throw Corruption.of(file, "it is missing");
    }
  }

  /**
   * Whether a record that extends past the end of the file was cut off by a crash, as opposed to
   * having a corrupt length. After a crash, no intact record follows, and the record's type is
   * either valid or cut off too. After a corrupt length, intact records follow.
   */
  private static boolean isCutOffByCrash(RecordFile file, long position) throws IOException {
    file.load(position - position % RecordFile.BLOCK_BYTES);
    int header = (int) (position % RecordFile.BLOCK_BYTES);
    int last = file.block().limit() - RecordFile.HEADER_BYTES;
    for (int i = header + 1; i <= last; i++) {
      if (RecordFile.isKnown(file.type(i)) && file.isIntact(i)) {
        return false;
      }
    }
    return header > last || RecordFile.isKnown(file.type(header));
  }
}
