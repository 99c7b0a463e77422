package io.raftlog.documents;

import static io.raftlog.documents.BillingCluster.GROUP;
import static io.raftlog.documents.BillingCluster.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftlog.Consistency;
import io.raftlog.LogRecord;
import io.raftlog.Message;
import io.raftlog.RaftLog;
import io.raftlog.RaftLogException;
import io.raftlog.StartAt;
import io.raftlog.jdbc.Database;
import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.awaitility.core.ConditionFactory;

/**
 * One sequence of faults and repairs, after which each order must have one invoice. A seed or a
 * {@link RepairScript} decides the steps. A seed does not decide how far the consumers get between
 * them. Owned by one thread.
 *
 * <p>There are three exceptions:
 *
 * <ul>
 *   <li>An order may have no invoice if the operator has chosen to skip its last record, and it had
 *       no pending dead letter then.
 *   <li>An order's replayed copies may add invoices if a restore or a migration has since omitted
 *       the tables that record failures.
 *   <li>An order is not checked if a replay's preview has warned while its dead letter was pending.
 * </ul>
 */
final class RepairSequence {
  private static final int STEPS = 14;
  private static final int MAX_SLICES = 4;
  private static final Pattern ADVISED_SEEK =
      Pattern.compile("`raftlog [^`]*seek [^`]*?(\\d+)[^`\\d]*`");
  private static final Pattern ADVISED_MOVE = Pattern.compile("moveTo\\(log, \"\\w+\", (\\d+)\\)");

  /** The steps of a whole sequence. */
  interface Steps {
    void takeIn(RepairSequence sequence) throws Exception;
  }

  enum Step {
    BUG(3),
    FIX(3),
    REPLAY(4),
    SEEK_BACK(2),
    SEEK_TO_END(1),
    REBUILD(3),
    PAUSE_OR_RESUME(1),
    TRIM(1),
    RESTART(1),
    CHANGE_SLICES(2),
    BACK_UP(1),
    RESTORE(3),
    RESTORE_OLDER_DUMP(1),
    LOSE_FAILURE_TABLES(1);

    private final int weight;

    Step(int weight) {
      this.weight = weight;
    }

    static Step draw(SplittableRandom random) {
      List<Step> steps = new ArrayList<>();
      for (Step step : values()) {
        steps.addAll(Collections.nCopies(step.weight, step));
      }
      return steps.get(random.nextInt(steps.size()));
    }
  }

  private final SplittableRandom random;
  private final InvoiceDatabase invoices;
  private final BillingCluster cluster;
  private final Database database;
  private final RaftLog log;
  private final List<String> history;

  /** For each order id, the offsets of its original record and of its replayed copies. */
  private final Map<Integer, List<Long>> offsets = new TreeMap<>();

  private final Set<Long> skippedOffsets = new HashSet<>();
  private final Set<Integer> warnedOrders = new HashSet<>();
  private long trackedEnd;

  /** The dead letters from this offset on are pending. */
  private long replayedEnd;

  /** The failure tables are complete for the orders from this id on. */
  private int firstExactOrder;

  /** Whether the operator may still call the moveTo that the status advises after a restore. */
  private boolean mayMove;

  private RepairSequence(
      SplittableRandom random,
      InvoiceDatabase invoices,
      BillingCluster cluster,
      List<String> history) {
    this.random = random;
    this.invoices = invoices;
    this.cluster = cluster;
    this.database = Database.of(invoices.dataSource());
    this.log = cluster.orders();
    this.history = history;
  }

  /** Runs a seed's sequence, and throws an error with the seed and the steps if it fails. */
  static void run(long seed) {
    SplittableRandom random = new SplittableRandom(seed);
    int slices = 1 + random.nextInt(MAX_SLICES);
    int maxBatch = random.nextBoolean() ? 3 : 100;
    String failure = "seed %d failed; repeat it with -Dseed=%d".formatted(seed, seed);
    run(failure, random, slices, maxBatch, RepairSequence::takeRandomSteps);
  }

  /** Runs a script, and throws an error with its name and the steps if it fails. */
  static void run(RepairScript script) {
    Steps steps =
        sequence -> {
          script.takeIn(sequence);
          sequence.checkEachOrder();
        };
    run(script + " failed", new SplittableRandom(0), script.slices, 100, steps);
  }

