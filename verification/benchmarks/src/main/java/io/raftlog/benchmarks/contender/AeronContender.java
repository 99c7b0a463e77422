package io.raftlog.benchmarks.contender;

import io.aeron.CommonContext;
import io.aeron.archive.Archive;
import io.aeron.archive.ArchiveThreadingMode;
import io.aeron.archive.client.AeronArchive;
import io.aeron.cluster.ClusteredMediaDriver;
import io.aeron.cluster.ConsensusModule;
import io.aeron.cluster.service.ClusteredServiceContainer;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.ThreadingMode;
import io.raftlog.harness.FreePorts;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.agrona.concurrent.NoOpLock;
import org.jspecify.annotations.Nullable;

/**
 * Aeron Cluster over UDP. Its archives sync recordings before they acknowledge them. Aeron accepts
 * appends only through a client, and the leader's service responds with the record's number.
 */
final class AeronContender implements Contender {
  /** The Aeron level that syncs data without metadata. */
  private static final int SYNC = 1;

  /** The default of 1408 suits Ethernet. On loopback, larger packets are cheaper. */
  private static final int MTU_BYTES = 8 << 10;

  /**
   * The size of the flow-control window and the socket buffers. The default of 128 KiB would limit
   * replication throughput.
   */
  private static final int WINDOW_BYTES = 2 << 20;

  private static final int LOG_TERM_BYTES = 64 << 20;
  private static final int PORTS_OF_MEMBER = 5;
  private static final String ANY_PORT = "aeron:udp?endpoint=" + FreePorts.HOST + ":0";

  private final AppliedNumbers applied = new AppliedNumbers();
  private final List<ClusteredMediaDriver> drivers = new ArrayList<>();
  private final List<ClusteredServiceContainer> containers = new ArrayList<>();
  private final List<String> ingressEndpoints = new ArrayList<>();
  private @Nullable AeronClient client;

  @Override
  public Description description() {
    return new Description(
        "Aeron Cluster",
        "1.51.0",
        true,
        false,
        Map.of(
            "fileSyncLevel",
            String.valueOf(SYNC),
            "threading",
            "shared driver, shared archive; idle: backing off to 1 ms (default)",
            "MTU",
            MTU_BYTES + " B",
            "windows and socket buffers",
            WINDOW_BYTES + " B",
            "log term",
            LOG_TERM_BYTES + " B",
            "appends",
            "through a client, answered by the leader's service"));
  }

  @Override
  public void start(Path directory) {
    List<Integer> ports = FreePorts.find(REPLICAS * PORTS_OF_MEMBER);
    List<String> members = new ArrayList<>();
    for (int i = 0; i < REPLICAS; i++) {
      List<String> endpoints =
          ports.subList(i * PORTS_OF_MEMBER, (i + 1) * PORTS_OF_MEMBER).stream()
              .map(port -> FreePorts.HOST + ":" + port)
              .toList();
      members.add(i + "," + String.join(",", endpoints));
      ingressEndpoints.add(i + "=" + endpoints.get(0));
    }
    for (int i = 0; i < REPLICAS; i++) {
      startMember(i, String.join("|", members), directory.resolve(String.valueOf(i)));
    }
  }

  private void startMember(int member, String members, Path directory) {
    String shared = CommonContext.generateRandomDirName();
    Archive.Context archive =
        new Archive.Context()
            .aeronDirectoryName(shared)
            .archiveDir(directory.resolve("archive").toFile())
            .controlChannel(archiveEndpoint(members.split("\\|", -1)[member]))
            .localControlChannel("aeron:ipc?term-length=64k")
            .replicationChannel(ANY_PORT)
            .recordingEventsEnabled(false)
            .threadingMode(ArchiveThreadingMode.SHARED)
            .fileSyncLevel(SYNC)
            .catalogFileSyncLevel(SYNC);
    AeronArchive.Context archiveClient =
        new AeronArchive.Context()
            .aeronDirectoryName(shared)
            .lock(NoOpLock.INSTANCE)
            .controlRequestChannel(archive.localControlChannel())
            .controlResponseChannel(archive.localControlChannel());
    ConsensusModule.Context consensus =
        new ConsensusModule.Context()
            .aeronDirectoryName(shared)
            .clusterMemberId(member)
            .clusterMembers(members)
            .clusterDir(directory.resolve("cluster").toFile())
            .ingressChannel("aeron:udp?term-length=4m")
            .logChannel("aeron:udp?term-length=" + LOG_TERM_BYTES + "|mtu=" + MTU_BYTES)
            .replicationChannel(ANY_PORT)
            .fileSyncLevel(SYNC)
            .archiveContext(archiveClient.clone());
    drivers.add(ClusteredMediaDriver.launch(driver(shared), archive, consensus));
    containers.add(
        ClusteredServiceContainer.launch(
            new ClusteredServiceContainer.Context()
                .aeronDirectoryName(shared)
                .archiveContext(archiveClient.clone())
                .clusterDir(directory.resolve("cluster").toFile())
                .clusteredService(new AeronService(member, applied))));
  }

  private static MediaDriver.Context driver(String shared) {
    return new MediaDriver.Context()
        .aeronDirectoryName(shared)
        .dirDeleteOnStart(true)
        .dirDeleteOnShutdown(true)
        .threadingMode(ThreadingMode.SHARED)
        .termBufferSparseFile(true)
        .mtuLength(MTU_BYTES)
        .ipcMtuLength(MTU_BYTES)
        .initialWindowLength(WINDOW_BYTES)
        .socketSndbufLength(WINDOW_BYTES)
        .socketRcvbufLength(WINDOW_BYTES);
  }

  /** Returns the archive's channel. Its endpoint is the last in a member's comma-separated list. */
  private static String archiveEndpoint(String member) {
    return "aeron:udp?endpoint=" + member.substring(member.lastIndexOf(',') + 1);
  }

  @Override
  public void awaitLeader() {
    if (client == null) {
      String shared = drivers.get(0).mediaDriver().aeronDirectoryName();
      client = AeronClient.connect(shared, String.join(",", ingressEndpoints));
    }
  }

  @Override
  public CompletableFuture<?> append(byte[] payload) {
    return Objects.requireNonNull(client, "not started").append(payload);
  }

  @Override
  public SeenNumbers seenBy(int replica, List<Payloads> payloads) {
    return applied.of(replica);
  }

  @Override
  public void close() {
    if (client != null) {
      client.close();
    }
    // Closes the followers first, as they would elect another leader otherwise.
    containers.stream()
        .sorted(Comparator.comparing(AeronContender::leads))
        .forEach(ClusteredServiceContainer::close);
    drivers.forEach(ClusteredMediaDriver::close);
  }

  private static boolean leads(ClusteredServiceContainer container) {
    return ((AeronService) container.context().clusteredService()).leads();
  }
}
