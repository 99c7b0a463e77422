package io.raftlog.internal.cluster.catalog;

import io.raftlog.NodeId;
import io.raftlog.internal.format.entry.Fields;
import io.raftlog.internal.format.entry.Member;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/** Encodes the commands that {@link Catalog} applies. All are idempotent. */
public final class CatalogCommands {
  /**
   * The kinds of command. Their names are stored in the log, so they must not change. The last
   * release cannot read a new kind, so adding one requires a new feature level.
   */
  enum Kind {
    FOUND,
    CREATE,
    DELETE,
    CHANGE,
    ADVANCE,
    CANCEL,
    MOVE,
    IDENTIFY,
    /** Adds the logs from a backup. */
    RESTORE
  }

  private CatalogCommands() {}

  /** Encodes the command that sets the cluster's initial member list. */
  public static byte[] found(UUID origin, List<RosterMember> members) {
    return of(
        Kind.FOUND,
        out -> {
          Fields.writeUuid(origin, out);
          Fields.writeList(members, RosterMember::write, out);
        });
  }

  public static byte[] create(String name, LogTemplate template) {
    return of(
        Kind.CREATE,
        out -> {
          out.writeUTF(name);
          template.write(out);
        });
  }

  /** Encodes the command that adds the logs from a restored backup to the catalog. */
  public static byte[] restore(CatalogState restored) {
    return of(Kind.RESTORE, restored.with(Roster.configured(Map.of()))::write);
  }

  public static byte[] delete(String name) {
    return of(Kind.DELETE, out -> out.writeUTF(name));
  }

  public static byte[] change(List<Assignment> change) {
    return of(Kind.CHANGE, out -> Fields.writeList(change, Assignment::write, out));
  }

  /**
   * Encodes the command that ends the current phase of a membership change. The command has no
   * effect if the member list has changed since {@code seen}.
   */
  public static byte[] advance(Roster seen) {
    return of(Kind.ADVANCE, out -> out.writeLong(seen.revision()));
  }

  public static byte[] cancel() {
    return of(Kind.CANCEL, out -> {});
  }

  /** Encodes the command that changes a member's address. */
  public static byte[] move(NodeId id, String address) {
    return of(
        Kind.MOVE,
        out -> {
          out.writeUTF(id.value());
          out.writeUTF(address);
        });
  }

  /** Encodes the command that records a member's incarnation, the random id of its storage. */
  public static byte[] identify(Member member) {
    return of(
        Kind.IDENTIFY,
        out -> {
          out.writeUTF(member.node().value());
          Fields.writeUuid(member.incarnation(), out);
        });
  }

  private static byte[] of(Kind kind, Fields.Output arguments) {
    return Fields.encode(
        out -> {
          out.writeUTF(kind.name());
          arguments.write(out);
        });
  }
}
