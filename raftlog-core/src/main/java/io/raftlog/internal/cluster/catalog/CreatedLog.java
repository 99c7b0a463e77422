package io.raftlog.internal.cluster.catalog;

import io.raftlog.internal.format.entry.Member;
import io.raftlog.internal.replica.port.ReplicaConfig;
import java.nio.charset.StandardCharsets;
import java.util.UUID;

/**
 * A log that was created at run time.
 *
 * @param number the catalog revision that created the log, so a later log with the same name has a
 *     different number. Negative for a log from a backup
 */
public record CreatedLog(String name, long number, LogTemplate template) {
  private static final int MAX_ID_LENGTH = 64;

  /** The log's name in the storage and on the wire. */
  public String storageId() {
    String id = ReplicaConfig.RESERVED_PREFIX + number + "." + name;
    return id.substring(0, Math.min(id.length(), MAX_ID_LENGTH));
  }

  /**
   * Whether a member writes the log's first entry itself, as the log's initial voters do. Any other
   * member takes the formation id from the leader, because a restore may have replaced the log. A
   * log from a cluster's backup has no initial voters, and is bootstrapped by a first election.
   */
  public boolean isFoundedBy(Member member) {
    return number >= 0 && template.founders().contains(member);
  }

  /**
   * Returns the log's formation id, which distinguishes it from other logs of the same name. Every
   * node derives the same id from {@code origin}, the catalog's formation id.
   */
  public UUID formation(UUID origin) {
    return UUID.nameUUIDFromBytes((origin + "/" + number).getBytes(StandardCharsets.US_ASCII));
  }
}
