package io.raftlog.internal.shared;

import io.raftlog.ProblemKind;
import java.util.List;
import java.util.Map;

/**
 * The beginnings of the texts of consumers' problems. Release 1d9a06dbd has no field for the {@link
 * ProblemKind} in heartbeats or in the admin endpoint's JSON. It sends and decodes the kind as one
 * of these prefixes, so they must not change.
 */
public final class ProblemTexts {
  public static final String WARNING = "warning: ";
  public static final String DELAYED = "waiting for the delay";
  public static final String EXAMINING = "examining slice ";
  public static final String COUNT_CHANGE = "handles all records alone, ";
  public static final String COUNT_CHANGE_WAIT = "idle until the slice count changes ";
  public static final String HUNG = "the handler has not returned for a minute";
  public static final String HUNG_BATCH = "batch of offsets ";
  public static final String RETRY_LATER = "retry later";

  public static final String WAITING_KEYS = RETRY_LATER + " for a key";

  public static final String UNFIT = "this instance is unfit: ";
  public static final String UNFIT_STANDBY = "leaves its slices to other instances: ";

  private static final List<Map.Entry<String, ProblemKind>> KIND_BY_PREFIX =
      List.of(
          Map.entry(WARNING, ProblemKind.WARNING),
          Map.entry(DELAYED, ProblemKind.DELAYED),
          Map.entry(EXAMINING, ProblemKind.EXAMINING),
          Map.entry(COUNT_CHANGE, ProblemKind.SLICE_COUNT_CHANGE),
          Map.entry(COUNT_CHANGE_WAIT, ProblemKind.SLICE_COUNT_CHANGE),
          Map.entry(HUNG, ProblemKind.HUNG_HANDLER),
          Map.entry(HUNG_BATCH, ProblemKind.HUNG_HANDLER),
          Map.entry(WAITING_KEYS, ProblemKind.WAITING_KEYS),
          Map.entry(RETRY_LATER, ProblemKind.ENVIRONMENT),
          Map.entry(UNFIT, ProblemKind.INSTANCE),
          Map.entry(UNFIT_STANDBY, ProblemKind.INSTANCE));

  private ProblemTexts() {}

  /** Decodes the kind of a problem that another process has reported without a known kind. */
  public static ProblemKind decodeKind(String text, boolean hasOffset) {
    if (text.isEmpty()) {
      return ProblemKind.NONE;
    }
    for (Map.Entry<String, ProblemKind> entry : KIND_BY_PREFIX) {
      if (text.startsWith(entry.getKey())) {
        return entry.getValue();
      }
    }
    return hasOffset ? ProblemKind.RECORD : ProblemKind.OTHER;
  }
}
