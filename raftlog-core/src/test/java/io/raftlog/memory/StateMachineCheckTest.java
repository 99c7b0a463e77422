package io.raftlog.memory;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.raftlog.LogRecord;
import io.raftlog.StateMachine;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.text.Collator;
import java.time.DayOfWeek;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.Calendar;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TimeZone;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

class StateMachineCheckTest {
  private static final AtomicLong SHARED = new AtomicLong();

  /** A correct state machine: a set of words that is cleared one second after the last command. */
  static class Words implements StateMachine {
    final Set<String> words;
    long due = NEVER;

    Words() {
      this(new TreeSet<>());
    }

    Words(Set<String> words) {
      this.words = words;
    }

    Object answer(LogRecord command) {
      return words.size();
    }

    @Override
    public byte[] apply(LogRecord command) {
      words.add(new String(command.payloadBytes(), UTF_8));
      due = command.timestamp() + 1000;
      return answer(command).toString().getBytes(UTF_8);
    }

    @Override
    public long wakeAt() {
      return due;
    }

    @Override
    public void onTime(long nowMillis) {
      words.clear();
      due = NEVER;
    }

    @Override
    public void save(DataOutputStream out) throws IOException {
      out.writeLong(due);
      out.writeInt(words.size());
      for (String word : words) {
        out.writeUTF(word);
      }
    }

    @Override
    public void load(DataInputStream in) throws IOException {
      due = in.readLong();
      for (int left = in.readInt(); left > 0; left--) {
        words.add(in.readUTF());
      }
    }
  }

  @Test
  void shouldPassACorrectStateMachineAndRunItsTimers() {
    assertThat(check(Words::new, 30).run())
        .map(answer -> new String(answer, UTF_8))
        .endsWith("30", "1", "2");
  }

  @Test
  void shouldFindTheWallClock() {
    assertFinds(answering(command -> System.currentTimeMillis()), "command 0", "wall clock");
  }

  @Test
  void shouldFindACoarseClockWithALongerGap() {
    StateMachineCheck check = check(answering(command -> System.currentTimeMillis() / 100), 1);
    assertThatThrownBy(check.clockGap(Duration.ofMillis(120))::run)
        .hasMessageContaining("wall clock");
  }

  @Test
  void shouldFindRandomNumbers() {
    assertFinds(answering(command -> Math.random()), "the answer", "random numbers");
  }

  @Test
  void shouldFindTheOrderOfIdentityHashCodes() {
    assertFinds(
        answering(
            command -> {
              Map<Object, Integer> byIdentity = new HashMap<>();
              for (int i = 0; i < 10; i++) {
                byIdentity.put(new Object(), i);
              }
              return List.copyOf(byIdentity.values());
            }),
        "identity hash codes");
  }

  @Test
  void shouldFindStaticState() {
    assertFinds(answering(command -> SHARED.incrementAndGet()), "static field");
  }

  @Test
  void shouldFindTheOrderOfAHashSetAfterLoad() {
    assertFinds(() -> new Words(new HashSet<>()), "the saved bytes", "HashSet");
  }

  @Test
  void shouldFindTheLocale() {
    assertFinds(answering(command -> "i".toUpperCase(Locale.getDefault())), "default locale");
    assertFinds(answering(command -> String.format("%d", command.offset())), "default locale");
  }

  @Test
  void shouldFindTheTimeZone() {
    assertFinds(
        answering(
            command ->
                LocalDate.ofInstant(
                    Instant.ofEpochMilli(command.timestamp()), ZoneId.systemDefault())),
        "default time zone");
  }

  @Test
  void shouldFindEachUseOfTheTimeZoneAtAnyTimeOfTheLog() {
    Map<String, Function<ZonedDateTime, Object>> uses =
        Map.of(
            "hour", ZonedDateTime::getHour,
            "hour of a dial", time -> time.getHour() % 12,
            "minute", ZonedDateTime::getMinute,
            "day", ZonedDateTime::getDayOfMonth,
            "day of the week", ZonedDateTime::getDayOfWeek,
            "month", ZonedDateTime::getMonth,
            "year", ZonedDateTime::getYear,
            "lunch hour", time -> time.getHour() == 12,
            "Sunday", time -> time.getDayOfWeek() == DayOfWeek.SUNDAY,
            "first of a month", time -> time.getDayOfMonth() == 1);
    for (long minutes = 0; minutes < 7 * 24 * 60; minutes += 7 * 60 + 7) {
      Duration passed = Duration.ofDays(minutes == 0 ? 0 : 40).plusMinutes(minutes);
      uses.forEach(
          (name, use) -> {
            Supplier<Words> factory =
                answering(
                    command ->
                        use.apply(
                            Instant.ofEpochMilli(command.timestamp())
                                .atZone(ZoneId.systemDefault())));
            StateMachineCheck check = StateMachineCheck.of(factory).clockGap(Duration.ZERO);
            assertThat(catchThrowable(check.pass(passed).command(new byte[0])::run))
                .as("%s after %s", name, passed)
                .hasMessageContaining("default time zone");
          });
    }
  }

