import org.jspecify.annotations.NullMarked;

/** A replicated map and leader elections: {@link io.raftlog.table.Table}. */
@NullMarked
module io.raftlog.table {
  requires transitive io.raftlog.core;
  requires org.slf4j;
  requires static org.jspecify;
  requires static net.javacrumbs.shedlock.core;

  exports io.raftlog.table;
  exports io.raftlog.table.shedlock;
}
