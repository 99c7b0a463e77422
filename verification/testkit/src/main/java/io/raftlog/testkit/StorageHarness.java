package io.raftlog.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.NodeId;
import io.raftlog.spi.NodeStorage;
import io.raftlog.testkit.internal.Patience;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Base of the {@link StorageContract} tests: the methods that an implementer overrides, and the
 * storages and logs of a test.
 */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
abstract class StorageHarness {
  static final String CLUSTER = "contract";
  static final NodeId NODE = new NodeId("n1");
  static final String LOG = "orders";

  private final List<NodeStorage> storages = new ArrayList<>();
  private final List<StorageRecorder> recorders = new ArrayList<>();
  private @Nullable Path directory;
  private int places;

  /**
   * Creates a storage at a location. A storage created later at the same location must find the
   * earlier storage's data. A new location is empty. A storage that normally rejects copied files
   * must accept them here, since the tests of {@linkplain #noticesDamage corruption} restore files
   * from copies.
   *
   * @param place a directory that may not exist yet; the suite deletes its parent after the test. A
   *     storage without files uses the path as a name
   * @return a storage that is not open yet; the suite opens and closes it
   */
  protected abstract NodeStorage storageAt(Path place);

  /**
   * Whether stored data survives the end of the process. If so, the suite starts processes that
   * write, and kills them. Each process creates an instance of your class with its no-argument
   * constructor. Default: true.
   *
   * @return false to skip the tests that kill a process
   */
  protected boolean survivesTheProcess() {
    return true;
  }

  /**
   * Whether the storage keeps all data in files below its directory, and detects corrupt and
   * missing files. If so, the suite flips bits in the files, and deletes files. It restores them
   * from copies, so {@link #storageAt} must accept copied files. Default: true.
   *
   * @return false to skip the corruption tests
   */
  protected boolean noticesDamage() {
    return true;
  }

  /**
   * Simulates a power failure at this moment. The suite calls this method while the storage at
   * {@code place} is open and writing, and closes that storage later.
   *
   * @param place the location of the storage that is writing
   * @return another storage, not open yet, that finds only the data that a disk would hold after
   *     the power failure; empty (the default) to skip the test
   */
  protected Optional<NodeStorage> afterPowerFailure(Path place) {
    return Optional.empty();
  }

  /**
   * Creates a storage whose disk can fail.
   *
   * @param place as in {@link #storageAt}
   * @param failing each write to the disk fails while this returns true
   * @return a storage that is not open yet; empty (the default) to skip the test
   */
  protected Optional<NodeStorage> failingStorageAt(Path place, BooleanSupplier failing) {
    return Optional.empty();
  }

  /**
   * Whether a thread may keep running after its storage was closed, because a library that the
   * storage uses shares the thread within the JVM. The suite ignores threads of the JDK by itself.
   * Default: false.
   *
   * @param thread a thread that was started during the test, and still runs
   * @return true to ignore it
   */
  protected boolean belongsToTheJvm(Thread thread) {
    return false;
  }

  /**
   * How long a test waits for an expected event before it fails. A test that passes does not wait
   * longer than needed. Default: 30 seconds.
   *
   * @return the longest time to wait
   */
  protected Duration patience() {
    return Duration.ofSeconds(30);
  }

  @BeforeEach
  final void takeDirectory(@TempDir Path given) {
    directory = given;
  }

  @AfterEach
  final void closeAndCheckWhatNeverMayHappen() {
    storages.forEach(NodeStorage::close);
    for (StorageRecorder recorder : recorders) {
      recorder.storageWasClosed();
      assertThat(recorder.violations()).isEmpty();
    }
  }

  final Patience newPatience() {
    return new Patience(patience());
  }

  /** Returns an unused location for a storage. */
  final Path newPlace() {
    return Objects.requireNonNull(directory).resolve("place" + ++places);
  }

  /** Creates a storage, which is closed after the test at the latest. */
  final NodeStorage unopened(Path place) {
    return closedAfterTheTest(storageAt(place));
  }

  final NodeStorage closedAfterTheTest(NodeStorage storage) {
    storages.add(storage);
    return storage;
  }

  final NodeStorage opened(Path place) {
    NodeStorage storage = unopened(place);
    storage.open(CLUSTER, NODE);
    return storage;
  }

  final UUID incarnationAt(Path place) {
    try (NodeStorage storage = unopened(place)) {
      return storage.open(CLUSTER, NODE);
    }
  }

  /** Opens a log, and checks that its stored state matches the model. */
  final TestLog open(NodeStorage node, String logId, LogModel model) {
    TestLog log = TestLog.open(node, logId, model, newPatience());
    recorders.add(log.recorder());
    return log;
  }

  final TestLog open(NodeStorage node, String logId) {
    return open(node, logId, new LogModel());
  }

  /** Closes the storage. From then on, each call of a log's listener is a violation. */
  final void close(NodeStorage node, TestLog... logs) {
    node.close();
    for (TestLog log : logs) {
      log.recorder().storageWasClosed();
    }
  }

  /** Opens a log in a new storage, which the test can close and open again. */
  final Reopenable newLog() {
    return new Reopenable(newPlace());
  }

  /** A storage with one log. */
  final class Reopenable {
    private final Path place;
    private NodeStorage node;
    private TestLog log;

    private Reopenable(Path place) {
      this.place = place;
      this.node = opened(place);
      this.log = StorageHarness.this.open(node, LOG);
    }

    Path place() {
      return place;
    }

    NodeStorage node() {
      return node;
    }

    TestLog log() {
      return log;
    }

    void close() {
      StorageHarness.this.close(node, log);
    }

    /** Checks the log, closes it, opens it again, and checks that it is the same. */
    TestLog reopen() {
      log.check();
      close();
      node = opened(place);
      log = StorageHarness.this.open(node, LOG, log.model());
      log.check();
      return log;
    }
  }
}
