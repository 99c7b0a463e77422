package io.raftlog.admin.internal.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.ProblemKind;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ConsumerViewTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          {"problem":"why","problemKind":"INSTANCE"}          | INSTANCE
          {"problem":"why","problemKind":"OF_A_NEWER_MEMBER"} | OTHER
          """)
  void shouldReadAnUnknownKindAsOther(String json, ProblemKind expected) {
    NodeView.Consumer consumer = Protocol.JSON.fromJson(json, NodeView.Consumer.class);

    assertThat(consumer.problemKind()).isEqualTo(expected);
    assertThat(Protocol.JSON.toJson(consumer)).contains("\"problemKind\":\"" + expected + '"');
  }
}
