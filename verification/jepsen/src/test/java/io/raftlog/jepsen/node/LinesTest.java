package io.raftlog.jepsen.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.StringReader;
import org.junit.jupiter.api.Test;

class LinesTest {
  @Test
  void shouldDropATruncatedLine() throws IOException {
    BufferedReader in = new BufferedReader(new StringReader("1 ok\n2 ok 9 0:p:0:cC8w"));

    assertThat(Lines.next(in)).isEqualTo("1 ok");
    assertThat(Lines.next(in)).isNull();
  }
}
