package io.raftlog.harness.database;

import io.raftlog.harness.FreePorts;
import io.raftlog.harness.Scratch;
import io.raftlog.harness.TrialException;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A temporary PostgreSQL server on a free loopback port, with default durability settings. It runs
 * the installed PostgreSQL programs, and stops when it is closed or the JVM exits. Thread-safe.
 */
public final class PostgresServer implements AutoCloseable {
  /** CI sets this environment variable, so that a missing server cannot cause skipped tests. */
  private static final String REQUIRED = "RAFTLOG_REQUIRE_POSTGRES";

  /**
   * This environment variable selects the folder with PostgreSQL's programs, to test another
   * version.
   */
  private static final String PROGRAMS = "RAFTLOG_POSTGRES_BIN";

  private static final Path DEBIAN_VERSIONS = Path.of("/usr/lib/postgresql");
  private static final String USER = "postgres";
  private static final boolean ROOT = "root".equals(System.getProperty("user.name"));

  /** Waits until the standby is synchronous, and has the commits that did not wait for it. */
  private static final String AWAIT_STANDBY =
      """
      DO $$ BEGIN
        WHILE NOT EXISTS (SELECT FROM pg_stat_replication
            WHERE sync_state = 'sync' AND flush_lsn >= pg_current_wal_flush_lsn()) LOOP
          PERFORM pg_sleep(0.02), pg_stat_clear_snapshot();
        END LOOP;
      END $$
      """;

  private final Path programs;
  private final Path directory;
  private final Path log;
  private final Path home;
  private final int port = FreePorts.find(1).get(0);
  private final String password;
  private final Thread shutdownHook = new Thread(this::destroy, "postgres-shutdown");
  private int databases;
  private @Nullable PostgresServer standby;

  private PostgresServer(Path programs, Path directory, String password) throws IOException {
    this.programs = programs;
    this.directory = directory;
    this.password = password;
    log = Files.createDirectories(directory).resolve("postgres.log");
    home = Files.createTempDirectory(ROOT ? Path.of("/var/tmp") : directory, "postgres-");
    giveToServer(home);
  }

  /**
   * Starts an empty server, and waits until it accepts connections.
   *
   * @param directory receives the file {@code postgres.log} and the server's data. PostgreSQL
   *     refuses to run as root, so for root it runs as the user {@code postgres}, with its data in
   *     {@code /var/tmp}, which that user can access.
   * @return the server, or empty if PostgreSQL is not installed
   * @throws TrialException if the server fails to start, or if PostgreSQL is not installed and the
   *     environment variable {@code RAFTLOG_REQUIRE_POSTGRES} is set
   */
  public static Optional<PostgresServer> tryStart(Path directory) {
    Optional<Path> programs = findPrograms();
    if (programs.isEmpty()) {
      TrialException.unless(
          System.getenv(REQUIRED) == null,
          "%s is set, but initdb is neither in %s nor on the PATH; install PostgreSQL"
              .formatted(REQUIRED, DEBIAN_VERSIONS));
      return Optional.empty();
    }
    try {
      PostgresServer server =
          new PostgresServer(
              programs.get(), directory.toAbsolutePath(), UUID.randomUUID().toString());
      Runtime.getRuntime().addShutdownHook(server.shutdownHook);
      server.initialize();
      server.restart();
      return Optional.of(server);
    } catch (IOException e) {
      throw new TrialException("cannot set up PostgreSQL in " + directory + ": " + e, e);
    }
  }

  /** Whether a test should start a server: PostgreSQL is installed, or CI requires it. */
  public static boolean isAvailable() {
    return System.getenv(REQUIRED) != null || findPrograms().isPresent();
  }

  private static Optional<Path> findPrograms() {
    String selected = System.getenv(PROGRAMS);
    if (selected != null) {
      return Optional.of(Path.of(selected).toAbsolutePath());
    }
    Stream<Path> debian =
        Stream.ofNullable(DEBIAN_VERSIONS.toFile().listFiles())
            .flatMap(Stream::of)
            .sorted(Comparator.reverseOrder())
            .map(version -> version.toPath().resolve("bin"));
    String path = System.getenv().getOrDefault("PATH", "");
    return Stream.concat(debian, Stream.of(path.split(File.pathSeparator)).map(Path::of))
        .filter(candidate -> Files.isExecutable(candidate.resolve("initdb")))
        .findFirst();
  }

  private static void giveToServer(Path file) throws IOException {
    if (ROOT) {
      Files.setOwner(
          file, file.getFileSystem().getUserPrincipalLookupService().lookupPrincipalByName(USER));
    }
  }

  private void initialize() throws IOException {
    giveToServer(Files.writeString(home.resolve("password"), password));
    // SCRAM would add a deliberately slow hash to every connection of a test without a pool.
    run("initdb", "-U", USER, "--auth=md5", "--pwfile=password", "-E", "UTF8", "--no-sync");
    Files.writeString(
        home.resolve("data/postgresql.conf"),
        "listen_addresses = '%s'\nunix_socket_directories = ''\n".formatted(FreePorts.HOST),
        StandardOpenOption.APPEND);
  }

