import org.jspecify.annotations.NullMarked;

/** A replicated map and leader elections: {@link io.raftlog.table.Table}. */
@NullMarked
@SuppressWarnings("module") // The module of the qualified export is compiled later.
module io.raftlog.table {
  requires transitive io.raftlog.core;
  requires org.slf4j;
  requires static org.jspecify;
  requires static net.javacrumbs.shedlock.core;

  exports io.raftlog.table;
  exports io.raftlog.table.shedlock;
  exports io.raftlog.table.internal to
      io.raftlog.spring;
}
