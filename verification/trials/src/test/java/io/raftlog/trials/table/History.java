package io.raftlog.trials.table;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.harness.NodeMain;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * Records what each process observes in a file that survives {@code kill -9}, and checks the
 * combined history. On Linux, {@link System#nanoTime} is the same clock in all processes.
 */
final class History {
  private static final String SUFFIX = ".history";

  enum Kind {
    /** The term whose token is the event's number was valid at the event's time. */
    VALID,
    /** The process is about to increment the counter to the event's number. */
    ATTEMPT,
    APPLIED,
    CONFLICT
  }

  private record Event(String process, Kind kind, long number, long nanos) {}

  private final List<Event> events = new ArrayList<>();

  /** Appends an event with a single write, which an interrupt cannot abort. */
  static void record(NodeMain main, Kind kind, long number, long nanos) {
    Path file =
        main.directory().resolve(main.nodeId() + "-" + ProcessHandle.current().pid() + SUFFIX);
    try (FileOutputStream out = new FileOutputStream(file.toFile(), true)) {
      out.write((kind + " " + number + " " + nanos + "\n").getBytes(UTF_8));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Reads the events of all processes, except for a last line that a kill has truncated. */
  History(Path directory) throws IOException {
    try (var files = Files.newDirectoryStream(directory, "*" + SUFFIX)) {
      for (Path file : files) {
        String[] lines = Files.readString(file).split("\n", -1);
        for (int i = 0; i < lines.length - 1; i++) {
          String[] words = lines[i].split(" ", -1);
          events.add(
              new Event(
                  file.getFileName().toString(),
                  Kind.valueOf(words[0]),
                  Long.parseLong(words[1]),
                  Long.parseLong(words[2])));
        }
      }
    }
    events.sort(Comparator.comparingLong(Event::nanos));
  }

  /**
   * Checks that terms never overlap and that tokens grow. Either violation makes a token follow a
   * higher token, or appear in two processes.
   *
   * @return the process that owned each term, as a name that begins with its node id
   */
  List<String> checkTerms() {
    List<String> owners = new ArrayList<>();
    Event previous = new Event("nobody", Kind.VALID, 0, 0);
    for (Event event : select(Kind.VALID).toList()) {
      if (event.number() != previous.number() || !event.process().equals(previous.process())) {
        assertThat(event.number())
            .as("%s after %s", event, previous)
            .isGreaterThan(previous.number());
        owners.add(event.process());
      }
      previous = event;
    }
    return owners;
  }

  /**
   * Checks that each value up to the counter's total was reported as applied exactly once. A value
   * may be missing only if an attempt to write it got no result, for example because of a kill.
   */
  void checkCounter(long total) {
    List<Long> applied = select(Kind.APPLIED).map(Event::number).toList();
    assertThat(applied).isNotEmpty().doesNotHaveDuplicates().allMatch(value -> value <= total);

    List<Long> possiblyApplied = new ArrayList<>(select(Kind.ATTEMPT).map(Event::number).toList());
    select(Kind.CONFLICT).map(Event::number).forEach(possiblyApplied::remove);
    assertThat(LongStream.rangeClosed(1, total).filter(value -> !possiblyApplied.contains(value)))
        .as("values that were written although every attempt reported a conflict")
        .isEmpty();
  }

  private Stream<Event> select(Kind kind) {
    return events.stream().filter(event -> event.kind() == kind);
  }
}
