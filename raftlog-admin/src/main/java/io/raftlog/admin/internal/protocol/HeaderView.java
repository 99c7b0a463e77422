package io.raftlog.admin.internal.protocol;

import java.util.Objects;

/** A header of a record. */
public record HeaderView(String name, Bytes value) {
  public HeaderView {
    Objects.requireNonNull(name, "a header needs a name");
    Objects.requireNonNull(value, "a header needs a value");
  }
}
