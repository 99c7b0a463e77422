package io.raftlog.internal.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlog.internal.format.message.AppendResponse;
import io.raftlog.internal.format.message.Envelope;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Tests how a follower handles append requests (§5.3), including bugs of other Raft libraries. */
final class FollowerLogTest {
  private static AppendResponse success(long term, long requestId, long match) {
    return LoneCore.acknowledgement(term, requestId, match);
  }

  private static AppendResponse rejection(
      long term, long requestId, long prevIndex, long at, long atTerm, long atFirst) {
    return new AppendResponse(
        term, requestId, false, 0, prevIndex, at, atTerm, atFirst, false, false);
  }

  private static void assertResponses(LoneCore lone, AppendResponse... expected) {
    lone.advance(1);
    assertThat(lone.sent(AppendResponse.class)).containsExactly(expected);
  }

  @Test
  @DisplayName("§5.3: entries are acknowledged when they are durable")
  void shouldAcknowledgeEntriesOnlyWhenTheyAreDurable() {
    LoneCore lone = LoneCore.voter(3, 2, "1");
    lone.disk().stall();

    lone.receive("n2", lone.append(2, 1, 1, 1, 0, "2 2"));
    lone.advance(400);
    // The follower confirms the matching prefix immediately, so the leader can start pipelining.
    assertResponses(lone, success(2, 1, 1));

    lone.server().completeOneWrite();
    assertResponses(lone, success(2, 1, 3));
  }

  @Test
  @DisplayName("nothing is acknowledged in a term that the disk does not know yet")
  void shouldNotAcknowledgeHeartbeatBeforeItsTermIsDurable() {
    LoneCore lone = LoneCore.voter(3, 1, "1");
    lone.disk().stall();

    lone.receive("n2", lone.append(2, 1, 1, 1, 0, ""));
    assertThat(lone.sent()).isEmpty();

    lone.server().completeOneWrite();
    assertResponses(lone, success(2, 1, 1));
  }

  @Test
  @DisplayName("a slow disk must not look like a lost follower: heartbeats are answered at once")
  void shouldAnswerHeartbeatImmediatelyWhenDiskIsSlow() {
    LoneCore lone = LoneCore.voter(3, 2, "1");
    lone.disk().stall();
    lone.receive("n2", lone.append(2, 1, 1, 1, 0, "2 2"));
    lone.sent();

    lone.receive("n2", lone.append(2, 2, 3, 2, 0, ""));

    assertResponses(lone, success(2, 2, 1));
    lone.server().completeOneWrite();
    assertResponses(lone, success(2, 2, 3));
  }

  @Test
  @DisplayName("§5.3: a gap is rejected, with where the log ends")
  void shouldRejectWhenThePreviousEntryIsMissing() {
    LoneCore lone = LoneCore.voter(3, 4, "1 1 2 2");

    lone.receive("n2", lone.append(4, 7, 9, 4, 0, "4"));

    assertResponses(lone, rejection(4, 7, 9, 4, 2, 3));
    assertThat(lone.server().terms()).isEqualTo("1 1 2 2");
  }

  @Test
  @DisplayName("§5.3: a conflict is rejected, with its term and where that begins")
  void shouldRejectWhenThePreviousEntryHasAnotherTerm() {
    LoneCore lone = LoneCore.voter(3, 4, "1 2 2 2");

    lone.receive("n2", lone.append(4, 7, 3, 3, 0, "4"));

    assertResponses(lone, rejection(4, 7, 3, 3, 2, 2));
    assertThat(lone.server().terms()).isEqualTo("1 2 2 2");
  }

  @Test
  @DisplayName("§5.3: an empty log rejects a gap, and points to index 1")
  void shouldRejectWhenLogIsEmpty() {
    LoneCore lone = LoneCore.unbootstrapped(3);

    lone.receive("n2", lone.append(4, 7, 3, 3, 0, "4"));

    assertResponses(lone, rejection(4, 7, 3, 0, 0, 1));
  }

  @Test
  @DisplayName("§5.3: a rejection does not point before what is committed")
  void shouldNotPointBeforeTheCommitIndexWhenItRejects() {
    LoneCore lone = LoneCore.voter(3, 4, "1 1 1 1");
    lone.receive("n2", lone.append(4, 1, 3, 1, 3, ""));
    lone.sent();

    lone.receive("n2", lone.append(4, 2, 4, 3, 3, "4"));

    assertResponses(lone, rejection(4, 2, 4, 4, 1, 4));
  }