  private static void run(
      String failure, SplittableRandom random, int slices, int maxBatch, Steps steps) {
    List<String> history = new ArrayList<>();
    history.add("start with %d slices and batches of %d".formatted(slices, maxBatch));
    try (InvoiceDatabase invoices = new InvoiceDatabase();
        BillingCluster cluster = new BillingCluster(invoices.dataSource(), slices, maxBatch)) {
      steps.takeIn(new RepairSequence(random, invoices, cluster, history));
    } catch (Exception | AssertionError e) {
      throw new AssertionError(
          "%s: %s%n  %s".formatted(failure, e.getMessage(), String.join("\n  ", history)), e);
    }
  }

  private void takeRandomSteps() throws Exception {
    orderInEachSlice();
    catchUp();
    takeOlderDump();
    take(Step.BACK_UP);
    take(Step.BUG);
    order(12);
    catchUp();
    for (int i = 0; i < STEPS; i++) {
      take(Step.draw(random));
      if (random.nextBoolean()) {
        order(1 + random.nextInt(10));
      }
      if (random.nextInt(3) > 0 && !cluster.group().isPaused()) {
        catchUp();
      }
    }
    take(Step.FIX);
    resume();
    catchUp();
    do {
      replay();
      catchUp();
    } while (end(cluster.deadLetters()) > replayedEnd);
    check();
    if (random.nextInt(4) == 0) {
      checkDeliberateSecondReplay();
    }
  }

  void take(Step step) throws Exception {
    switch (step) {
      case BUG -> {
        int remainder = random.nextInt(3);
        note("fail for id %% 3 == %d", remainder);
        cluster.failFor(order -> order % 3 == remainder);
      }
      case FIX -> {
        note("fix the handler");
        cluster.failFor(order -> false);
      }
      case REPLAY -> replay();
      case SEEK_BACK -> seek(drawHandledOffset());
      case SEEK_TO_END -> {
        long committed = committed();
        acceptLoss(trackedEnd, order -> last(order) >= committed);
        seek(trackedEnd);
      }
      case REBUILD -> rebuild(drawHandledOffset());
      case PAUSE_OR_RESUME -> {
        if (cluster.group().isPaused()) {
          resume();
        } else {
          pause();
        }
      }
      case TRIM -> {
        long offset = drawHandledOffset();
        note("trim before %d", offset);
        retrying(() -> log.trimBefore(offset).join());
      }
      case RESTART -> {
        String id = random.nextBoolean() ? "n2" : "n3";
        boolean crashes = random.nextBoolean();
        note("%s %s, and start it again", crashes ? "kill" : "stop", id);
        cluster.restart(id, crashes);
      }
      case CHANGE_SLICES -> changeSlices(1 + random.nextInt(MAX_SLICES));
      case BACK_UP -> {
        note("back up the database");
        invoices.backUp();
      }
      case RESTORE -> {
        note("restore the database");
        invoices.restore();
        recover();
      }
      case RESTORE_OLDER_DUMP -> {
        restoreOlderDump();
        recover();
      }
      case LOSE_FAILURE_TABLES -> {
        note("empty the failure tables");
        invoices.emptyFailureTables();
        firstExactOrder = offsets.size();
      }
    }
  }

  void failFor(int order) {
    note("fail for id %d", order);
    cluster.failFor(id -> id == order);
  }

  void changeSlices(int slices) {
    note("change to %d slices", slices);
    cluster.changeSlices(slices);
  }

  void awaitSlices(int slices) {
    polling().until(() -> cluster.group().committedOffsets().size() == slices);
  }

  void takeOlderDump() throws SQLException {
    invoices.takeOlderDump();
  }

  void restoreOlderDump() throws SQLException {
    note("restore the first backup, except for the failure tables");
    invoices.restoreOlderDump();
    firstExactOrder = offsets.size();
  }

  /** Returns the log's start, or a later offset up to the lowest committed offset. */
  private long drawHandledOffset() {
    double fraction = Math.max(0, 2 * random.nextDouble() - 1);
    long start = log.status().startOffset();
    return start + Math.round(fraction * Math.max(0, committed() - start));
  }

