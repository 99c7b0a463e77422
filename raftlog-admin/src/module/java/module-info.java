import org.jspecify.annotations.NullMarked;

/** The endpoint for operators: {@link io.raftlog.admin.AdminServer}. */
@NullMarked
module io.raftlog.admin {
  requires transitive io.raftlog.core;
  requires com.google.gson;
  requires jdk.httpserver;
  requires org.slf4j;
  requires static org.jspecify;

  exports io.raftlog.admin;

  opens io.raftlog.admin.internal.protocol to
      com.google.gson;
}
