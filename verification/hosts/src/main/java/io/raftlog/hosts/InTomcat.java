package io.raftlog.hosts;

import static io.raftlog.hosts.Checks.await;
import static io.raftlog.hosts.Checks.check;

import jakarta.servlet.ServletContextEvent;
import jakarta.servlet.ServletContextListener;
import java.io.File;
import java.io.IOException;
import java.lang.ref.WeakReference;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.apache.catalina.core.StandardContext;
import org.apache.catalina.startup.Tomcat;

/**
 * Deploys the jars of the argument, a class path, as a web application three times. The earlier
 * class loaders must be collected.
 */
public final class InTomcat {

  private InTomcat() {}

  public static void main(String[] args) throws Exception {
    Path application = Files.createTempDirectory(Path.of("").toAbsolutePath(), "war");
    Path lib = Files.createDirectories(application.resolve("WEB-INF/lib"));
    for (String jar : args[0].split(File.pathSeparator, -1)) {
      Files.copy(Path.of(jar), lib.resolve(Path.of(jar).getFileName()));
    }
    // Without a connector, Tomcat opens no port.
    Tomcat tomcat = new Tomcat();
    // Tomcat's periodic task borrows the application's class loader, and would be reported as a
    // leak.
    tomcat.getEngine().setBackgroundProcessorDelay(-1);
    tomcat.getHost().setAutoDeploy(false);
    tomcat.start();
    try {
      var earlier =
          List.of(deployAndRemove(tomcat, application), deployAndRemove(tomcat, application));
      // Tomcat may keep a reference to the latest application.
      deployAndRemove(tomcat, application);
      await(
          "the class loaders to be collected",
          () -> {
            System.gc();
            return earlier.stream().allMatch(loader -> loader.get() == null);
          });
    } finally {
      tomcat.stop();
      tomcat.destroy();
    }
  }

  private static WeakReference<ClassLoader> deployAndRemove(Tomcat tomcat, Path application)
      throws IOException, InterruptedException {
    // RocksDB starts a process. A new process reaper thread of the JDK would keep the application's
    // class loader for a minute.
    new ProcessBuilder("true").start().waitFor();
    StandardContext context = new StandardContext();
    context.setPath("/shop");
    context.setDocBase(application.toString());
    context.addLifecycleListener(new Tomcat.FixContextListener());
    context.addApplicationListener(Application.class.getName());
    tomcat.getHost().addChild(context);
    check(context.getState().isAvailable(), "the application did not start");
    var loader = new WeakReference<>(context.getLoader().getClassLoader());
    tomcat.getHost().removeChild(context);
    return loader;
  }

  /** Runs the service on Tomcat's deploying thread, which outlives the application. */
  public static final class Application implements ServletContextListener {
    @Override
    public void contextInitialized(ServletContextEvent event) {
      try (Shop shop = new Shop()) {
        shop.useEveryFeature();
      } catch (Exception e) {
        throw new IllegalStateException(e);
      }
    }
  }
}
