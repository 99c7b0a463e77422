import org.jspecify.annotations.NullMarked;

/** A replicated map and leader elections: {@link io.raftlog.table.Table}. */
@NullMarked
module io.raftlog.table {
  requires transitive io.raftlog.core;
  requires org.slf4j;
  requires static org.jspecify;

  exports io.raftlog.table;
}
