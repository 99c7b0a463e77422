package io.raftlog.cli;

import java.nio.file.Path;
import picocli.CommandLine.Option;

/** The options that name a member of a new cluster. picocli sets them. */
final class NewMember {
  static final String OFFSET_WARNING =
      "WARNING: offsets will be reused. New records get the offsets from END on, which the old cluster may have given to other records. Before you start the service, lower every offset that is stored outside raftlog to COMMITTED, or its consumer will skip new records.";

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
