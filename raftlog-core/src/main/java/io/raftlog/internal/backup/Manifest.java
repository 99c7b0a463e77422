package io.raftlog.internal.backup;

import io.raftlog.ClusterBackup;
import io.raftlog.LogBackup;
import io.raftlog.internal.cluster.catalog.LogTemplate;
import io.raftlog.internal.format.entry.Fields;
import io.raftlog.internal.format.entry.MalformedEntryException;
import io.raftlog.internal.support.Sha256;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Lists the logs of a cluster's backup.
 *
 * <p>Format version 1, in {@link Fields}: "RAFTLOGM", u8 version, the cluster id, the logs, the
 * omissions (descriptions of data that the backup lacks), and the SHA-256 of all preceding bytes.
 * Each log is stored as its name, its file's checksum as text, u8 whether it was created at
 * runtime, u8 whether options follow, and the options as a {@link LogTemplate}.
 */
record Manifest(String clusterId, List<Log> logs, List<String> omissions) {
  private static final long MAGIC = 0x524146544C4F474DL;
  private static final int VERSION = 1;

  /**
   * One log in the backup. {@code created} is true for a log that was created at runtime, whose
   * {@code options} are never null.
   */
  record Log(String name, String checksum, boolean created, @Nullable LogTemplate options) {
    private void write(DataOutputStream out) throws IOException {
      out.writeUTF(name);
      out.writeUTF(checksum);
      out.writeBoolean(created);
      out.writeBoolean(options != null);
      if (options != null) {
        options.write(out);
      }
    }

    private static Log read(DataInputStream in) throws IOException {
      return new Log(
          in.readUTF(),
          in.readUTF(),
          in.readBoolean(),
          in.readBoolean() ? LogTemplate.read(in) : null);
    }

    private ClusterBackup.Log describe(LogBackup contents) {
      return new ClusterBackup.Log(
          contents, created, Optional.ofNullable(options).map(LogTemplate::options));
    }
  }

  byte[] encode() {
    byte[] fields = fields();
    return Fields.encode(
        out -> {
          out.write(fields);
          out.write(Sha256.newDigest().digest(fields));
        });
  }

  private byte[] fields() {
    return Fields.encode(
        out -> {
          out.writeLong(MAGIC);
          out.writeByte(VERSION);
          out.writeUTF(clusterId);
          Fields.writeList(logs, Log::write, out);
          Fields.writeList(omissions, (text, to) -> to.writeUTF(text), out);
        });
  }

  /**
   * Decodes a manifest. Throws {@link MalformedEntryException} if the bytes are invalid, or if
   * extra bytes follow.
   */
  static Manifest decode(byte[] bytes) {
    Manifest manifest = Fields.decode(ByteBuffer.wrap(bytes), Manifest::read);
    if (!Arrays.equals(manifest.encode(), bytes)) {
      throw new MalformedEntryException("the manifest does not end with its checksum");
    }
    return manifest;
  }

  private static Manifest read(DataInputStream in) throws IOException {
    if (in.readLong() != MAGIC) {
      throw new MalformedEntryException("the manifest was not written by raftlog");
    }
    int version = in.readUnsignedByte();
    if (version != VERSION) {
      throw new MalformedEntryException(
          "the manifest has the unknown format version %s; a newer raftlog may have written it"
              .formatted(version));
    }
    return new Manifest(
        in.readUTF(), Fields.readList(in, Log::read), Fields.readList(in, from -> from.readUTF()));
  }

  String checksum() {
    return HexFormat.of().formatHex(Sha256.newDigest().digest(fields()));
  }

  /** Describes the backup. {@code contents} must be in the order of {@link #logs}. */
  ClusterBackup describe(List<LogBackup> contents) {
    return new ClusterBackup(
        clusterId,
        IntStream.range(0, logs.size())
            .mapToObj(i -> logs.get(i).describe(contents.get(i)))
            .toList(),
        omissions,
        checksum());
  }
}
