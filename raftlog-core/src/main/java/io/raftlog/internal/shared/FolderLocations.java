package io.raftlog.internal.shared;

import java.net.URI;
import java.nio.file.FileSystems;
import java.nio.file.Path;
import java.nio.file.spi.FileSystemProvider;
import java.util.ServiceLoader;

/** Converts between a folder and its text, which is a local path or a URI such as a bucket's. */
public final class FolderLocations {
  private FolderLocations() {}

  /**
   * Returns the folder without accessing it. Unlike {@link Path#of(URI)}, this also finds a
   * provider that only the thread's class loader has, as in Spring Boot's executable jar.
   */
  public static Path parse(String text) {
    if (text.startsWith("file:")) {
      return parseFileUri(text.replace(" ", "%20"));
    }
    if (!text.matches("(?s)[a-z][a-z0-9+.-]+://.*")) {
      return Path.of(text);
    }
    if (text.contains("@")) {
      throw new IllegalArgumentException(
          "a folder's URI must not contain credentials; pass them in the environment");
    }
    // Object stores recognize a directory by its trailing slash.
    URI uri = URI.create(text.endsWith("/") ? text : text + "/");
    for (FileSystemProvider provider : ServiceLoader.load(FileSystemProvider.class)) {
      if (provider.getScheme().equals(uri.getScheme())) {
        return provider.getPath(uri);
      }
    }
    throw new IllegalArgumentException(
        "no file system provider supports %s; add a provider to the class path, or use a local path"
            .formatted(text));
  }

  /** Also accepts a relative path, such as {@code file:./backups}, as Spring's resources do. */
  private static Path parseFileUri(String text) {
    URI uri = URI.create(text.replaceFirst("^file://localhost/", "file:///"));
    return uri.isOpaque() ? Path.of(uri.getSchemeSpecificPart()) : Path.of(uri);
  }

  /** Returns the text that {@link #parse} accepts. A bucket's path alone would look local. */
  public static String format(Path folder) {
    return folder.getFileSystem().equals(FileSystems.getDefault())
        ? folder.toAbsolutePath().toString()
        : folder.toUri().toString();
  }
}
