package io.raftlog.memory;

import io.raftlog.LogRecord;
import io.raftlog.StateMachine;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TimeZone;
import java.util.function.LongUnaryOperator;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Runs one state machine instance through the steps of a {@link StateMachineCheck}, following a
 * node's rules for timers and snapshots. The first run records its results, and later runs compare
 * theirs with them. Owned by the check's thread.
 */
final class CheckRun {
  /** One simulated log record. Without a command, it only advances the time. */
  record Step(String name, long timestamp, @Nullable LogRecord command) {
    Step at(long otherTimestamp) {
      return new Step(
          name + " (moved to " + Instant.ofEpochMilli(otherTimestamp) + ")",
          otherTimestamp,
          command == null
              ? null
              : new LogRecord(
                  command.offset(),
                  otherTimestamp,
                  command.producerId(),
                  command.sequence(),
                  command.key(),
                  command.headers(),
                  command.payload()));
    }
  }

  /**
   * The JVM's default locale and time zone during a run, and whether the run takes snapshots
   * between steps or only after its last step.
   */
  private record Setting(Locale locale, ZoneOffset zone, boolean savesOften) {}

  /**
   * A condition that is changed when the first run is repeated. Each constant has two texts for the
   * failure message: what was changed, and the likely bug if the results differ. All repeats happen
   * after the first run, so a bug listed for {@code LATER}, such as reading the wall clock, can
   * make any variation fail.
   */
  enum Variation {
    LATER(
        "ran later",
        "the wall clock, random numbers, identity hash codes or their order, or a static field"),
    LOCALE("had another locale", "the default locale, as in toUpperCase() or String.format()"),
    ZONE("had another time zone", "the default time zone, as in ZoneId.systemDefault()"),
    UNSAVED("was not saved before", "save() changes the state"),
    RELOADED(
        "went through save() and load()",
        "a field that is not saved or not loaded, or the order of a HashMap or HashSet");

    private final String difference;
    private final String cause;

    Variation(String difference, String cause) {
      this.difference = difference;
      this.cause = cause;
    }
  }

  private record Point(int step, String subject) {}

  /** A locale with a dotless i, and with different digits and separators than the first run's. */
  private static final Locale OTHER_LOCALE = Locale.forLanguageTag("tr-TR-u-nu-arab");

  /** Locales that differ in separators, calendar, collation and weekend, respectively. */
  private static final List<Locale> MORE_LOCALES =
      Stream.of("de-DE", "th-TH", "da-DK", "ar-EG").map(Locale::forLanguageTag).toList();

  /**
   * The time zone of the first run. It is 35 hours and 45 minutes from {@link #OTHER_ZONE}, so the
   * date, the hour and the minute always differ between the two.
   */
  private static final ZoneOffset FIRST_ZONE = ZoneOffset.MIN;

  private static final ZoneOffset OTHER_ZONE = ZoneOffset.ofHoursMinutes(17, 45);

  /**
   * The distance between the additional time zones that are tested. Steps of 45 minutes reach every
   * hour of the day, and every quarter-hour offset that real zones use.
   */
  private static final Duration ZONE_STEP = Duration.ofMinutes(45);

  private static final Duration DAY = Duration.ofDays(1);
  private static final int WEEK_DAYS = 7;

  /**
   * A run's initial budget for snapshots, in bytes. Each step adds {@link #STEP_BYTES} to the
   * budget, and each snapshot subtracts its size, so a large state is saved less often.
   */
  private static final int INITIAL_BYTES = 1 << 20;

  private static final int STEP_BYTES = 1 << 10;
  private static final int EXCERPT_BYTES = 80;
  private static final String SAVED = "the saved bytes";

  private final Supplier<? extends StateMachine> factory;
  private final List<Step> steps;
  private final Map<Point, Object> results;
  private final Setting setting;

  /** How this run differs from the first run; null in the first run. */
  private final @Nullable Variation variation;

