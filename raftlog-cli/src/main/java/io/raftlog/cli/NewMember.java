package io.raftlog.cli;

import java.nio.file.Path;
import picocli.CommandLine.Option;

/** The options that name a member of a new cluster. picocli sets them. */
final class NewMember {
  @Option(
      names = "--dir",
      required = true,
      paramLabel = "DIRECTORY",
      description = "The member's data directory, in its final place.")
  Path directory = Path.of("");

  @Option(
      names = "--cluster",
      required = true,
      paramLabel = "NAME",
      description = "The new cluster.")
  String cluster = "";

  @Option(names = "--id", required = true, paramLabel = "ID", description = "The member's node id.")
  String id = "";
}
