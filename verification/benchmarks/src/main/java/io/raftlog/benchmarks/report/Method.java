package io.raftlog.benchmarks.report;

import java.util.List;
import java.util.Locale;

/** Links a table of the published page to its section of {@code docs/evidence/method.md}. */
final class Method {
  private Method() {}

  /** Returns an empty line, and a link to the section with the given heading. */
  static List<String> link(String heading) {
    String anchor = heading.toLowerCase(Locale.ROOT).replace(' ', '-');
    return List.of("", "[Method and limits](method.md#%s)".formatted(anchor));
  }
}
