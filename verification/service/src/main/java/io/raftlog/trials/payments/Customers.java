package io.raftlog.trials.payments;

import io.raftlog.harness.ChildProcess;
import io.raftlog.harness.NodeMain;
import io.raftlog.harness.ProcessCluster;
import io.raftlog.harness.TrialException;
import io.raftlog.harness.Waiting;
import io.raftlog.trials.payments.app.Payment;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

/**
 * The load: one thread for each account. A customer retries each payment until an instance accepts
 * it, and only then makes the next payment. The test therefore knows exactly which payments exist,
 * and their order on each account. The test's main thread calls the methods.
 */
final class Customers {
  static final List<String> ACCOUNTS = IntStream.range(0, 16).mapToObj(i -> "a" + i).toList();

  private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(3);
  private static final int RETRY_MILLIS = 500;
  private static final int INVALID_ONE_IN = 50;

  private final ProcessCluster cluster;
  private final Queue<Payment> accepted = new ConcurrentLinkedQueue<>();
  private final AtomicInteger active = new AtomicInteger();
  private final AtomicInteger calls = new AtomicInteger();
  private volatile CountDownLatch stop = new CountDownLatch(0);

  Customers(ProcessCluster cluster) {
    this.cluster = cluster;
  }

  void start(int round, Random seeds) {
    stop = new CountDownLatch(1);
    active.set(ACCOUNTS.size());
    for (String account : ACCOUNTS) {
      Random random = new Random(seeds.nextLong());
      NodeMain.inThread(account, () -> pay(account, round, random));
    }
  }

  /** Waits for the payments in flight, and returns the payments of all rounds. */
  List<Payment> finish() throws InterruptedException {
    stop.countDown();
    cluster.await("the service to accept all payments", () -> active.get() == 0);
    return List.copyOf(accepted);
  }

  private void pay(String account, int round, Random random) throws InterruptedException {
    List<String> payees = ACCOUNTS.stream().filter(other -> !other.equals(account)).toList();
    for (int i = 0; !stop.await(thinkMillis(i, random), TimeUnit.MILLISECONDS); i++) {
      long cents = random.nextInt(INVALID_ONE_IN) == 0 ? -1 : random.nextInt(1, 500);
      String payee = payees.get(random.nextInt(payees.size()));
      Payment payment = new Payment(account + "-" + round + "-" + i, account, payee, cents);
      while (!trySend(payment)) {
        Thread.sleep(RETRY_MILLIS);
      }
      accepted.add(payment);
    }
    active.decrementAndGet();
  }

  /** Customers slow down during a round, so that a busy host can still start an instance. */
  private static int thinkMillis(int paymentsInRound, Random random) {
    return random.nextInt(2_000 + 500 * paymentsInRound);
  }

  private boolean trySend(Payment payment) throws InterruptedException {
    List<ChildProcess> ready =
        cluster.nodes().stream()
            .filter(node -> node.told("ready") == 1 && !node.nodeId().equals(Deployment.WORKER))
            .toList();
    if (ready.isEmpty()) {
      return false;
    }
    int number = calls.incrementAndGet();
    ChildProcess instance = ready.get(number % ready.size());
    String call = payment.id() + "/" + number;
    try {
      instance.command(InstanceMain.request(call, payment));
      Waiting.until("a response", RESPONSE_TIMEOUT, () -> instance.told(call) >= 0);
      return instance.told(call) == InstanceMain.ACCEPTED;
    } catch (TrialException instanceIsDownOrSlow) {
      return false;
    }
  }
}
