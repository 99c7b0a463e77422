package io.raftlog.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.raftlog.NodeId;
import io.raftlog.spi.Frame;
import io.raftlog.spi.Transport;
import io.raftlog.testkit.FrameRecorder.Note;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

/**
 * The {@link TransportContract} tests of membership changes. They are skipped if {@link
 * Transport#setMembers} returns false.
 */
abstract class TransportMembers extends TransportFaults {
  @Test
  void shouldReportAStrangerAndConnectOnceItIsAdded() {
    // given
    TestNode first = startAlone("n1");
    TestNode second = startAlone("n2");
    // when
    list(second, first);
    // then
    Note refused = new Note(second.id(), ByteBuffer.allocate(0));
    repeat(
        "onStranger is called",
        () -> second.send(first, TestFrames.sealed(newSeed())),
        () -> first.recorder().notes().contains(refused));
    // when
    list(first, second);
    // then
    connect(first, second);
  }

  @Test
  void shouldExchangeNoFramesWithARemovedMember() {
    // given
    TestNode first = startAlone("n1");
    TestNode kept = startAlone("n2");
    TestNode removed = startAlone("n3");
    list(first, kept, removed);
    list(kept, first);
    list(removed, first);
    connect(first, removed);
    // when
    list(first, kept);
    // then
    newPatience()
        .until(
            "frames from and to the removed member are dropped",
            () -> {
              Frame frame = TestFrames.sealed(newSeed());
              first.send(removed, frame);
              removed.send(first, frame);
              waitForUnwantedEvents();
              return !first.recorder().hasReceived(removed.id(), frame)
                  && !removed.recorder().hasReceived(first.id(), frame);
            });
    connect(first, kept);
  }

  @Test
  void shouldFollowAMemberToAnotherAddress() {
    // given
    TestNode first = startAlone("n1");
    TestNode moved = startAlone("n2");
    list(moved, first);
    for (String wrong : List.of(malformedAddress().orElseGet(this::newAddress), newAddress())) {
      first.setMembers(Map.of(first.id(), first.address(), moved.id(), wrong));
    }
    // when
    list(first, moved);
    // then
    connect(first, moved);
  }

  @Test
  void shouldDeliverNotesBetweenStrangers() {
    // given
    TestNode from = startAlone("n1");
    TestNode to = startAlone("n2");
    for (int length : new int[] {1, Transport.MAX_NOTE_BYTES}) {
      byte[] bytes = new byte[1 + length];
      new Random(newSeed()).nextBytes(bytes);
      ByteBuffer note = ByteBuffer.wrap(bytes, 1, length).asReadOnlyBuffer();
      Note expected = new Note(from.id(), note.duplicate());
      // when, then
      repeat(
          "a note of " + length + " bytes arrives",
          () -> from.introduce(to.id(), to.address(), note),
          () -> to.recorder().notes().contains(expected));
      assertThat(note).isEqualTo(expected.bytes());
    }
  }

  @Test
  void shouldDropNotesForAnotherClusterOrNode() {
    // given
    TestNode from = startAlone("n1");
    TestNode other = startAlone("n2");
    TestNode foreign = start(foreignContext("another", "n3", members("n3")));
    ByteBuffer note = ByteBuffer.allocate(1);
    // when
    from.introduce(foreign.id(), foreign.address(), note);
    from.introduce(new NodeId("n4"), other.address(), note);
    malformedAddress().ifPresent(address -> from.introduce(new NodeId("n4"), address, note));
    waitForUnwantedEvents();
    // then
    assertThat(foreign.recorder().notes()).isEmpty();
    assertThat(other.recorder().notes()).isEmpty();
  }

  private TestNode startAlone(String name) {
    TestNode node = start(name, members(name));
    assumeTrue(node.setMembers(node.context().addresses()), "the transport's members are fixed");
    return node;
  }

  /** Sets a node's member list to itself and the given nodes. */
  private static void list(TestNode node, TestNode... others) {
    Map<NodeId, String> members = new HashMap<>(node.context().addresses());
    for (TestNode other : others) {
      members.put(other.id(), other.address());
    }
    assertThat(node.setMembers(members)).isTrue();
  }
}
