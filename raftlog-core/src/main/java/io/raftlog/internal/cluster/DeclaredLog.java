package io.raftlog.internal.cluster;

import io.raftlog.internal.cluster.catalog.LogTemplate;
import io.raftlog.internal.format.entry.Fields;
import io.raftlog.internal.replica.port.ReplicaConfig;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.regex.Pattern;

/**
 * A log in a member's builder, and its state on that member. If two members' builders differ, the
 * response to a poll lists these logs in its frame body.
 *
 * @param isUnusedImport whether the log cannot bootstrap until every member has imported its file
 */
record DeclaredLog(
    String name,
    boolean isBootstrapped,
    boolean hasLeader,
    boolean isUnusedImport,
    LogTemplate options) {
  /** The names that a builder accepts. */
  private static final Pattern NAME = Pattern.compile("[A-Za-z0-9._-]{1,64}");

  DeclaredLog {
    if (!NAME.matcher(name).matches() || name.startsWith(ReplicaConfig.RESERVED_PREFIX)) {
      throw new IllegalArgumentException("a declared log has an invalid or reserved name");
    }
  }

  static ByteBuffer encode(List<DeclaredLog> logs) {
    return ByteBuffer.wrap(Fields.encode(out -> Fields.writeList(logs, DeclaredLog::write, out)));
  }

  /** Ignores any bytes after the list, where a later release can add fields. */
  static List<DeclaredLog> decode(ByteBuffer body) {
    return Fields.decode(body, in -> Fields.readList(in, DeclaredLog::read));
  }

  private void write(DataOutputStream out) throws IOException {
    out.writeUTF(name);
    out.writeBoolean(isBootstrapped);
    out.writeBoolean(hasLeader);
    out.writeBoolean(isUnusedImport);
    options.write(out);
  }

  private static DeclaredLog read(DataInputStream in) throws IOException {
    return new DeclaredLog(
        in.readUTF(), in.readBoolean(), in.readBoolean(), in.readBoolean(), LogTemplate.read(in));
  }
}
