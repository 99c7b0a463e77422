package io.raftlog.admin.internal.protocol;

import java.io.InputStream;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * An operation of the endpoint. The constants are all of its routes: the server dispatches on them,
 * the command line calls them, and docs/reference/http.md describes them. Immutable.
 *
 * @param <T> the type of the JSON response, or {@link InputStream} for a download
 */
public final class Route<T> {
  private enum Load {
    /** Status and repairs, which must stay available while data requests are at their limit. */
    CONTROL,
    /** Reads or appends records. */
    DATA
  }

  /** Filled by the constants below, so it must be declared first. */
  private static final Map<String, Route<?>> BY_METHOD_AND_PATH = new LinkedHashMap<>();

  public static final Route<NodeView> STATUS = get("status", NodeView.class, Load.CONTROL);
  public static final Route<Overview> OVERVIEW = get("overview", Overview.class, Load.CONTROL);
  public static final Route<NodeView.Current> LOG =
      get("log", NodeView.Current.class, Load.CONTROL);
  public static final Route<ClientsView> CLIENTS = get("clients", ClientsView.class, Load.CONTROL);
  public static final Route<TraceView> TRACE = get("trace", TraceView.class, Load.DATA);
  public static final Route<TraceView> TRACE_OFFSET =
      get("trace/offset", TraceView.class, Load.DATA);
  public static final Route<RecordView.Page> READ =
      get("records", RecordView.Page.class, Load.DATA);
  public static final Route<RecordView.Matches> SEARCH =
      get("search", RecordView.Matches.class, Load.DATA);
  public static final Route<Appends.Outcome> APPEND =
      post("records", Appends.Outcome.class, Load.DATA);

  public static final Route<InputStream> BACKUP = download("backup");
  public static final Route<BackupView.Run> ADD_RESTORE_POINT =
      post("backup/point", BackupView.Run.class, Load.DATA);
  public static final Route<BackupView.Run> TAKE_OVER_BACKUP =
      post("backup/take-over", BackupView.Run.class, Load.DATA);
  public static final Route<InputStream> EXPORT = download("export");
  public static final Route<NodeView.LogChange> CREATE_LOG =
      post("logs/create", NodeView.LogChange.class, Load.CONTROL);
  public static final Route<NodeView.LogChange> DELETE_LOG =
      post("logs/delete", NodeView.LogChange.class, Load.CONTROL);
  public static final Route<NodeView.RetentionChange> PREVIEW_RETENTION =
      get("retention", NodeView.RetentionChange.class, Load.CONTROL);
  public static final Route<NodeView.RetentionChange> CHANGE_RETENTION =
      post("retention", NodeView.RetentionChange.class, Load.CONTROL);
  public static final Route<NodeView.Done> TRIM = post("trim", NodeView.Done.class, Load.CONTROL);
  public static final Route<ErasureView> ERASE_TRIMMED =
      post("erase", ErasureView.class, Load.CONTROL);
  public static final Route<ErasureView> ERASE_DELETED_LOGS =
      post("erase/deleted-logs", ErasureView.class, Load.CONTROL);
  public static final Route<ErasureView> POLL_ERASURE =
      get("erase", ErasureView.class, Load.CONTROL);
  public static final Route<NodeView.Done> CHANGE_STATE_MACHINE =
      post("machine", NodeView.Done.class, Load.CONTROL);

  public static final Route<GroupsView> GROUPS = get("groups", GroupsView.class, Load.CONTROL);
  public static final Route<MovePreview> PREVIEW_MOVE =
      get("subscriptions/preview", MovePreview.class, Load.CONTROL);
  public static final Route<NodeView.Done> CHANGE_SUBSCRIPTION =
      post("subscriptions", NodeView.Done.class, Load.CONTROL);

  public static final Route<NodeView.Done> PAUSE_OR_RESUME =
      post("groups", NodeView.Done.class, Load.CONTROL);