  /** Appends orders with their own keys, with a shared key, and without a key. */
  private void order(int count) {
    append(
        count,
        (id, order) -> {
          int kind = random.nextInt(3);
          return kind == 0 ? order : order.withTextKey(kind == 1 ? "shared" : "key" + id);
        });
  }

  /** Consecutive records without a key go to all slices in turn. */
  private void orderInEachSlice() {
    orderWithoutKey(MAX_SLICES);
  }

  void orderWithoutKey(int count) {
    append(count, (id, order) -> order);
  }

  void orderWithSharedKey(int count) {
    append(count, (id, order) -> order.withTextKey("shared"));
  }

  private void append(int count, BiFunction<Integer, Message, Message> addKey) {
    List<Message> orders = new ArrayList<>();
    for (int id = offsets.size(); orders.size() < count; id++) {
      orders.add(addKey.apply(id, Message.ofText(String.valueOf(id))));
    }
    int first = offsets.size();
    note("append orders %d to %d at offset %d", first, first + orders.size() - 1, trackedEnd);
    retrying(() -> log.appendMessages("shop", first, orders).join());
    trackRecords();
  }

  private void trackRecords() {
    for (LogRecord record : read(log, trackedEnd)) {
      offsets.computeIfAbsent(orderOf(record), id -> new ArrayList<>()).add(record.offset());
      trackedEnd = record.offset() + 1;
    }
  }

  void replay() {
    long end = end(cluster.deadLetters());
    boolean hasWarned = retrying(cluster::replay).contains("Warning");
    if (hasWarned) {
      warnedOrders.addAll(ordersWithDeadLetters());
    }
    replayedEnd = end;
    long firstCopy = trackedEnd;
    trackRecords();
    note(
        "replay: %d copies at offset %d%s",
        trackedEnd - firstCopy, firstCopy, hasWarned ? ", with a warning" : "");
  }

  void seek(long offset) {
    note("seek to %d", offset);
    retrying(() -> log.seek(GROUP, StartAt.offset(offset)).join());
  }

  void pause() {
    note("pause");
    retrying(() -> log.pause(GROUP).join());
  }

  void resume() {
    if (cluster.group().isPaused()) {
      note("resume");
      retrying(() -> log.resume(GROUP).join());
    }
  }

  void rebuild(long offset) {
    note("rebuild from %d", offset);
    retrying(
        () -> {
          database.rebuild(
              log,
              GROUP,
              offset,
              connection -> {
                try (var statement = connection.createStatement()) {
                  statement.execute("DELETE FROM invoices WHERE record_offset >= " + offset);
                }
              });
          return true;
        });
  }

  /** Applies one of the advised remedies for a restore, sometimes after a premature replay. */
  private void recover() throws SQLException {
    if (random.nextInt(3) == 0) {
      replay();
    }
    int remedy = random.nextInt(4);
    if (remedy == 0) {
      moveTo(trackedEnd);
    } else if (remedy == 1 && log.status().startOffset() == 0) {
      rebuild(0);
    } else {
      // A slice notices the restore at its next batch. The status then names the remedy.
      mayMove = true;
      resume();
      orderInEachSlice();
      catchUp();
      mayMove = false;
    }
  }

  /** Continues without the records before an offset that the restored database has not applied. */
  void moveTo(long offset) throws SQLException {
    List<Integer> invoiced = invoices.invoicedOrders();
    acceptLoss(offset, order -> !invoiced.contains(order));
    note("moveTo %d", offset);
    retrying(
        () -> {
          database.moveTo(log, GROUP, offset);
          return true;
        });
    // A repeated move leaves the group paused.
    retrying(
        () -> {
          log.resume(GROUP).join();
          return true;
        });
  }

  private void acceptLoss(long before, Predicate<Integer> isSkipped) {
    Set<Integer> pending = ordersWithDeadLetters();
    for (int order : offsets.keySet()) {
      if (last(order) < before && isSkipped.test(order) && !pending.contains(order)) {
        skippedOffsets.add(last(order));
      }
    }
  }

