package io.raftlog.jepsen;

import io.raftlog.jepsen.client.Workload;
import io.raftlog.jepsen.nemesis.Fault;
import io.raftlog.jepsen.nemesis.MemberChange;
import java.nio.file.Path;
import java.time.LocalDateTime;
import java.time.format.DateTimeFormatter;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The options of a run, from system properties.
 *
 * @param nodes number of nodes, 1 to 7
 * @param clients number of additional containers, each with a {@code RaftLogClient}, 0 to 9
 * @param seconds how long the nemesis injects faults
 * @param nemesis the faults, by their names or their groups' names
 * @param workloads the kinds of clients
 * @param seed the seed of all random choices
 * @param rate approximate number of appends per second, for each workload that appends
 * @param retentionKib the log's size-based retention, in KiB; 0 to keep everything
 * @param members whether each round of faults also adds, removes or replaces a node
 * @param burstCpus the CPU limit of each member in a {@link Burst}; 0 for a run with faults
 * @param base the base image of the containers; empty to build one from this machine's JDK
 * @param subnet the first three octets of the IP addresses in the private network
 * @param mutant the name of one of the simulator's mutants to run; empty for none
 * @param sources the root of raftlog's sources, for mutants
 * @param disk the directory for the nodes' file systems. By default it is in memory if enough
 *     memory is free, because the disk of a busy machine may sync so slowly that no leader keeps
 *     its role
 * @param folder the folder to create for the run's output
 */
record Options(
    int nodes,
    int clients,
    int seconds,
    String nemesis,
    List<Workload> workloads,
    long seed,
    int rate,
    int retentionKib,
    boolean members,
    double burstCpus,
    String base,
    String subnet,
    String mutant,
    Path sources,
    Path disk,
    Path folder) {
  private static final DateTimeFormatter STAMP =
      DateTimeFormatter.ofPattern("yyyyMMdd-HHmmss", Locale.ROOT);

  private static final Path MEMORY = Path.of("/dev/shm");

  /**
   * The free space that /dev/shm needs to hold the nodes' disks. This is more than all nodes write
   * in a one-hour run. Only the bytes written actually occupy memory.
   */
  private static final long MIN_MEMORY_BYTES = 10L << 30;

  static Options given() {
    long seed = Long.getLong("seed", System.nanoTime() & 0xffff_ffffL);
    String stamp = LocalDateTime.now(java.time.ZoneId.systemDefault()).format(STAMP);
    Path folder = Path.of(System.getProperty("runs", "target/runs")).resolve(stamp + "-" + seed);
    String disk = System.getProperty("disk", "");
    return new Options(
        Integer.getInteger("nodes", 5),
        Integer.getInteger("clients", 0),
        (int) (60 * Double.parseDouble(System.getProperty("minutes", "5"))),
        System.getProperty("nemesis", "all"),
        workloads(System.getProperty("workload", "all")),
        seed,
        Integer.getInteger("rate", 150),
        Integer.parseInt(System.getProperty("retention", "0")),
        Boolean.getBoolean("members"),
        Double.parseDouble(System.getProperty("burst", "0")),
        System.getProperty("image", ""),
        System.getProperty("subnet", "10.213.77"),
        System.getProperty("mutant", ""),
        Path.of(System.getProperty("sources", ".")),
        disk.isEmpty() ? memory().orElse(folder) : Path.of(disk),
        folder);
  }

  private static Optional<Path> memory() {
    long free = MEMORY.toFile().getUsableSpace();
    return free > MIN_MEMORY_BYTES ? Optional.of(MEMORY) : Optional.empty();
  }

  /** Checks the options before the run starts. */
  Options {
    if (nodes < 1 || nodes > 7) {
      throw new IllegalArgumentException("nodes must be 1 to 7, is " + nodes);
    }
    if (clients < 0 || clients > 9) {
      throw new IllegalArgumentException("clients must be 0 to 9, is " + clients);
    }
    if (seconds < 10) {
      throw new IllegalArgumentException("minutes must be at least 0.17, are " + seconds / 60.0);
    }
    if (burstCpus < 0 || (burstCpus > 0 && nodes < 2)) {
      throw new IllegalArgumentException(
          "burst needs a positive CPU limit and at least 2 nodes, but they were %s and %s"
              .formatted(burstCpus, nodes));
    }
    if (retentionKib < 0) {
      throw new IllegalArgumentException("retention must not be negative, is " + retentionKib);
    }
    if (retentionKib > 0 && !workloads.contains(Workload.SUBSCRIBE)) {
      throw new IllegalArgumentException(
          "retention needs the workload subscribe, which records what is trimmed later");
    }
    if (members && nodes <= MemberChange.MIN_VOTERS) {
      throw new IllegalArgumentException(
          "members needs more than " + MemberChange.MIN_VOTERS + " nodes, but nodes is " + nodes);
    }
    boolean strikesClients = Fault.named(nemesis).stream().anyMatch(Fault::needsClients);
    if (strikesClients && clients == 0 && !nemesis.equals("all")) {
      throw new IllegalArgumentException("nemesis " + nemesis + " needs clients, but clients is 0");
    }
  }

  /**
   * Returns the faults to inject. The value {@code all} includes disk wipes only if a retention is
   * set, and client faults only if there are client containers.
   */
  List<Fault> faults() {
    boolean wipes = retentionKib > 0 || !nemesis.equals("all");
    return Fault.named(nemesis).stream()
        .filter(fault -> wipes || !fault.isWipe())
        .filter(fault -> clients > 0 || !fault.needsClients())
        .toList();
  }

  private static List<Workload> workloads(String names) {
    if (names.equals("all")) {
      return List.of(Workload.values());
    }
    return Arrays.stream(names.split(",", -1))
        .map(name -> Workload.valueOf(name.toUpperCase(Locale.ROOT)))
        .toList();
  }

  /** The command that repeats this run. */
  String command() {
    return "mvn -q -Pjepsen -Dnodes="
        + nodes
        + (clients == 0 ? "" : " -Dclients=" + clients)
        + " -Dminutes="
        + (seconds % 60 == 0 ? String.valueOf(seconds / 60) : String.valueOf(seconds / 60.0))
        + " -Dnemesis="
        + nemesis
        + " -Dworkload="
        + workloads.stream().map(Workload::label).collect(Collectors.joining(","))
        + " -Drate="
        + rate
        + (retentionKib == 0 ? "" : " -Dretention=" + retentionKib)
        + (members ? " -Dmembers=true" : "")
        + (mutant.isEmpty() ? "" : " \"-Dmutant=" + mutant + "\"")
        + " -Dseed="
        + seed;
  }
}
