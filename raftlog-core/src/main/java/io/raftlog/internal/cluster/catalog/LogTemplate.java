package io.raftlog.internal.cluster.catalog;

import io.raftlog.LogOptions;
import io.raftlog.NodeId;
import io.raftlog.internal.format.entry.Fields;
import io.raftlog.internal.format.entry.LogSettings;
import io.raftlog.internal.format.entry.Member;
import io.raftlog.internal.format.entry.Membership;
import io.raftlog.internal.format.entry.RetentionCodec;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.stream.LongStream;

/**
 * The options and the first voters of a created log. Many logs have equal ones, which are stored
 * once.
 *
 * @param values the options, in the order of {@link #of}
 * @param founders the membership in the log's first entry
 */
public record LogTemplate(List<Long> values, Membership founders) {
  /** Stands for a default that depends on each node's heap. */
  private static final long OWN_DEFAULT = -1;

  /** The template of a log that begins with the voters of a membership. */
  public static LogTemplate of(LogOptions options, Membership present) {
    List<Long> values =
        LongStream.concat(
                LongStream.of(
                    options.electionTimeout().toNanos(),
                    options.heartbeatInterval().toNanos(),
                    options.appendTimeout().toNanos(),
                    options.maxPayloadBytes(),
                    options.maxBatchBytes(),
                    replace(
                        options.maxInFlightBytes(),
                        LogOptions.DEFAULT_MAX_IN_FLIGHT_BYTES,
                        OWN_DEFAULT),
                    options.maxInFlightAppends(),
                    options.maxWaitingReads(),
                    replace(options.cacheBytes(), LogOptions.DEFAULT_CACHE_BYTES, OWN_DEFAULT)),
                RetentionCodec.encode(options.retention()))
            .boxed()
            .toList();
    LogSettings settings =
        new LogSettings(options.maxProducers(), options.producerExpiry().toNanos());
    return new LogTemplate(
        values, new Membership(present.voters(), List.of(), settings, present.planVersion()));
  }

  /** The template of a log in a backup. Its founders only carry the settings. */
  public static LogTemplate ofBackup(LogOptions options) {
    List<Member> none = List.of(new Member(new NodeId("none"), RosterMember.UNKNOWN));
    return of(options, new Membership(none, List.of(), new LogSettings(1, 1)));
  }

  public LogOptions options() {
    Iterator<Long> value = values.iterator();
    return LogOptions.builder()
        .electionTimeout(Duration.ofNanos(value.next()))
        .heartbeatInterval(Duration.ofNanos(value.next()))
        .appendTimeout(Duration.ofNanos(value.next()))
        .maxPayloadBytes(value.next().intValue())
        .maxBatchBytes(value.next().intValue())
        .maxInFlightBytes(
            replace(value.next(), OWN_DEFAULT, LogOptions.DEFAULT_MAX_IN_FLIGHT_BYTES))
        .maxInFlightAppends(value.next().intValue())
        .maxWaitingReads(value.next().intValue())
        .cacheBytes(replace(value.next(), OWN_DEFAULT, LogOptions.DEFAULT_CACHE_BYTES))
        .retention(RetentionCodec.decode(value::next))
        .maxProducers(founders.settings().maxProducers())
        .producerExpiry(Duration.ofNanos(founders.settings().producerExpiryNanos()))
        .build();
  }

  private static long replace(long value, long found, long replacement) {
    return value == found ? replacement : value;
  }

  public void write(DataOutputStream out) throws IOException {
    Fields.writeList(values, (value, to) -> to.writeLong(value), out);
    byte[] encoded = new byte[founders.encodedBytes()];
    founders.encode(ByteBuffer.wrap(encoded));
    out.writeShort(encoded.length);
    out.write(encoded);
  }

  public static LogTemplate read(DataInputStream in) throws IOException {
    return new LogTemplate(
        Fields.readList(in, DataInputStream::readLong),
        Membership.decode(ByteBuffer.wrap(in.readNBytes(in.readUnsignedShort()))));
  }
}
