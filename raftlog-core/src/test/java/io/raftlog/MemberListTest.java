package io.raftlog;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

class MemberListTest {
  @Test
  void shouldParseMembersFromOneSettingAndReportEachInvalidEntry() {
    assertThatThrownBy(RaftLogNode.builder("n9").members("n1=a:1, n2 = a:1 ,n3,n4=,")::start)
        .hasMessageContainingAll(
            "members [n1, n2]",
            "the same address a:1",
            "but was \"n3\"",
            "but was \"n4=\"",
            "but was \"\"");
  }

  @Test
  void shouldAcceptOneMemberPerLine() {
    assertThatThrownBy(RaftLogNode.builder("n9").members("n1=a:1\r\n n2=a:2,\nn3=a:3\n")::start)
        .hasMessageContaining("members [n1, n2, n3]")
        .hasMessageNotContaining("id=address");
  }
}
