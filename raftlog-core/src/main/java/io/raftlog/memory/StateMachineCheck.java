package io.raftlog.memory;

import io.raftlog.LogRecord;
import io.raftlog.Message;
import io.raftlog.StateMachine;
import io.raftlog.TypedStateMachine;
import io.raftlog.memory.CheckRun.Step;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.TimeZone;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;

/**
 * Tests that a {@link StateMachine} is deterministic, without a node. For use by one thread.
 *
 * <pre>{@code
 * StateMachineCheck.of(Shop::new).command(reserve).pass(Duration.ofHours(1)).command(buy).run();
 * }</pre>
 *
 * <p>One instance runs the commands. Other instances replay them, each with one difference, so that
 * a failure can name its likely cause: a later wall clock, another default locale, another default
 * time zone, no snapshots, or many restarts through {@code save} and {@code load}. Each instance
 * also creates new objects, which have different identity hash codes. Responses, {@code wakeAt} and
 * saved bytes must be equal. The zones cover each hour of the day. Two of the zones are also
 * compared with the log's time moved to each day of the week, and to the turn of a year. In all,
 * the commands run 55 times.
 *
 * <p>The check cannot find:
 *
 * <ul>
 *   <li>a fault that the given commands do not show. For example, a {@code HashMap} often has the
 *       same iteration order after {@code load}, unless the original map has grown and then shrunk;
 *   <li>a dependency on something that is constant within one JVM: the order of {@code Set.of} and
 *       {@code Map.of}, hash codes of enums and classes, a locale or zone kept in a static field,
 *       the default charset, configuration, files, and the versions of the JDK and of libraries;
 *   <li>logic that tests for a specific date in the default time zone, unless the commands'
 *       timestamps are near that date;
 *   <li>a wall clock that is only compared with a deadline, or rounded to a unit longer than {@link
 *       #clockGap};
 *   <li>a query that changes the state.
 * </ul>
 *
 * <p>{@link io.raftlog.StateOptions#compareInterval} finds the effects of these faults on the
 * states of running nodes.
 */
public final class StateMachineCheck {
  /** The timestamp of commands before the first {@link #pass}: 2030-01-01, 00:00 UTC. */
  public static final Instant START = Instant.parse("2030-01-01T00:00:00Z");

  /**
   * The default for {@link #clockGap}. It is longer than one tick of a coarse system clock, so that
   * later runs see a different time.
   */
  private static final Duration DEFAULT_CLOCK_GAP = Duration.ofMillis(20);

  /**
   * Serializes checks, because each check changes and later restores the JVM's default locale and
   * time zone.
   */
  private static final ReentrantLock DEFAULTS = new ReentrantLock();

  private final Supplier<? extends StateMachine> factory;
  private final List<Step> steps = new ArrayList<>();
  private long nowMillis = START.toEpochMilli();
  private long commandCount;
  private long clockGapNanos = DEFAULT_CLOCK_GAP.toNanos();

  private StateMachineCheck(Supplier<? extends StateMachine> factory) {
    this.factory = Objects.requireNonNull(factory, "factory must not be null");
  }

  @SuppressWarnings("ReferenceEquality") // distinct instances may be equal, so compare identity
  private void checkFactory() {
    StateMachine first = factory.get();
    if (first != null && first == factory.get()) {
      throw new AssertionError(
          "the factory returns one instance twice; it must create a new, empty one each time");
    }
  }

  /**
   * Creates a check for a state machine.
   *
   * @param factory creates a new, empty state each time
   * @return a check without commands
   */
  public static StateMachineCheck of(Supplier<? extends StateMachine> factory) {
    return new StateMachineCheck(factory);
  }

  /**
   * Creates a check for a typed state machine.
   *
   * @param factory creates a new, empty state each time
   * @param <C> the type of the commands
   * @param <A> the type of the responses
   * @return a check without commands
   */
  public static <C, A> TypedCheck<C, A> ofTyped(
      Supplier<? extends TypedStateMachine<C, A>> factory) {
    StateMachineCheck check = of(factory);
    TypedStateMachine<C, A> empty =
        Objects.requireNonNull(factory.get(), "the factory returned null");
    return new TypedCheck<>(check, empty.commandCodec(), empty.answerCodec());
  }

  /**
   * Adds a command. Failure messages identify a command by its number, starting at 0.
   *
   * @param command the encoded command; copied
   * @return this check
   */
  public StateMachineCheck command(byte[] command) {
    return command(Message.of(command));
  }

  /**
   * Adds a command with a key or headers, as if it was appended to the log directly.
   *
   * @param command the record's content
   * @return this check
   */
  public StateMachineCheck command(Message command) {
    LogRecord record =
        new LogRecord(
            steps.size(),
            nowMillis,
            "check",
            commandCount,
            command.key(),
            command.headers(),
            command.payload());
    steps.add(
        new Step(
            "command %s %s".formatted(commandCount, CheckRun.excerpt(record.payloadBytes(), 0)),
            nowMillis,
            record));
    commandCount++;
    return this;
  }

  /**
   * Advances the log's time without waiting. Due timers run in one call of {@link
   * StateMachine#onTime} at the end of that time. The step occupies one offset, like the internal
   * record that triggers timers in a real log.
   *
   * @param time not negative; counts in whole milliseconds
   * @return this check
   */
  public StateMachineCheck pass(Duration time) {
    nowMillis = Math.addExact(nowMillis, notNegative(time).toMillis());
    steps.add(
        new Step("pass(%s) before command %s".formatted(time, commandCount), nowMillis, null));
    return this;
  }

  /**
   * Sets how long {@link #run} waits, in real time, between the first instance and the other
   * instances. A gap of one second detects a state machine that reads the wall clock in seconds.
   *
   * @param gap not negative; 20 ms by default
   * @return this check
   */
  public StateMachineCheck clockGap(Duration gap) {
    clockGapNanos = notNegative(gap).toNanos();
    return this;
  }

  private static Duration notNegative(Duration time) {
    if (time.isNegative()) {
      throw new IllegalArgumentException("the time must not be negative, but was " + time);
    }
    return time;
  }

  /**
   * Runs the check on the calling thread. A small state is saved after every step, a large one less
   * often, so time and memory grow linearly with the commands.
   *
   * <p>The JVM's default locale and time zone are changed, and restored at the end. Do not run
   * tests that depend on them in parallel.
   *
   * @return the response to each command, for the test's own assertions
   * @throws AssertionError at the first difference, or at any failure that would stop the state
   *     machine on a node
   */
  public List<byte[]> run() {
    DEFAULTS.lock();
    try {
      return runAndRestoreDefaults();
    } finally {
      DEFAULTS.unlock();
    }
  }

  private List<byte[]> runAndRestoreDefaults() {
    Locale locale = Locale.getDefault();
    Locale display = Locale.getDefault(Locale.Category.DISPLAY);
    Locale format = Locale.getDefault(Locale.Category.FORMAT);
    TimeZone zone = TimeZone.getDefault();
    try {
      checkFactory();
      CheckRun first = new CheckRun(factory, steps);
      List<byte[]> answers = first.run();
      long endNanos = System.nanoTime() + clockGapNanos;
      for (long left = clockGapNanos; left > 0; left = endNanos - System.nanoTime()) {
        LockSupport.parkNanos(left);
      }
      first.repeatAll();
      return answers;
    } finally {
      Locale.setDefault(locale);
      Locale.setDefault(Locale.Category.DISPLAY, display);
      Locale.setDefault(Locale.Category.FORMAT, format);
      TimeZone.setDefault(zone);
    }
  }
}
