package io.raftlog.benchmarks.scenario;

import static io.raftlog.harness.NodeMain.tell;

import io.raftlog.RaftLog;
import io.raftlog.RaftLogNode;
import io.raftlog.benchmarks.contender.RaftLogNodes;
import io.raftlog.harness.NodeMain;
import io.raftlog.harness.ProcessCluster;
import io.raftlog.harness.Waiting;
import io.raftlog.netty.NettyTransport;
import io.raftlog.rocksdb.RocksDbStorage;
import io.raftlog.tls.Certificates;
import io.raftlog.tls.TlsKeys;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.TrustManagerFactory;

/**
 * A member's process in the {@link TlsScenario}. It uses TLS if its directory has a key store. Each
 * input line is the number of a burst to append. It exits when standard input closes.
 */
public final class BurstingMember {
  static final String KEY_STORE = "member.p12";
  static final String PASSWORD = "benchmark";
  static final int RECORD_BYTES = 100_000;
  static final int BURST_RECORDS = 400;

  private BurstingMember() {}

  /**
   * Runs the member. The arguments are its id, the directory, and {@code id=host:port} for each
   * member.
   */
  public static void main(String[] arguments)
      throws IOException, InterruptedException, GeneralSecurityException {
    NodeMain main = NodeMain.begin(arguments);
    NettyTransport.Builder transport = NettyTransport.builder();
    Path keyStore = main.directory().resolve(KEY_STORE);
    if (Files.exists(keyStore)) {
      TlsKeys keys = keysIn(keyStore);
      transport.tls(Certificates.of(KEY_STORE, () -> keys));
    }
    try (RaftLogNode node =
        main.builder(RaftLogNodes.CLUSTER)
            .transport(transport.build())
            .storage(RocksDbStorage.at(main.data()))
            .log(LocalCluster.LOG)
            .start()) {
      RaftLog log = node.log(LocalCluster.LOG);
      Waiting.until("the node to be ready", ProcessCluster.LIMIT, node::isReady);
      log.watchStatus(
          status -> {
            tell("term", status.term());
            tell(
                ProcessCluster.LEADS,
                status.leader().filter(node.id()::equals).isPresent() ? status.term() : 0);
          });
      tell("ready", 1);
      NodeMain.obey(line -> appendBurst(log, Long.parseLong(line)));
    }
  }

  private static TlsKeys keysIn(Path file) throws IOException, GeneralSecurityException {
    KeyStore store = KeyStore.getInstance(file.toFile(), PASSWORD.toCharArray());
    var keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
    keys.init(store, PASSWORD.toCharArray());
    var trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
    trust.init(store);
    return new TlsKeys(keys, trust);
  }

  private static void appendBurst(RaftLog log, long number) throws InterruptedException {
    SplittableRandom random = new SplittableRandom(number);
    List<CompletableFuture<?>> appends = new ArrayList<>();
    for (int i = 0; i < BURST_RECORDS; i++) {
      byte[] record = new byte[RECORD_BYTES];
      random.nextBytes(record);
      long sequence = number * BURST_RECORDS + i;
      appends.add(log.whenRoom(() -> log.append("burst", sequence, record)));
    }
    appends.forEach(CompletableFuture::join);
    // Keep only this burst, so that a long warm-up does not fill the disk.
    log.trimBefore(number * BURST_RECORDS).join();
    tell("done", number);
  }
}
