package io.raftlog.admin;

import com.sun.net.httpserver.HttpExchange;
import io.raftlog.admin.internal.Problem;
import io.raftlog.admin.internal.ProblemException;
import java.io.IOException;
import java.io.InputStream;
import java.util.Map;

/**
 * Serves the console's static files, which contain no data and need no token. A request's path is
 * only looked up in a fixed list, so it cannot select any other resource. Thread-safe.
 */
final class ConsoleFiles {
  private static final String POLICY =
      "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; connect-src 'self';"
          + " base-uri 'none'; form-action 'none'; frame-ancestors 'none';"
          + " require-trusted-types-for 'script'";

  private record StaticFile(String resource, String type) {}

  private static final Map<String, StaticFile> FILES =
      Map.of(
          "/", new StaticFile("console/index.html", "text/html"),
          "/console.css", new StaticFile("console/console.css", "text/css"),
          "/console.js", new StaticFile("console/console.js", "text/javascript"));

  private ConsoleFiles() {}

  /** Responds to a request for one of the files. Returns false for any other request. */
  static boolean tryServe(HttpExchange exchange) throws IOException {
    StaticFile file = FILES.get(exchange.getRequestURI().getRawPath());
    if (file == null || !exchange.getRequestMethod().equals("GET")) {
      return false;
    }
    try (InputStream content = ConsoleFiles.class.getResourceAsStream(file.resource())) {
      if (content == null) {
        throw new ProblemException(
            Problem.Kind.NOT_FOUND, "the class path lacks the resource " + file.resource());
      }
      exchange.getResponseHeaders().set("Content-Security-Policy", POLICY);
      exchange.getResponseHeaders().set("Cross-Origin-Opener-Policy", "same-origin");
      exchange.getResponseHeaders().set("Referrer-Policy", "no-referrer");
      AdminRequest.sendHeaders(exchange, 200, file.type() + "; charset=utf-8");
      content.transferTo(exchange.getResponseBody());
    }
    return true;
  }
}
