-- The tables that make a replay of dead letters exact. Apply this file after schema-postgresql.sql.

-- The records that a consumer group has failed to apply. origin is the offset of such a record.
-- copy is the offset of the replayed copy that was applied in its place, and letter identifies
-- the dead letter of that copy. Both are null until a copy is applied.
CREATE TABLE IF NOT EXISTS raftlog_failure (
  log VARCHAR(64) NOT NULL,
  name VARCHAR(255) NOT NULL,
  formation UUID NOT NULL,
  origin BIGINT NOT NULL,
  copy BIGINT,
  letter BIGINT,
  PRIMARY KEY (log, name, formation, origin)
);

-- The offsets from first to just before next, which a slice has passed without applying them.
-- If old_slices is not 0, this concerns only the records of old_slice in that earlier slice count.
-- A slice's row with first = 0 ends where the slice began to keep these two tables.
CREATE TABLE IF NOT EXISTS raftlog_gap (
  log VARCHAR(64) NOT NULL,
  name VARCHAR(255) NOT NULL,
  formation UUID NOT NULL,
  slices INTEGER NOT NULL,
  slice INTEGER NOT NULL,
  old_slices INTEGER NOT NULL,
  old_slice INTEGER NOT NULL,
  first BIGINT NOT NULL,
  next BIGINT NOT NULL,
  PRIMARY KEY (log, name, formation, slices, slice, old_slices, old_slice, first)
);
