package io.raftlog.internal.cluster.catalog;

import static io.raftlog.internal.cluster.catalog.MemberRole.LEARNER;
import static io.raftlog.internal.cluster.catalog.MemberRole.NONE;
import static io.raftlog.internal.cluster.catalog.MemberRole.VOTER;
import static io.raftlog.internal.cluster.catalog.SampleCatalog.INCARNATION_1;
import static io.raftlog.internal.cluster.catalog.SampleCatalog.INCARNATION_2;
import static io.raftlog.internal.cluster.catalog.SampleCatalog.N1;
import static io.raftlog.internal.cluster.catalog.SampleCatalog.N2;
import static io.raftlog.internal.cluster.catalog.SampleCatalog.OPTIONS;
import static io.raftlog.internal.cluster.catalog.SampleCatalog.ORIGIN;
import static io.raftlog.internal.cluster.catalog.SampleCatalog.OWN_DEFAULTS;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.Compression;
import io.raftlog.LogOptions;
import io.raftlog.NodeId;
import io.raftlog.Retention;
import io.raftlog.internal.cluster.catalog.CatalogCommands.Kind;
import io.raftlog.internal.format.entry.Fields;
import io.raftlog.internal.format.entry.GoldenBytes;
import io.raftlog.internal.format.entry.Member;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Pins the byte format of the catalog's commands, its state and its log templates. */
class CatalogGoldenTest {
  private static final String WHEN_CHANGED =
      "The catalog's format changed: stored catalogs cannot be read any more, and released nodes do"
          + " not understand this. If that is meant, add a feature level and a new file, and keep"
          + " reading this one.";

  private static final NodeId N3 = new NodeId("n3");
  private static final RosterMember MEMBER_1 =
      new RosterMember(N1, "one:7001", INCARNATION_1, VOTER, VOTER);
  private static final RosterMember MEMBER_2 =
      new RosterMember(N2, "two:7002", RosterMember.UNKNOWN, VOTER, VOTER);

  private static final CatalogState RESTORED =
      CatalogState.restored(Map.of("orders", LogTemplate.ofBackup(OPTIONS)));

  private final List<CatalogState> states = new ArrayList<>();
  private final Catalog catalog = new Catalog(states::add);

  @ParameterizedTest
  @EnumSource
  void shouldWriteTheGoldenCommand(Kind kind) {
    GoldenBytes.assertGolden(file("command", kind), command(kind), WHEN_CHANGED);
  }

  private static byte[] command(Kind kind) {
    return switch (kind) {
      case FOUND -> CatalogCommands.found(ORIGIN, List.of(MEMBER_1, MEMBER_2));
      case CREATE -> CatalogCommands.create("orders", SampleCatalog.template(OPTIONS));
      case DELETE -> CatalogCommands.delete("orders");
      case CHANGE ->
          CatalogCommands.change(
              List.of(new Assignment(N1, "", NONE), new Assignment(N3, "three:7003", LEARNER)));
      case ADVANCE -> CatalogCommands.advance(settled(2, List.of(), List.of()));
      case CANCEL -> CatalogCommands.cancel();
      case MOVE -> CatalogCommands.move(N2, "new:7002");
      case IDENTIFY -> CatalogCommands.identify(new Member(N2, INCARNATION_2));
      case RESTORE -> CatalogCommands.restore(RESTORED);
    };
  }

  @Test
  void shouldApplyTheGoldenRestoreOnlyOnce() {
    apply(Kind.FOUND);

    CatalogState state = apply(Kind.RESTORE);

    assertThat(state.logs()).isEqualTo(RESTORED.logs());
    assertThat(state.logs().get(0).storageId()).isEqualTo("_raftlog.-1.orders");
    GoldenBytes.assertGolden("catalog/state_restored", Fields.encode(state::write), WHEN_CHANGED);
    assertThat(Fields.decode(golden("catalog/state_restored"), CatalogState::read))
        .isEqualTo(state);
    apply(Kind.DELETE);
    assertThat(apply(Kind.RESTORE).logs()).isEmpty();
  }

  @Test
  void shouldNotRestoreOverACreatedLog() {
    apply(Kind.FOUND);
    apply(Kind.CREATE);

    assertThat(catalog.decide(golden(file("command", Kind.RESTORE))).kind())
        .isEqualTo(Decision.Kind.CONFLICT);
  }

  @Test
  void shouldApplyTheGoldenCommandsForLogs() {
    Roster founded = settled(1, List.of(MEMBER_1, MEMBER_2), List.of());
    CreatedLog orders = new CreatedLog("orders", 2, SampleCatalog.template(OPTIONS));

    assertThat(apply(Kind.FOUND)).isEqualTo(new CatalogState(1, founded, List.of()));
    assertThat(apply(Kind.CREATE)).isEqualTo(new CatalogState(2, founded, List.of(orders)));
    assertThat(apply(Kind.DELETE)).isEqualTo(new CatalogState(3, founded, List.of()));
  }