  @Test
  @DisplayName("§5.3: the first conflicting entry and all later entries are truncated")
  void shouldTruncateFromTheFirstConflict() {
    LoneCore lone = LoneCore.voter(3, 4, "1 1 2 2 2");

    lone.receive("n2", lone.append(4, 1, 2, 1, 0, "2 4"));

    assertResponses(lone, success(4, 1, 3), success(4, 1, 4));
    assertThat(lone.server().terms()).isEqualTo("1 1 2 4");
    assertThat(lone.disk().log()).isEqualTo(lone.server().log());
  }

  @Test
  @DisplayName("bug seen elsewhere: everything after prev was deleted, without a conflict")
  void shouldKeepEntriesWhenOldRequestArrivesLate() {
    LoneCore lone = LoneCore.voter(3, 2, "1");
    lone.receive("n2", lone.append(2, 2, 1, 1, 0, "2 2 2"));
    assertResponses(lone, success(2, 2, 1), success(2, 2, 4));

    lone.receive("n2", lone.append(2, 1, 1, 1, 0, "2"));

    assertResponses(lone, success(2, 2, 4));
    assertThat(lone.server().terms()).isEqualTo("1 2 2 2");
  }

  @Test
  @DisplayName("bug seen elsewhere: a heartbeat's success vouched for more than it had verified")
  void shouldAcknowledgeOnlyWhatTheHeartbeatHasVerified() {
    LoneCore lone = LoneCore.voter(3, 4, "1 1 2 2");

    lone.receive("n2", lone.append(4, 1, 2, 1, 0, ""));

    assertResponses(lone, success(4, 1, 2));
  }

  @Test
  @DisplayName(
      "bug seen elsewhere: the follower committed to leader's commit, not to verified index")
  void shouldCommitOnlyWhatTheMessageHasVerified() {
    LoneCore lone = LoneCore.voter(3, 4, "1 1 2 2");

    lone.receive("n2", lone.append(4, 1, 2, 1, 4, ""));
    assertThat(lone.core().commitIndex()).isEqualTo(2);

    lone.receive("n2", lone.append(4, 2, 2, 1, 4, "3"));
    assertThat(lone.core().commitIndex()).isEqualTo(3);
    assertThat(lone.server().terms()).isEqualTo("1 1 3");
  }

  @Test
  @DisplayName("§5.3: it commits no more than the leader has")
  void shouldCommitNoMoreThanTheLeader() {
    LoneCore lone = LoneCore.voter(3, 2, "1");

    lone.receive("n2", lone.append(2, 1, 1, 1, 2, "2 2 2"));

    assertThat(lone.core().commitIndex()).isEqualTo(2);
  }

  @Test
  @DisplayName("commit does not go back when an old message arrives late")
  void shouldKeepCommitIndexWhenOldMessageArrivesLate() {
    LoneCore lone = LoneCore.voter(3, 2, "1");
    lone.receive("n2", lone.append(2, 2, 1, 1, 3, "2 2"));

    lone.receive("n2", lone.append(2, 1, 1, 1, 1, ""));

    assertThat(lone.core().commitIndex()).isEqualTo(3);
  }

  @Test
  @DisplayName(
      "bug seen elsewhere: an old leader's delayed append was accepted after a term change")
  void shouldRejectDelayedAppendOfAnOldLeader() {
    LoneCore lone = LoneCore.voter(3, 2, "1");
    lone.receive("n3", lone.append(3, 1, 1, 1, 0, "3"));
    lone.advance(1);
    lone.sent();

    lone.receive("n2", lone.append(2, 40, 1, 1, 2, "2 2"));

    assertResponses(lone, rejection(3, 0, 0, 0, 0, 0));
    assertThat(lone.server().terms()).isEqualTo("1 3");
    assertThat(lone.core().commitIndex()).isZero();
  }

  @Test
  @DisplayName("bug seen elsewhere: a log was truncated below its commit index")
  void shouldStopWhenLeaderWouldReplaceCommittedEntries() {
    LoneCore lone = LoneCore.voter(3, 2, "1");
    lone.receive("n2", lone.append(2, 1, 1, 1, 3, "2 2"));

    assertThatThrownBy(() -> lone.core().receive(wrong(lone, "3 3"), lone.server().now()))
        .isInstanceOf(TwoHistoriesException.class)
        .hasMessageContaining("entry 2 has term 3 on the leader");
  }

  @Test
  void shouldStopWhenATrimmedEntryHasALaterTermOnTheLeader() {
    LoneCore lone = LoneCore.voter(3, 2, "1");
    lone.receive("n2", lone.append(2, 1, 1, 1, 4, "2 2 2"));
    lone.core().trimTo(4);
    lone.receive("n2", lone.append(2, 2, 2, 2, 4, ""));

    assertThatThrownBy(() -> lone.receive("n3", lone.append(3, 1, 2, 3, 2, "")))
        .isInstanceOf(TwoHistoriesException.class);
  }