  /** The index of the current step; -1 for the empty state. */
  private int index = -1;

  private long budgetBytes = INITIAL_BYTES;
  private long wakeAt;

  CheckRun(Supplier<? extends StateMachine> factory, List<Step> steps) {
    this(factory, steps, new HashMap<>(), new Setting(Locale.US, FIRST_ZONE, true), null);
  }

  private CheckRun(
      Supplier<? extends StateMachine> factory,
      List<Step> steps,
      Map<Point, Object> results,
      Setting setting,
      @Nullable Variation variation) {
    this.factory = factory;
    this.steps = steps;
    this.results = results;
    this.setting = setting;
    this.variation = variation;
  }

  /**
   * Repeats this run with each variation. A single other locale or time zone may give the same
   * result by chance, for example if the state machine only asks whether it is lunch time. Runs
   * with more locales and zones therefore follow. To stay fast, those runs take a snapshot only at
   * the end.
   */
  void repeatAll() {
    for (Variation other : Variation.values()) {
      Locale locale = other == Variation.LOCALE ? OTHER_LOCALE : Locale.US;
      ZoneOffset zone = other == Variation.ZONE ? OTHER_ZONE : FIRST_ZONE;
      repeat(other, new Setting(locale, zone, other != Variation.UNSAVED));
    }
    for (Locale locale : MORE_LOCALES) {
      repeat(Variation.LOCALE, new Setting(locale, FIRST_ZONE, false));
    }
    for (Duration east = ZONE_STEP; east.compareTo(DAY) < 0; east = east.plus(ZONE_STEP)) {
      int seconds = FIRST_ZONE.getTotalSeconds() + (int) east.toSeconds();
      repeat(Variation.ZONE, new Setting(Locale.US, ZoneOffset.ofTotalSeconds(seconds), false));
    }
    // Shift the timestamps too: changing the time zone alone cannot reach a weekend or a month
    // boundary.
    for (int days = 1; days < WEEK_DAYS; days++) {
      long shiftMillis = DAY.toMillis() * days;
      compareZonesAt(timestamp -> timestamp + shiftMillis);
    }
    compareZonesAt(timestamp -> StateMachineCheck.START.toEpochMilli());
  }

  private void repeat(Variation other, Setting otherSetting) {
    new CheckRun(factory, steps, results, otherSetting, other).run();
  }

  /** Runs the steps with shifted timestamps in two time zones, and compares the results. */
  private void compareZonesAt(LongUnaryOperator time) {
    List<Step> moved = steps.stream().map(s -> s.at(time.applyAsLong(s.timestamp()))).toList();
    CheckRun first =
        new CheckRun(
            factory, moved, new HashMap<>(), new Setting(Locale.US, FIRST_ZONE, false), null);
    try {
      first.run();
    } catch (AssertionError e) {
      // Skip the comparison. The test's commands may be valid only at their original timestamps, so
      // this failure does not indicate non-determinism.
      return;
    }
    first.repeat(Variation.ZONE, new Setting(Locale.US, OTHER_ZONE, false));
  }

  /**
   * Runs all steps and returns the responses. Leaves the JVM's default locale and time zone
   * changed.
   */
  List<byte[]> run() {
    Locale.setDefault(setting.locale());
    TimeZone.setDefault(TimeZone.getTimeZone(setting.zone()));
    List<byte[]> answers = new ArrayList<>();
    try {
      StateMachine machine = create();
      recordWakeAt(machine, "wakeAt()");
      machine = maybeSave(machine);
      for (Step step : steps) {
        index++;
        runTimers(machine, step.timestamp());
        LogRecord command = step.command();
        if (command != null) {
          byte[] answer =
              Objects.requireNonNull(
                      machine.apply(command), "apply returned null instead of an empty array")
                  .clone();
          recordOrCompare("the answer", answer);
          answers.add(answer);
        }
        recordWakeAt(machine, "wakeAt()");
        machine = maybeSave(machine);
      }
    } catch (IOException | RuntimeException e) {
      throw new AssertionError(
          "the machine fails at " + currentStepName() + ": " + e + explanation(), e);
    }
    return answers;
  }

