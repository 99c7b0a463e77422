package io.raftlog.spring.internal.payloads;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Compares the fields of one JSON object with the properties of its class. Another release may have
 * written extra fields or fewer fields. Both together look like a rename, which would lose a value.
 * Owned by the thread that reads the object.
 */
final class FieldChanges {
  /** An object has both extra and absent fields. The message quotes no values. */
  static final class RenameException extends RuntimeException {
    private static final long serialVersionUID = 1;

    RenameException(String message) {
      super(message);
    }
  }

  private static final int MAX_REPORTED_FIELDS = 10;

  private final Set<String> given;
  private final Set<String> extra;
  private final List<String> absent = new ArrayList<>();

  FieldChanges(Collection<String> fields, boolean ignoresCase) {
    Comparator<String> order =
        ignoresCase ? String.CASE_INSENSITIVE_ORDER : Comparator.naturalOrder();
    given = new TreeSet<>(order);
    given.addAll(fields);
    extra = new TreeSet<>(order);
    extra.addAll(fields);
  }

  /** Declares fields that the object may have or lack. */
  void allow(Collection<String> names) {
    names.forEach(extra::remove);
  }

  /** Declares a field that the class reads. */
  void expect(String name, List<String> aliases) {
    extra.remove(name);
    allow(aliases);
    if (!given.contains(name) && aliases.stream().noneMatch(given::contains)) {
      absent.add(name);
    }
  }

  void rejectRename(Class<?> type) {
    if (!extra.isEmpty() && !absent.isEmpty()) {
      throw new RenameException(
          "the JSON for %s lacks the fields %s and has the unknown fields %s; give a renamed field its other name with @JsonAlias, or list a removed field in @JsonIgnoreProperties"
              .formatted(
                  type.getName(),
                  absent,
                  extra.stream().limit(MAX_REPORTED_FIELDS).map(PayloadReader::cut).toList()));
    }
  }
}