  /** Returns the JDBC URL of the default database, including the user and the password. */
  public String url() {
    return urlThrough(port);
  }

  /** Returns {@link #url} with the port of a proxy. A standby accepts its primary's password. */
  public String urlThrough(int proxyPort) {
    return urlOf(proxyPort, "postgres");
  }

  public int port() {
    return port;
  }

  /** Creates an empty database, and returns its JDBC URL, including the user and the password. */
  public synchronized String createDatabase() {
    databases++;
    String name = "test" + databases;
    run("createdb", name);
    return urlOf(port, name);
  }

  private String urlOf(int urlPort, String database) {
    return "jdbc:postgresql://%s:%s/%s?user=%s&password=%s"
        .formatted(FreePorts.HOST, urlPort, database, USER, password);
  }

  /** Aborts the server without a checkpoint, so that its next start performs crash recovery. */
  public synchronized void crash() {
    if (Files.exists(home.resolve("data/postmaster.pid"))) {
      run("pg_ctl", "stop", "--mode=immediate");
    }
  }

  /** Starts the server on the same port, and waits for it. A running server is crashed first. */
  public synchronized void restart() {
    crash();
    run("pg_ctl", "start", "--timeout=180");
  }

  /** Takes a physical backup of the running server, for the next {@link #restore}. */
  public synchronized void backUp() {
    run("pg_basebackup", "--pgdata=backup", "--checkpoint=fast", "--no-sync", "--no-manifest");
  }

  /**
   * Starts a read-only streaming standby on another free port, and waits until it has caught up.
   * Every later commit waits for the standby's disk. Closing this server also closes the standby,
   * unless it has been {@linkplain #promoteStandby promoted}.
   */
  public synchronized PostgresServer startSynchronousStandby() {
    TrialException.unless(standby == null, "this server already has a standby");
    PostgresServer copy;
    try {
      copy = new PostgresServer(programs, directory, password);
    } catch (IOException e) {
      throw new TrialException("cannot set up a standby in " + directory + ": " + e, e);
    }
    Runtime.getRuntime().addShutdownHook(copy.shutdownHook);
    standby = copy;
    run(
        "pg_basebackup",
        "--pgdata=" + copy.home.resolve("data"),
        "--checkpoint=fast",
        "--no-sync",
        "--write-recovery-conf");
    copy.restart();
    // Set after the backup, so that the standby needs no standby of its own once it is promoted.
    run("psql", "--command=ALTER SYSTEM SET synchronous_standby_names = '*'");
    run("pg_ctl", "reload");
    run("psql", "--command=SET statement_timeout = '180s'", "--command=" + AWAIT_STANDBY);
    return copy;
  }

  /**
   * Closes this server, and makes its standby writable. The standby's connections stay open.
   *
   * @return the new primary, which the caller must close
   */
  public synchronized PostgresServer promoteStandby() {
    PostgresServer promoted = standby;
    if (promoted == null) {
      throw new TrialException("this server has no standby; call startSynchronousStandby first");
    }
    standby = null;
    close();
    promoted.databases = databases;
    promoted.run("pg_ctl", "promote", "--timeout=180");
    return promoted;
  }

  /** Crashes the server, and starts it from the backup. All later transactions are lost. */
  public synchronized void restore() {
    crash();
    Scratch.delete(home.resolve("data"));
    try {
      Files.move(home.resolve("backup"), home.resolve("data"));
    } catch (IOException e) {
      throw new TrialException("cannot restore PostgreSQL from its backup: " + e, e);
    }
    restart();
  }

  /** Stops the server and deletes its data. The log file remains. */
  @Override
  public synchronized void close() {
    destroy();
    if (standby != null) {
      standby.close();
    }
    Runtime.getRuntime().removeShutdownHook(shutdownHook);
  }

  private synchronized void destroy() {
    if (Files.exists(home)) {
      crash();
      Scratch.delete(home);
    }
  }

  private void run(String program, String... arguments) {
    List<String> command = new ArrayList<>();
    if (ROOT) {
      command.addAll(List.of("setpriv", "--reuid=" + USER, "--regid=" + USER, "--clear-groups"));
    }
    command.add(programs.resolve(program).toString());
    command.addAll(List.of(arguments));
    ProcessBuilder builder =
        new ProcessBuilder(command)
            .directory(home.toFile())
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()));
    var environment = builder.environment();
    // The developer's own settings could direct these programs to another server.
    environment.keySet().removeIf(name -> name.startsWith("PG"));
    environment.put("PGDATA", home.resolve("data").toString());
    environment.put("PGHOST", FreePorts.HOST);
    environment.put("PGPORT", String.valueOf(port));
    environment.put("PGUSER", USER);
    environment.put("PGPASSWORD", password);
    environment.put("HOME", home.toString());
    environment.put("LC_ALL", "C");
    try {
      int exitCode = builder.start().onExit().join().exitValue();
      if (exitCode != 0) {
        throw new TrialException(
            "%s failed with exit code %d:%n%s".formatted(command, exitCode, Files.readString(log)));
      }
    } catch (IOException e) {
      throw new TrialException("cannot run " + command + ": " + e, e);
    }
  }
}