  private static Envelope wrong(LoneCore lone, String terms) {
    return LoneCore.envelope("n3", CoreCluster.FORMATION, 1, 1, lone.append(3, 1, 1, 1, 1, terms));
  }

  @Test
  @DisplayName("bug seen elsewhere: completion of an overwritten append counted (ABA)")
  void shouldNotAcknowledgeEntriesThatWereReplacedWhileBeingWritten() {
    LoneCore lone = LoneCore.voter(3, 2, "1");
    lone.disk().stall();
    // Entries 2 to 4 of term 2 are being written when the leader of term 3 replaces 3 and 4.
    lone.receive("n2", lone.append(2, 1, 1, 1, 0, "2 2 2"));
    lone.receive("n3", lone.append(3, 1, 2, 2, 0, "3 3"));
    lone.sent();

    // The first write completes, but only its entry 2 is still valid, and term 3 is not durable
    // yet.
    lone.server().completeOneWrite();
    assertThat(lone.core().durableIndex()).isEqualTo(2);
    assertThat(lone.sent(AppendResponse.class)).isEmpty();

    lone.server().completeOneWrite();
    assertResponses(lone, success(3, 1, 4));
    assertThat(lone.server().terms()).isEqualTo("1 2 3 3");
  }

  @Test
  @DisplayName("ABA within one term: a write of the old term says nothing of its successors")
  void shouldNotAcknowledgeReplacementsWhenTheTermIsDurableAlready() {
    LoneCore lone = LoneCore.voter(3, 2, "1");
    lone.disk().stall();
    lone.receive("n2", lone.append(2, 1, 1, 1, 0, "2 2"));
    lone.receive("n3", lone.append(3, 1, 1, 1, 0, ""));
    lone.receive("n3", lone.append(3, 2, 1, 1, 0, "3 3"));
    lone.sent();

    // Complete two writes: the entries of term 2, and the hard state of term 3.
    lone.server().completeOneWrite();
    lone.server().completeOneWrite();
    assertThat(lone.sent(AppendResponse.class)).containsExactly(success(3, 2, 1));

    lone.server().completeOneWrite();
    assertResponses(lone, success(3, 2, 3));
  }

  @Test
  @DisplayName("one answer acknowledges everything that one write has made durable")
  void shouldAnswerOnceWhenOneWriteCompletesSeveralRequests() {
    LoneCore lone = LoneCore.voter(3, 2, "1");
    lone.disk().stall();
    lone.receive("n2", lone.append(2, 1, 1, 1, 0, "2"));
    lone.receive("n2", lone.append(2, 2, 2, 2, 0, "2"));
    lone.receive("n2", lone.append(2, 3, 3, 2, 0, "2"));
    lone.sent();

    lone.server().completeOneWrite();
    assertResponses(lone, success(2, 3, 2));
    lone.server().completeOneWrite();
    lone.server().completeOneWrite();

    assertResponses(lone, success(2, 3, 3), success(2, 3, 4));
  }

  @Test
  @DisplayName("a response tells the leader that a caller is waiting for a commit")
  void shouldReportWaitingCallersInItsResponse() {
    LoneCore lone = LoneCore.voter(3, 2, "1");
    lone.server().tell(c -> c.wantCommit(true));

    lone.receive("n2", lone.append(2, 1, 1, 1, 0, ""));

    lone.advance(1);
    assertThat(lone.only(AppendResponse.class).wantsCommit()).isTrue();
  }

  @Test
  @DisplayName("a follower notifies the leader as soon as a caller waits for a commit")
  void shouldAcknowledgeAgainWhenACallerStartsWaitingForACommit() {
    LoneCore lone = LoneCore.voter(3, 2, "1");
    lone.receive("n2", lone.append(2, 1, 1, 1, 0, "2"));
    lone.advance(1);
    assertThat(lone.sent(AppendResponse.class)).last().isEqualTo(success(2, 1, 2));

    lone.server().tell(c -> c.wantCommit(true));
    lone.advance(1);
    AppendResponse again = lone.only(AppendResponse.class);
    assertThat(again.wantsCommit()).isTrue();
    assertThat(again.matchIndex()).isEqualTo(2);

    lone.server().tell(c -> c.wantCommit(true));
    lone.advance(1);
    assertThat(lone.sent(AppendResponse.class)).isEmpty();
  }
}
