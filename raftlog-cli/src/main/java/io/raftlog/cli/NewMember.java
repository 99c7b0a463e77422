package io.raftlog.cli;

import java.nio.file.Path;
import picocli.CommandLine.Option;

/** The options that name a member of a new cluster. picocli sets them. */
final class NewMember {
  static final String OFFSET_WARNING =
      "WARNING: offsets will be reused. New records get the offsets from END on, which the old cluster may have given to other records. If your own code stores offsets, lower them to at most COMMITTED before you start the service, or it will skip new records. Do not edit raftlog's database tables. Transactional consumers and outboxes wait until you follow \"After a log restore\" in docs/operate/database-restore.md.";

  @Option(
      names = "--dir",
      required = true,
      paramLabel = "DIRECTORY",
      description = "The member's data directory, at the path where the node will use it.")
  Path directory = Path.of("");

  @Option(
      names = "--cluster",
      paramLabel = "NAME",
      description = "The name of the new cluster. Required for a new member.")
  String cluster = "";

  @Option(
      names = "--id",
      paramLabel = "ID",
      description = "The member's node id. Required for a new member.")
  String id = "";

  /** An existing directory knows these names, so only a new member needs them. */
  void checkNames() {
    if (cluster.isEmpty() || id.isEmpty()) {
      throw new Failure(Exit.USAGE, "a new member needs --cluster NAME and --id ID");
    }
  }
}
