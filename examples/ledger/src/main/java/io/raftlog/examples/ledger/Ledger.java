package io.raftlog.examples.ledger;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Lets three processes transfer money between the same few accounts, and kills each process once.
 * Then forgets one account holder, and checks on every process that no balance was ever negative,
 * that the total is unchanged, and that the histories, a projection and the acknowledged transfers
 * all give the same balances.
 */
public final class Ledger {
  private static final List<String> ACCOUNTS = List.of("ada", "bob", "cho", "dev", "eve", "fay");
  private static final int OPENING_CENTS = 1_000;
  private static final int RESPONSES_BEFORE_KILL = 15;
  private static final long TIMEOUT_SECONDS = 180;

  private final List<TellerProcess> tellers = new ArrayList<>();

  /** The balances that follow from the acknowledged transfers. */
  private final Map<String, Long> expected = new ConcurrentHashMap<>();

  private final AtomicInteger done = new AtomicInteger();
  private final AtomicInteger refused = new AtomicInteger();
  private volatile boolean isStopping;

  private Ledger() {}

  /** Runs the example. The system property {@code data} names the directory for its files. */
  public static void main(String[] arguments) throws Exception {
    Path data = Files.createDirectories(Path.of(System.getProperty("data", "target")));
    List<String> violations = run(Files.createTempDirectory(data, "ledger-"));
    violations.forEach(System.out::println);
    System.out.println("{\"verified\":" + violations.isEmpty() + "}");
    System.exit(violations.isEmpty() ? 0 : 1);
  }

  /** Runs the scenario, and returns the violations that it has found. */
  static List<String> run(Path directory) throws Exception {
    Ledger ledger = new Ledger();
    ExecutorService threads = Executors.newCachedThreadPool();
    try {
      String members = "n1=%s,n2=%s,n3=%s".formatted(Addresses.free(3).toArray());
      for (String id : List.of("n1", "n2", "n3")) {
        ledger.tellers.add(new TellerProcess(id, members, directory));
      }
      System.out.println("started n1, n2 and n3, with their data and logs in " + directory);
      return threads
          .submit(() -> ledger.transferAndAudit(threads, directory))
          .get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    } finally {
      ledger.tellers.forEach(TellerProcess::close);
      threads.shutdownNow();
    }
  }

  private List<String> transferAndAudit(ExecutorService threads, Path directory) throws Exception {
    for (String account : ACCOUNTS) {
      tellers.get(0).request("open " + account + " " + OPENING_CENTS);
      expected.put(account, (long) OPENING_CENTS);
    }
    System.out.println(
        "opened %s accounts with %s cents each".formatted(ACCOUNTS.size(), OPENING_CENTS));
    List<Future<Integer>> callers =
        tellers.stream().map(teller -> threads.submit(() -> sendTransfers(teller))).toList();
    for (TellerProcess teller : tellers) {
      awaitResponses(callers);
      teller.kill();
      System.out.println("killed %s after %s transfers; it restarts".formatted(teller.id, done));
    }
    awaitResponses(callers);
    isStopping = true;
    int requests = 0;
    for (Future<Integer> caller : callers) {
      requests += caller.get();
    }
    System.out.println(
        "%s requests: %s transfers made, %s refused for lack of money"
            .formatted(requests, done, refused));
    List<String> violations = new Forgetting(tellers, directory).run("ada", "bob");
    for (TellerProcess teller : tellers) {
      audit(teller, violations);
    }
    return violations;
  }

  /** Sends random transfers until the example stops, and returns their number. */
  private int sendTransfers(TellerProcess teller) throws IOException, InterruptedException {
    Random random = new Random();
    int count = 0;
    while (!isStopping) {
      int first = random.nextInt(ACCOUNTS.size());
      String from = ACCOUNTS.get(first);
      String to = ACCOUNTS.get((first + random.nextInt(1, ACCOUNTS.size())) % ACCOUNTS.size());
      long cents = random.nextInt(1, OPENING_CENTS);
      String request = "transfer %s-%s %s %s %s".formatted(teller.id, count++, from, to, cents);
      if (teller.request(request).equals("done")) {
        expected.merge(from, -cents, Long::sum);
        expected.merge(to, cents, Long::sum);
        done.incrementAndGet();
      } else {
        refused.incrementAndGet();
      }
      if (teller.responses.get() >= RESPONSES_BEFORE_KILL
          && tellers.stream().anyMatch(other -> other.responses.get() == 0)) {
        Thread.sleep(200); // Leave the CPU to the process that is restarting.
      }
    }
    return count;
  }

  /** Waits until every process is serving transfers. */
  private void awaitResponses(List<Future<Integer>> callers)
      throws InterruptedException, ExecutionException {
    while (tellers.stream().anyMatch(teller -> teller.responses.get() < RESPONSES_BEFORE_KILL)) {
      for (Future<Integer> caller : callers) {
        if (caller.isDone()) {
          caller.get(); // throws the caller's failure
        }
      }
      Thread.sleep(10);
    }
  }

  private void audit(TellerProcess teller, List<String> violations)
      throws IOException, InterruptedException {
    long total = 0;
    for (String account : ACCOUNTS) {
      long[] found =
          Arrays.stream(teller.request("audit " + account).split(" ", -1))
              .mapToLong(Long::parseLong)
              .toArray();
      long history = found[0];
      long lowest = found[1];
      long projected = found[2];
      long acknowledged = expected.getOrDefault(account, 0L);
      if (lowest < 0 || history != acknowledged || projected != acknowledged) {
        violations.add(
            "%s, account %s: the acknowledged transfers give %s cents, the history %s, and the projection %s; the lowest balance was %s"
                .formatted(teller.id, account, acknowledged, history, projected, lowest));
      }
      total += history;
    }
    if (total != (long) OPENING_CENTS * ACCOUNTS.size()) {
      violations.add("%s: the total has changed to %s cents".formatted(teller.id, total));
    }
    System.out.println("audited %s: %s cents in total".formatted(teller.id, total));
  }
}
