/**
 * Tracks the writes that a handler begins, keeps their order, and decides whether their failures
 * are a record's fault. Start reading at {@code HandlerWrites}. This package must not use {@code
 * delivery}.
 */
@NullMarked
package io.raftlog.internal.consumer.writes;

import org.jspecify.annotations.NullMarked;
