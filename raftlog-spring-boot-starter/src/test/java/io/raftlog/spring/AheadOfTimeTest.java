package io.raftlog.spring;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.SpringApplicationAotProcessor;

/**
 * Processes an application ahead of time, as Spring Boot's build plugins do, and runs the result.
 */
@Tag("slow")
@Timeout(300)
@Tag("full")
class AheadOfTimeTest {
  @TempDir Path out;

  private String run(String tool, List<String> arguments) throws Exception {
    List<String> command =
        new ArrayList<>(
            List.of(
                Path.of(System.getProperty("java.home"), "bin", tool).toString(),
                (tool.equals("java") ? "" : "-J") + "-XX:TieredStopAtLevel=1",
                "-cp",
                out + File.pathSeparator + System.getProperty("java.class.path")));
    command.addAll(arguments);
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);
    assertThat(process.waitFor()).as(output).isZero();
    return output;
  }

  @Test
  void shouldApplyOrRejectTheSettingsOfEachDeployment() throws Exception {
    String application = AheadOfTimeApplication.class.getName();
    run(
        "java",
        List.of(
            SpringApplicationAotProcessor.class.getName(),
            application,
            out.toString(),
            out.toString(),
            out.toString(),
            "test",
            "test",
            "--raftlog.in-memory=true"));
    try (Stream<Path> files = Files.walk(out)) {
      run(
          "javac",
          Stream.concat(
                  Stream.of("-proc:none"),
                  files.map(Path::toString).filter(name -> name.endsWith(".java")))
              .toList());
    }

    String endpoints =
        " --raftlog.serve.address=127.0.0.1:0 --raftlog.serve.token=0123456789abcdef"
            + " --raftlog.admin.enabled=true --raftlog.admin.address=127.0.0.1:0 --raftlog.admin.token=0123456789abcdef";
    String output =
        run(
            "java",
            List.of(
                "-Dspring.aot.enabled=true",
                application,
                "--raftlog.in-memory=true",
                "--raftlog.in-memory=true --raftlog.logs=texts,more --raftlog.probes=false --spring.main.keep-alive=false"
                    + endpoints,
                "--raftlog.servers=unused",
                "--raftlog.table.log=shared",
                "--raftlog.enabled=false"));

    assertThat(output)
        .containsSubsequence(
            "AOT-processed",
            "hello! and hello[RaftLog=1, ClientEndpoint=0, AdminServer=0, KeepAlive=1, NodeAvailability=1]",
            "hello! and hello[RaftLog=2, ClientEndpoint=1, AdminServer=1, KeepAlive=0, NodeAvailability=0]",
            "(Spring AOT) as a member without a table, and cannot start as a client",
            "cannot start as a member with a table",
            "cannot start with raftlog.enabled=false");
  }

  @Test
  void shouldTrainWithoutAMembersVariablesAndData() throws Exception {
    Path data = out.resolve("data");

    String output =
        run(
            "java",
            List.of(
                "-Dspring.context.exit=onRefresh",
                "-Draftlog.data=" + data,
                AheadOfTimeApplication.class.getName(),
                "--raftlog.id=${UNSET_ID} --raftlog.members=${UNSET_MEMBERS} --raftlog.producer-id=${UNSET_ID} --raftlog.admin.enabled=true"));

    assertThat(output).contains("training run").doesNotContain("FAILED");
    assertThat(data).doesNotExist();
  }
}
