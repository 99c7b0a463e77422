package io.raftlog.internal.cluster.catalog;

import io.raftlog.NodeId;
import io.raftlog.internal.format.entry.Fields;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * The contents of the {@link Catalog}: the cluster's member list (its roster), and the logs created
 * at runtime. Immutable.
 *
 * @param revision a number that increases with each change. The roster's own revision may be
 *     higher, if the node learned the roster by gossip
 * @param logs oldest first
 * @param isRestored whether the cluster's first logs came from a backup
 */
public record CatalogState(
    long revision, Roster roster, List<CreatedLog> logs, boolean isRestored) {
  private static final int VERSION = 1;

  /**
   * The format version that marks a restored cluster; the layout is the same as in {@link
   * #VERSION}.
   */
  private static final int RESTORED_VERSION = 2;

  /** The state of a cluster that was not restored. */
  public CatalogState(long revision, Roster roster, List<CreatedLog> logs) {
    this(revision, roster, logs, false);
  }

  /**
   * Returns the state that a restore stores on each node. The restored logs get the numbers -1, -2
   * and so on.
   */
  public static CatalogState restored(Map<String, LogTemplate> templates) {
    List<CreatedLog> logs = new ArrayList<>();
    templates.forEach(
        (name, template) -> logs.add(new CreatedLog(name, -1L - logs.size(), template)));
    return new CatalogState(0, Roster.configured(Map.of()), List.copyOf(logs), true);
  }

  /**
   * Whether this state was written by a restore from a backup, and this node has not yet seen the
   * restored logs in the replicated catalog.
   */
  public boolean awaitsRestore() {
    return revision == 0 && !logs.isEmpty();
  }

  public CatalogState with(Roster other) {
    return new CatalogState(revision, other, logs, isRestored);
  }

  /** The state of a node that knows only its configured members. */
  public static CatalogState configured(Map<NodeId, String> addresses) {
    return new CatalogState(0, Roster.configured(addresses), List.of());
  }

  public Optional<CreatedLog> log(String name) {
    return logs.stream().filter(log -> log.name().equals(name)).findFirst();
  }

  /**
   * Returns this state with the given roster if that roster is newer, and otherwise this state
   * unchanged.
   */
  public CatalogState withNewer(Roster other) {
    return other.revision() > roster.revision() ? with(other) : this;
  }

  public void write(DataOutputStream out) throws IOException {
    out.writeByte(isRestored ? RESTORED_VERSION : VERSION);
    out.writeLong(revision);
    roster.write(out);
    Map<LogTemplate, Integer> templates = new LinkedHashMap<>();
    logs.forEach(log -> templates.putIfAbsent(log.template(), templates.size()));
    Fields.writeList(templates.keySet(), LogTemplate::write, out);
    Fields.writeList(
        logs,
        (log, to) -> {
          to.writeUTF(log.name());
          to.writeLong(log.number());
          to.writeInt(Objects.requireNonNull(templates.get(log.template())));
        },
        out);
  }

  public static CatalogState read(DataInputStream in) throws IOException {
    int version = in.readByte();
    if (version != VERSION && version != RESTORED_VERSION) {
      throw new IOException(
          "unsupported catalog format version %s (this build reads up to %s); update this node"
              .formatted(version, RESTORED_VERSION));
    }
    long revision = in.readLong();
    Roster roster = Roster.read(in);
    List<LogTemplate> templates = Fields.readList(in, LogTemplate::read);
    return new CatalogState(
        revision,
        roster,
        Fields.readList(
            in,
            from -> new CreatedLog(from.readUTF(), from.readLong(), templates.get(from.readInt()))),
        version == RESTORED_VERSION);
  }
}
