package io.raftlog.table.internal;

import io.raftlog.Codec;
import java.io.DataInputStream;
import java.io.IOException;
import java.util.Objects;

/** A command in the table's log. Every instance is valid, so applying it cannot fail. */
public sealed interface Command {
  Codec<Command> CODEC = Codec.of(Command::encode, bytes -> Fields.decode(bytes, Command::read));

  /** The expected version of an unconditional change. */
  long ANY_VERSION = -1;

  /** The types of commands. Their ordinals are stored, so add new types only at the end. */
  enum Kind {
    PUT,
    REMOVE,
    SET_OWNER,
    SET_LIMIT
  }

  Kind kind();

  byte[] encode();

  /** Changes one key of the map, or the owner of one election, if it has the expected version. */
  @SuppressWarnings("ArrayRecordComponent") // commands are never compared
  record Change(Kind kind, String key, long expectedVersion, byte[] value) implements Command {
    public Change {
      Fields.checkKey("the key", key);
      Fields.checkLength(
          "the value", value.length, kind == Kind.REMOVE ? 0 : Fields.MAX_VALUE_BYTES);
      if (kind == Kind.SET_OWNER || expectedVersion != ANY_VERSION) {
        checkVersion(expectedVersion);
      }
      if (kind == Kind.SET_OWNER) {
        var unused = Owner.decode(value);
      }
    }

    @Override
    public byte[] encode() {
      return Fields.encode(
          out -> {
            Fields.writeConstant(kind, out);
            new Row(key, expectedVersion, value).write(out);
          });
    }
  }

  /** Changes the table's capacity. */
  record SetLimit(long maxBytes) implements Command {
    public SetLimit {
      if (maxBytes < 1) {
        throw new IllegalArgumentException("maxBytes must be positive, but was " + maxBytes);
      }
    }

    @Override
    public Kind kind() {
      return Kind.SET_LIMIT;
    }

    @Override
    public byte[] encode() {
      return Fields.encode(
          out -> {
            Fields.writeConstant(kind(), out);
            out.writeLong(maxBytes);
          });
    }
  }

  static Change put(String key, long expectedVersion, byte[] value) {
    Objects.requireNonNull(value, "the value must not be null");
    Fields.checkLength("the value", value.length, Fields.MAX_VALUE_BYTES);
    return new Change(Kind.PUT, key, expectedVersion, value.clone());
  }

  static Change remove(String key, long expectedVersion) {
    return new Change(Kind.REMOVE, key, expectedVersion, Row.NO_VALUE);
  }

  static long checkVersion(long version) {
    if (version < 0) {
      throw new IllegalArgumentException(
          "the expected version must not be negative, but was %s; use 0 for an absent key"
              .formatted(version));
    }
    return version;
  }

  private static Command read(DataInputStream in) throws IOException {
    Kind kind = Fields.readConstant(Kind.values(), in);
    if (kind == Kind.SET_LIMIT) {
      return new SetLimit(in.readLong());
    }
    Row row = Row.read(in);
    return new Change(kind, row.key(), row.version(), row.value());
  }
}
