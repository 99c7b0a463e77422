package io.raftlog.admin;

import io.raftlog.admin.internal.protocol.Route;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * The parameters that each POST accepts. A change must not ignore a parameter, because the caller
 * may rely on it, as on {@code dryRun}. A GET does ignore unknown parameters, so that the command
 * line of a later release can send filters that it also applies itself. Immutable.
 */
final class ChangeParameters {
  private static final Map<Route<?>, List<String>> BY_ROUTE = new HashMap<>();

  /** The further parameters that a route accepts for each value of its {@code action}. */
  private static final Map<Route<?>, Map<String, List<String>>> BY_ACTION =
      Map.of(
          Route.CHANGE_STATE_MACHINE,
          Map.of("skip", List.of("offset", "overrule"), "rebuild", List.of("offset")),
          Route.CHANGE_SUBSCRIPTION,
          Map.of(
              "skip",
              List.of("offset"),
              "seek",
              List.of("offset", "earliest"),
              "rewind",
              List.of("offset", "earliest")),
          Route.CHANGE_MEMBERS,
          Map.of(
              "add", List.of("id", "address"),
              "add-learner", List.of("id", "address"),
              "remove", List.of("id"),
              "replace", List.of("old", "id", "address")));

  static {
    accept("log", Route.APPEND, Route.DELETE_LOG);
    accept("log keepMillis minBytes keepBytes maxBytes noCompression", Route.CREATE_LOG);
    accept("log keepMillis minBytes heldBytes maxBytes", Route.CHANGE_RETENTION);
    accept("log before", Route.TRIM, Route.ERASE_TRIMMED);
    accept("log action", Route.CHANGE_STATE_MACHINE);
    accept("log name action", Route.CHANGE_SUBSCRIPTION, Route.PAUSE_OR_RESUME);
    accept("log name letters until", Route.DISCARD_ONE, Route.DISCARD_BEFORE);
    accept(
        "log name letters until unguarded",
        Route.REPLAY_TO_ALL,
        Route.SKIP_FOR_ALL,
        Route.REPLAY_TO_GROUP,
        Route.SKIP_FOR_GROUP,
        Route.REPLAY_ONE);
    accept("log to", Route.TRANSFER);
    accept("action", Route.CHANGE_MEMBERS);
    BY_ROUTE.put(Route.ERASE_DELETED_LOGS, List.of());
    BY_ROUTE.put(Route.ADD_RESTORE_POINT, List.of());
    BY_ROUTE.put(Route.TAKE_OVER_BACKUP, List.of());
  }

  private ChangeParameters() {}

  private static void accept(String names, Route<?>... routes) {
    for (Route<?> route : routes) {
      BY_ROUTE.put(route, List.of(names.split(" ")));
    }
  }

  /** Returns the parameters of a POST. The action is empty if the request has none. */
  static List<String> of(Route<?> route, String action) {
    List<String> names =
        new ArrayList<>(Objects.requireNonNull(BY_ROUTE.get(route), route::toString));
    names.addAll(BY_ACTION.getOrDefault(route, Map.of()).getOrDefault(action, List.of()));
    names.add("timeoutMillis");
    return names;
  }
}