  @Test
  void shouldApplyTheGoldenCommandsForAMembershipChange() {
    List<RosterMember> changing =
        List.of(
            MEMBER_1.with(VOTER, NONE),
            MEMBER_2,
            new RosterMember(N3, "three:7003", RosterMember.UNKNOWN, NONE, LEARNER));
    List<RosterMember> reverting = List.of(MEMBER_1, MEMBER_2, changing.get(2).with(NONE, NONE));
    apply(Kind.FOUND);

    assertThat(apply(Kind.CHANGE).roster())
        .isEqualTo(new Roster(ORIGIN, 2, 2, Roster.Phase.CATCHING_UP, changing, List.of()));
    assertThat(apply(Kind.ADVANCE).roster())
        .isEqualTo(new Roster(ORIGIN, 3, 3, Roster.Phase.SWITCHING, changing, List.of()));
    assertThat(apply(Kind.CANCEL).roster())
        .isEqualTo(new Roster(ORIGIN, 4, 4, Roster.Phase.REVERTING, reverting, List.of()));
  }

  @Test
  void shouldApplyTheGoldenCommandsForOneMember() {
    RosterMember moved = new RosterMember(N2, "new:7002", RosterMember.UNKNOWN, VOTER, VOTER);
    RosterMember identified = new RosterMember(N2, "new:7002", INCARNATION_2, VOTER, VOTER);
    apply(Kind.FOUND);

    assertThat(apply(Kind.MOVE).roster())
        .isEqualTo(settled(2, List.of(MEMBER_1, moved), List.of(MEMBER_2)));
    assertThat(apply(Kind.IDENTIFY).roster())
        .isEqualTo(settled(3, List.of(MEMBER_1, identified), List.of(MEMBER_2)));
  }

  private CatalogState apply(Kind kind) {
    Decision decision = catalog.decide(golden(file("command", kind)));
    assertThat(decision.kind()).as(decision.why()).isEqualTo(Decision.Kind.ACCEPTED);
    return states.get(states.size() - 1);
  }

  private static Roster settled(
      long revision, List<RosterMember> members, List<RosterMember> former) {
    return new Roster(ORIGIN, revision, 2, Roster.Phase.SETTLED, members, former);
  }

  @ParameterizedTest
  @EnumSource
  void shouldWriteAndReadTheGoldenState(Roster.Phase phase) {
    CatalogState state = SampleCatalog.state(phase);
    String file = file("state", phase);

    GoldenBytes.assertGolden(file, Fields.encode(state::write), WHEN_CHANGED);
    assertThat(Fields.decode(golden(file), CatalogState::read)).as(WHEN_CHANGED).isEqualTo(state);
  }

  @ParameterizedTest
  @MethodSource("templates")
  void shouldWriteAndReadTheGoldenTemplate(String file, LogOptions options) {
    LogTemplate template = SampleCatalog.asLastRelease(SampleCatalog.template(options));

    GoldenBytes.assertGolden(file, Fields.encode(template::write), WHEN_CHANGED);
    LogTemplate read = Fields.decode(golden(file), LogTemplate::read);
    assertThat(read).as(WHEN_CHANGED).isEqualTo(template);
    assertThat(read.options())
        .as(WHEN_CHANGED)
        .usingRecursiveComparison()
        .ignoringFields("values.setOptions") // Only the values are stored.
        .isEqualTo(options);
  }

  @Test
  void shouldCompressANewLogByDefaultButNoOlderOne() {
    LogTemplate older = Fields.decode(golden("catalog/template"), LogTemplate::read);
    LogTemplate created = LogTemplate.ofNew(OPTIONS, older.founders());

    assertThat(created.options().compression()).isEqualTo(Compression.ON);
    assertThat(older).isEqualTo(LogTemplate.of(OPTIONS, older.founders()));
  }

  static Stream<Arguments> templates() {
    return Stream.of(
        Arguments.of("catalog/template", OPTIONS),
        Arguments.of("catalog/template_own_defaults", OWN_DEFAULTS),
        Arguments.of(
            "catalog/template_compressed",
            LogOptions.builder().compression(Compression.ON).build()),
        Arguments.of(
            "catalog/template_plain",
            LogOptions.builder()
                .retention(Retention.ofMaxBytes(9))
                .compression(Compression.OFF)
                .build()),
        Arguments.of(
            "catalog/template_ceiling",
            LogOptions.builder().retention(OPTIONS.retention().withMaxBytes(50L << 30)).build()));
  }

  @Test
  void shouldKeepTheStoredNamesOfACreatedLog() {
    CreatedLog log = new CreatedLog("orders", 2, SampleCatalog.template(OPTIONS));

    assertThat(Catalog.LOG_ID).isEqualTo("_raftlog.catalog");
    assertThat(log.storageId()).isEqualTo("_raftlog.2.orders");
    assertThat(log.formation(ORIGIN)).hasToString("34a82631-9eee-363a-8748-da37045d3ce6");
  }

  private static ByteBuffer golden(String file) {
    return ByteBuffer.wrap(GoldenBytes.read(file));
  }

  private static String file(String prefix, Enum<?> kind) {
    return "catalog/" + prefix + "_" + kind.name().toLowerCase(Locale.ROOT);
  }
}