  /** Waits until the group has committed all records, and follows the status's advice meanwhile. */
  void catchUp() {
    Set<String> followed = new HashSet<>();
    try {
      polling()
          .until(
              () -> {
                List<String> problems = cluster.problems();
                // A status can outlast its remedy, so follow advice again only after it was gone.
                followed.retainAll(problems);
                for (String problem : problems) {
                  if (followed.add(problem)) {
                    follow(problem);
                  }
                }
                return committed() >= trackedEnd;
              });
    } finally {
      note(
          "wait for offset %d: committed %s, problems %s",
          trackedEnd, cluster.group().committedOffsets(), followed);
    }
  }

  private void follow(String problem) throws SQLException {
    Matcher seek = ADVISED_SEEK.matcher(problem);
    Matcher move = ADVISED_MOVE.matcher(problem);
    if (seek.find()) {
      long offset = Long.parseLong(seek.group(1));
      // Another instance may already have advised a lower offset, or the log was trimmed since.
      if (offset <= committed() && offset >= log.status().startOffset()) {
        seek(offset);
      }
    } else if (move.find() && mayMove) {
      mayMove = false;
      moveTo(Long.parseLong(move.group(1)));
    }
  }

  /** Checks the invoices, and accepts no warning or skip as a reason for a wrong number. */
  void checkEachOrder() throws SQLException {
    warnedOrders.clear();
    skippedOffsets.clear();
    check();
  }

  private void check() throws SQLException {
    List<Integer> invoiced = invoices.invoicedOrders();
    List<String> faults = new ArrayList<>();
    offsets.forEach(
        (order, records) -> {
          int count = Collections.frequency(invoiced, order);
          int min = skippedOffsets.contains(last(order)) ? 0 : 1;
          int max = order < firstExactOrder ? records.size() : 1;
          if ((count < min || count > max) && !warnedOrders.contains(order)) {
            faults.add("order %d at offsets %s has %d invoices".formatted(order, records, count));
          }
        });
    assertThat(faults).isEmpty();
  }

  private void checkDeliberateSecondReplay() throws Exception {
    int order = offsets.size();
    failFor(order);
    order(1);
    catchUp();
    take(Step.FIX);
    replay();
    catchUp();
    note("remove the replay's bookmark");
    retrying(() -> cluster.deadLetters().removeSubscription("replay/orders/billing").join());
    replay();
    catchUp();

    assertThat(invoices.invoicedOrders()).filteredOn(id -> id == order).hasSize(2);
  }

  private long last(int order) {
    return Collections.max(offsets.get(order));
  }

  private long committed() {
    return Collections.min(cluster.group().committedOffsets());
  }

  private Set<Integer> ordersWithDeadLetters() {
    Set<Integer> orders = new HashSet<>();
    read(cluster.deadLetters(), replayedEnd).forEach(letter -> orders.add(orderOf(letter)));
    return orders;
  }

  private static int orderOf(LogRecord record) {
    return Integer.parseInt(record.text());
  }

  private static List<LogRecord> read(RaftLog source, long from) {
    List<LogRecord> records = new ArrayList<>();
    for (long end = end(source); from + records.size() < end; ) {
      retrying(() -> records.addAll(source.read(from + records.size(), 1_000).join().records()));
    }
    return records;
  }

  private static long end(RaftLog source) {
    return retrying(() -> source.endOffset(Consistency.LINEARIZABLE).join());
  }

  /** Repeats an operator's call after a failure that an election can cause. */
  private static <T> T retrying(Callable<T> call) {
    List<T> results = new ArrayList<>();
    polling()
        .ignoreExceptionsMatching(
            failure ->
                failure instanceof IOException
                    || failure instanceof RaftLogException
                    || failure.getCause() instanceof RaftLogException)
        .until(() -> results.add(call.call()));
    return results.get(0);
  }

  private static ConditionFactory polling() {
    return await()
        .dontCatchUncaughtExceptions()
        .pollInSameThread()
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofMillis(20))
        .atMost(LIMIT);
  }

  @SuppressWarnings("AnnotateFormatMethod") // The annotation is not a dependency of this module.
  private void note(String format, Object... arguments) {
    history.add(format.formatted(arguments));
  }
}