  private StateMachine create() {
    return Objects.requireNonNull(factory.get(), "the factory returned null");
  }

  private void runTimers(StateMachine machine, long now) {
    if (wakeAt > now) {
      return;
    }
    machine.onTime(now);
    recordWakeAt(machine, "wakeAt() after onTime()");
    if (wakeAt <= now) {
      throw new IllegalStateException(
          "onTime(" + now + ") must handle all due timers, but left wakeAt() at " + wakeAt);
    }
  }

  /**
   * Takes a snapshot if the budget allows, and returns the instance with which to continue. Equal
   * runs have equal budgets, so they take snapshots at the same steps.
   */
  private StateMachine maybeSave(StateMachine machine) throws IOException {
    budgetBytes += STEP_BYTES;
    if (index < steps.size() - 1 && (budgetBytes < 0 || !setting.savesOften())) {
      return machine;
    }
    byte[] saved = save(machine);
    budgetBytes -= saved.length;
    recordOrCompare(SAVED, saved);
    if (variation != Variation.RELOADED) {
      return machine;
    }
    StateMachine loaded = create();
    ByteArrayInputStream in = new ByteArrayInputStream(saved);
    loaded.load(new DataInputStream(in));
    if (in.available() > 0) {
      throw new IOException(
          "load() has not read the last " + in.available() + " bytes that save() wrote");
    }
    recordWakeAt(loaded, "wakeAt()");
    recordOrCompare(SAVED, save(loaded));
    return loaded;
  }

  private static byte[] save(StateMachine machine) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    machine.save(new DataOutputStream(bytes));
    return bytes.toByteArray();
  }

  private void recordWakeAt(StateMachine machine, String subject) {
    wakeAt = machine.wakeAt();
    recordOrCompare(subject, wakeAt == StateMachine.NEVER ? "NEVER" : Long.toString(wakeAt));
  }

  private void recordOrCompare(String subject, Object value) {
    Object expected = results.putIfAbsent(new Point(index, subject), value);
    if (expected == null || Objects.deepEquals(expected, value)) {
      return;
    }
    if (expected instanceof byte[] first && value instanceof byte[] second) {
      int at = Arrays.mismatch(first, second);
      throw difference(subject + ", from byte " + at, excerpt(first, at), excerpt(second, at));
    }
    throw difference(subject, expected, value);
  }

  private AssertionError difference(String subject, Object first, Object second) {
    return new AssertionError(
        "two instances differ at "
            + currentStepName()
            + " in "
            + subject
            + "\n  first:  "
            + first
            + "\n  second: "
            + second
            + explanation());
  }

  private String currentStepName() {
    return index < 0 ? "the empty state" : steps.get(index).name();
  }

  private String explanation() {
    return variation == null
        ? ""
        : "\nThe second instance "
            + variation.difference
            + ". Likely cause: "
            + variation.cause
            + ".";
  }

  /** Quotes the bytes around a position: ASCII as text, other bytes in hexadecimal. */
  static String excerpt(byte[] bytes, int position) {
    int from = Math.max(0, position - EXCERPT_BYTES / 2);
    int to = Math.min(bytes.length, from + EXCERPT_BYTES);
    StringBuilder text = new StringBuilder(from > 0 ? "...\"" : "\"");
    for (int i = from; i < to; i++) {
      if (bytes[i] >= ' ' && bytes[i] <= '~' && bytes[i] != '\\') {
        text.append((char) bytes[i]);
      } else {
        text.append("\\x").append(HexFormat.of().toHexDigits(bytes[i]));
      }
    }
    return text.append(to < bytes.length ? "\"..." : "\"").toString();
  }
}