  public static final Route<DeadLetterView.Page> DEAD_LETTERS =
      get("dead-letters", DeadLetterView.Page.class, Load.DATA);
  public static final Route<Preview> PREVIEW_DEAD_LETTERS =
      get("dead-letters/preview", Preview.class, Load.DATA);
  public static final Route<NodeView.Replayed> DISCARD_ONE =
      post("dead-letters/discard", NodeView.Replayed.class, Load.DATA);
  public static final Route<NodeView.Replayed> DISCARD_BEFORE =
      post("dead-letters/discard-before", NodeView.Replayed.class, Load.DATA);
  public static final Route<NodeView.Replayed> PLAN_REPLAY_TO_ALL =
      get("replay", NodeView.Replayed.class, Load.DATA);
  public static final Route<NodeView.Replayed> REPLAY_TO_ALL =
      post("replay", NodeView.Replayed.class, Load.DATA);
  public static final Route<NodeView.Replayed> SKIP_FOR_ALL =
      post("replay/skip", NodeView.Replayed.class, Load.DATA);

  public static final Route<ReplayPlan> PLAN_REPLAY_TO_GROUP =
      get("replay/group", ReplayPlan.class, Load.DATA);
  public static final Route<NodeView.Replayed> REPLAY_TO_GROUP =
      post("replay/group", NodeView.Replayed.class, Load.DATA);
  public static final Route<NodeView.Replayed> SKIP_FOR_GROUP =
      post("replay/group/skip", NodeView.Replayed.class, Load.DATA);
  public static final Route<NodeView.Replayed> REPLAY_ONE =
      post("replay/group/one", NodeView.Replayed.class, Load.DATA);

  public static final Route<NodeView.Leader> TRANSFER =
      post("transfer", NodeView.Leader.class, Load.CONTROL);
  public static final Route<MembersView> MEMBERS = get("members", MembersView.class, Load.CONTROL);
  public static final Route<MembersView.Progress> CHANGE_MEMBERS =
      post("members", MembersView.Progress.class, Load.CONTROL);
  public static final Route<MembersView.Progress> POLL_MEMBER_CHANGE =
      get("members/change", MembersView.Progress.class, Load.CONTROL);

  private final boolean isPost;
  private final String name;
  private final Class<T> responseType;
  private final Load load;

  private Route(boolean isPost, String name, Class<T> responseType, Load load) {
    this.isPost = isPost;
    this.name = name;
    this.responseType = responseType;
    this.load = load;
  }

  private static <T> Route<T> get(String name, Class<T> responseType, Load load) {
    return register(new Route<>(false, name, responseType, load));
  }

  private static <T> Route<T> post(String name, Class<T> responseType, Load load) {
    return register(new Route<>(true, name, responseType, load));
  }

  private static Route<InputStream> download(String name) {
    return get(name, InputStream.class, Load.DATA);
  }

  private static <T> Route<T> register(Route<T> route) {
    BY_METHOD_AND_PATH.put(route.toString(), route);
    return route;
  }

  public static List<Route<?>> all() {
    return List.copyOf(BY_METHOD_AND_PATH.values());
  }

  /** Finds a route by its method and path, such as {@code GET /v1/status}. */
  public static Optional<Route<?>> find(String methodAndPath) {
    return Optional.ofNullable(BY_METHOD_AND_PATH.get(methodAndPath));
  }

  /**
   * Returns the route that a preview's step names. It need not be one of the constants, because the
   * preview may come from a newer node.
   */
  public static Route<NodeView.Replayed> of(Preview.Step step) {
    return new Route<>(true, step.route(), NodeView.Replayed.class, Load.DATA);
  }

  /** Whether the method is POST, as it is for every change. Otherwise it is GET. */
  public boolean isPost() {
    return isPost;
  }

  /** The path below {@code /v1/}. */
  String name() {
    return name;
  }

  public String path() {
    return "/v1/" + name;
  }

  public Class<T> responseType() {
    return responseType;
  }

  /** Whether the audit log records each request, as it does for changes and downloads. */
  public boolean isAudited() {
    return isPost || responseType == InputStream.class;
  }

  /** Whether a request counts towards the node's limit of concurrent data requests. */
  public boolean isLimited() {
    return load == Load.DATA;
  }

  /** Returns the method and the path, such as {@code GET /v1/status}. */
  @Override
  public String toString() {
    return (isPost ? "POST " : "GET ") + path();
  }
}