  @Test
  void shouldFindTheCalendarAndTheAlphabetOfTheLocale() {
    assertFinds(answering(command -> Calendar.getInstance().getCalendarType()), "default locale");
    assertFinds(answering(command -> Collator.getInstance().compare("aa", "b")), "default locale");
  }

  @Test
  void shouldPassAStateMachineWithAFixedZoneThatValidatesTimestamps() {
    long start = StateMachineCheck.START.toEpochMilli();
    Supplier<Words> factory =
        answering(
            command -> {
              assertThat(command.timestamp()).isBetween(start, start + 1000);
              return Instant.ofEpochMilli(command.timestamp()).atZone(ZoneId.of("Asia/Tokyo"));
            });

    assertThat(check(factory, 3).run()).hasSize(5);
  }

  @Test
  void shouldFindAFieldThatIsNotSaved() {
    assertFinds(
        () ->
            new Words() {
              private int count;

              @Override
              Object answer(LogRecord command) {
                return ++count;
              }
            },
        "at command 1 \"w1\" in the answer, from byte 0\n  first:  \"2\"\n  second: \"1\"\n",
        "a field that is not saved");
  }

  @Test
  void shouldFindATimerThatIsNotLoaded() {
    assertFinds(
        () ->
            new Words() {
              @Override
              public void load(DataInputStream in) throws IOException {
                super.load(in);
                due = NEVER;
              }
            },
        "in wakeAt()",
        "second: NEVER");
  }

  @Test
  void shouldFindASaveThatChangesTheState() {
    assertFinds(
        () ->
            new Words() {
              @Override
              public void save(DataOutputStream out) throws IOException {
                super.save(out);
                words.clear();
              }
            },
        "save() changes the state");
  }

  @Test
  void shouldFindBytesThatAreNotLoaded() {
    assertFinds(
        () ->
            new Words() {
              @Override
              public void load(DataInputStream in) {}
            },
        "the empty state",
        "has not read the last 12 bytes");
  }

  @Test
  void shouldFindATimerThatStaysDue() {
    assertFinds(
        () ->
            new Words() {
              @Override
              public void onTime(long nowMillis) {}
            },
        "pass(PT1S) before command 30",
        "must handle all due timers");
  }

  @Test
  void shouldNameTheCommandThatThrows() {
    assertFinds(
        answering(command -> 1 / (7 - command.offset())),
        "fails at command 7",
        "ArithmeticException");
  }

  @Test
  void shouldLoadAGrowingStateOftenAtLinearCost() {
    List<Integer> loaded = new ArrayList<>();
    check(
            () ->
                new Words() {
                  @Override
                  public void load(DataInputStream in) throws IOException {
                    loaded.add(in.available());
                    super.load(in);
                  }
                },
            2000)
        .run();

    assertThat(loaded).hasSizeGreaterThan(500);
    // A load after every command would read 12 MB.
    assertThat(loaded.stream().mapToInt(bytes -> bytes).sum()).isLessThan(3_200_000);
  }

  private static Supplier<Words> answering(Function<LogRecord, Object> function) {
    return () ->
        new Words() {
          @Override
          Object answer(LogRecord command) {
            return function.apply(command);
          }
        };
  }

  private static StateMachineCheck check(Supplier<Words> factory, int words) {
    StateMachineCheck check = StateMachineCheck.of(factory);
    for (int i = 0; i < words; i++) {
      check.command(("w" + i).getBytes(UTF_8));
    }
    // Exposes HashSet ordering: "p" precedes "a" with 16 buckets, but follows it with 64.
    return check.pass(Duration.ofSeconds(1)).command(new byte[] {'a'}).command(new byte[] {'p'});
  }

  private static void assertFinds(Supplier<Words> factory, String... parts) {
    List<Object> before = defaults();
    assertThatThrownBy(check(factory, 30)::run)
        .isInstanceOf(AssertionError.class)
        .hasMessageContainingAll(parts);
    assertThat(defaults()).isEqualTo(before);
  }

  private static List<Object> defaults() {
    return List.of(
        Locale.getDefault(), Locale.getDefault(Locale.Category.FORMAT), TimeZone.getDefault());
  }
}
