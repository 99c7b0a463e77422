package io.raftlog.internal.cluster.catalog;

import io.raftlog.internal.format.entry.Fields;
import java.nio.ByteBuffer;

/**
 * The result of applying a command to the catalog. It is not stored.
 *
 * @param revision the catalog's revision after the command
 * @param rosterRevision the revision of the catalog's roster
 * @param why the reason for a rejection, or an empty string if the command was accepted
 */
public record Decision(Kind kind, long revision, long rosterRevision, String why) {
  /** Whether the command was accepted. */
  public enum Kind {
    ACCEPTED,
    /** An argument is wrong. */
    INVALID,
    /** The command is not possible in the cluster's current state. */
    CONFLICT,
    /** The voters have changed since the command was made. */
    OUTDATED
  }

  byte[] encode() {
    return Fields.encode(
        out -> {
          out.writeUTF(kind.name());
          out.writeLong(revision);
          out.writeLong(rosterRevision);
          out.writeUTF(why);
        });
  }

  public static Decision decode(byte[] answer) {
    return Fields.decode(
        ByteBuffer.wrap(answer),
        in -> new Decision(Kind.valueOf(in.readUTF()), in.readLong(), in.readLong(), in.readUTF()));
  }
}
