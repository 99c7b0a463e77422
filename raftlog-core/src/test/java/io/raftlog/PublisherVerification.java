package io.raftlog;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.awaitility.Awaitility.await;

import io.raftlog.memory.MemoryNetwork;
import io.raftlog.memory.MemoryStorage;
import java.time.Duration;
import java.util.Collections;
import java.util.concurrent.Flow;
import java.util.concurrent.atomic.AtomicBoolean;
import org.reactivestreams.tck.TestEnvironment;
import org.reactivestreams.tck.flow.FlowPublisherVerification;
import org.testng.annotations.AfterClass;
import org.testng.annotations.BeforeClass;
import org.testng.annotations.Test;

/**
 * Runs the Reactive Streams TCK against a log's unmodified publisher, which never completes. {@link
 * PublisherTckTest} runs this class.
 */
public class PublisherVerification extends FlowPublisherVerification<LogRecord> {
  /** How long the TCK waits for an expected signal. */
  private static final long TIMEOUT_MILLIS = 20_000;

  /** How long the TCK waits to verify that no signal arrives. */
  private static final long NO_SIGNAL_MILLIS = 50;

  private static final long POLL_MILLIS = 20;

  /** How long the TCK lets a delivery finish before it checks that the subscriber is released. */
  private static final long DROPPED_MILLIS = 1_000;

  private static final int DROPPED_TRIALS = 5;

  /** More records than any TCK test consumes. */
  private static final int RECORDS = 10_000;

  private final PatientEnvironment environment;
  private RaftLogNode node;
  private RaftLogNode closed;

  /** Called by TestNG. */
  public PublisherVerification() {
    this(new PatientEnvironment());
  }

  private PublisherVerification(PatientEnvironment environment) {
    super(environment, DROPPED_MILLIS);
    this.environment = environment;
  }

  /**
   * Works around a race in the TCK, which checks for an expected error only once, after the first
   * poll. A late error would fail that test, or the next test if the first is optional. This
   * environment blocks the lookup of the poll interval until the error has arrived.
   */
  private static final class PatientEnvironment extends TestEnvironment {
    private final AtomicBoolean failed = new AtomicBoolean();

    PatientEnvironment() {
      super(TIMEOUT_MILLIS, NO_SIGNAL_MILLIS, POLL_MILLIS);
    }

    @Override
    public void clearAsyncErrors() {
      failed.set(false);
      super.clearAsyncErrors();
    }

    @Override
    public void flop(Throwable thrown, String message) {
      super.flop(thrown, message);
      failed.set(true);
    }

    @Override
    public long defaultPollTimeoutMillis() {
      await()
          .pollDelay(Duration.ZERO)
          .pollInterval(Duration.ofMillis(1))
          .atMost(Duration.ofMillis(TIMEOUT_MILLIS))
          .untilTrue(failed);
      return POLL_MILLIS;
    }
  }

  /** Starts a node with records, and closes another. */
  @BeforeClass
  public void start() {
    node = started();
    closed = started();
    closed.close();
    node.log("log")
        .appendMessages("p", 0, Collections.nCopies(RECORDS, Message.of(new byte[] {1})))
        .orTimeout(TestCluster.SOON.toSeconds(), SECONDS)
        .join();
  }

  private static RaftLogNode started() {
    return RaftLogNode.builder("n1")
        .cluster("tck")
        .member("n1", "n1")
        .transport(new MemoryNetwork().transport())
        .storage(new MemoryStorage())
        .log("log")
        .start();
  }

  /** Closes the running node. */
  @AfterClass
  public void close() {
    node.close();
  }

  @Override
  public Flow.Publisher<LogRecord> createFlowPublisher(long elements) {
    return node.log("log").subscribe(StartAt.earliest());
  }

  @Override
  public Flow.Publisher<LogRecord> createFailedFlowPublisher() {
    return closed.log("log").subscribe(StartAt.earliest());
  }

  /**
   * Retries this TCK test, which allows only 100 ms for garbage collection and can fail on a busy
   * host. A real leak fails every attempt.
   */
  @Override
  @Test
  public void
      required_spec313_cancelMustMakeThePublisherEventuallyDropAllReferencesToTheSubscriber()
          throws Throwable {
    for (int trial = 1; trial < DROPPED_TRIALS; trial++) {
      try {
        super
            .required_spec313_cancelMustMakeThePublisherEventuallyDropAllReferencesToTheSubscriber();
        return;
      } catch (AssertionError e) {
        environment.clearAsyncErrors();
      }
    }
    super.required_spec313_cancelMustMakeThePublisherEventuallyDropAllReferencesToTheSubscriber();
  }

  @Override
  public long maxElementsFromPublisher() {
    return publisherUnableToSignalOnComplete();
  }
}
