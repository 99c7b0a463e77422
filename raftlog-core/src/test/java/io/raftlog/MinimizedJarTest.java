package io.raftlog;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlog.memory.MemoryNetwork;
import io.raftlog.memory.MemoryStorage;
import java.io.File;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Starts raftlog without the LZ4 classes that a minimizing build removes as unused. */
@Tag("slow")
class MinimizedJarTest {
  @ParameterizedTest
  @ValueSource(classes = {StartNode.class, StartClient.class})
  void shouldFailAtTheStartAndNameTheRemedy(Class<?> program) throws Exception {
    try (URLClassLoader loader = minimizedLoader()) {
      Runnable start =
          loader
              .loadClass(program.getName())
              .asSubclass(Runnable.class)
              .getConstructor()
              .newInstance();

      assertThatThrownBy(start::run).hasMessageContainingAll("LZ4", "minimizeJar");
    }
  }

  private static URLClassLoader minimizedLoader() throws IOException {
    List<URL> urls = new ArrayList<>();
    for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
      urls.add(Path.of(entry).toUri().toURL());
    }
    return new URLClassLoader(urls.toArray(URL[]::new), ClassLoader.getPlatformClassLoader()) {
      @Override
      protected Class<?> findClass(String name) throws ClassNotFoundException {
        if (name.contains(".LZ4Java") || name.contains(".LZ4JNI")) {
          throw new ClassNotFoundException(name);
        }
        return super.findClass(name);
      }
    };
  }

  public static final class StartNode implements Runnable {
    @Override
    public void run() {
      RaftLogNode.builder("n1")
          .cluster("test")
          .member("n1", "n1")
          .log("orders")
          .transport(new MemoryNetwork().transport())
          .storage(new MemoryStorage())
          .start()
          .close();
    }
  }

  public static final class StartClient implements Runnable {
    @Override
    public void run() {
      RaftLogClient.builder()
          .cluster("test")
          .token(ServedCluster.TOKEN)
          .transport(new MemoryNetwork().dial("n1"))
          .start()
          .close();
    }
  }
}
