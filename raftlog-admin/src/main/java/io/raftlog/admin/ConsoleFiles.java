package io.raftlog.admin;

import com.sun.net.httpserver.HttpExchange;
import io.raftlog.admin.internal.protocol.Problem;
import io.raftlog.admin.internal.protocol.ProblemException;
import java.io.IOException;
import java.io.InputStream;
import java.util.Map;
import java.util.Set;

/**
 * Serves the console's static files, which contain no data and need no token. A request's path is
 * only looked up in a fixed list, so it cannot select any other resource. Thread-safe.
 *
 * <p>Each member serves the console from its admin endpoint, so the console needs no further
 * process, and shares its findings and previews with the command line. It consists of plain ES
 * modules, so building raftlog needs no Node.js, and applications gain no dependency.
 *
 * <p>The console does not keep its token in a cookie, although that would save a sign-in for each
 * tab. A browser attaches cookies by itself, so another site could send requests as the operator.
 */
final class ConsoleFiles {
  /** Permits the inline script of index.html, and must change with that script. */
  private static final String REDIRECT_HASH =
      "'sha256-HPsrPdez6wA1NxusSd1yPDtp4zNS+PT9MmiywLdAJj0='";

  private static final String POLICY =
      "default-src 'none'; script-src 'self' "
          + REDIRECT_HASH
          + "; style-src 'self'; img-src 'self'; connect-src 'self';"
          + " base-uri 'none'; form-action 'none'; frame-ancestors 'none';"
          + " require-trusted-types-for 'script'; trusted-types lit-html";

  static final Set<String> FILES =
      Set.of(
          "/api.js",
          "/changes.js",
          "/cluster.js",
          "/console.css",
          "/dead-letter-changes.js",
          "/dialog.js",
          "/findings.js",
          "/format.js",
          "/icon.svg",
          "/index.html",
          "/json.js",
          "/lag.js",
          "/links.js",
          "/lit-html.js",
          "/main.js",
          "/paging.js",
          "/parse-time.js",
          "/query.js",
          "/record.js",
          "/rewind.js",
          "/screen.js",
          "/search.js",
          "/shell.js",
          "/sign-in.js",
          "/table.js",
          "/view-dead-letters.js",
          "/view-group.js",
          "/view-groups.js",
          "/view-logs.js",
          "/view-outboxes.js",
          "/view-overview.js",
          "/view-records.js",
          "/view-search.js",
          "/view-trace.js",
          "/widgets.js");

  private static final Map<String, String> TYPES =
      Map.of(
          "html", "text/html", "css", "text/css", "js", "text/javascript", "svg", "image/svg+xml");

  private ConsoleFiles() {}

  /** Responds to a request for one of the files. Returns false for any other request. */
  static boolean tryServe(HttpExchange exchange) throws IOException {
    String path = exchange.getRequestURI().getRawPath();
    String file = "/".equals(path) ? "/index.html" : path;
    if (file == null || !FILES.contains(file) || !exchange.getRequestMethod().equals("GET")) {
      return false;
    }
    try (InputStream content = ConsoleFiles.class.getResourceAsStream("console" + file)) {
      if (content == null) {
        throw new ProblemException(
            Problem.Kind.NOT_FOUND, "the class path lacks the resource console" + file);
      }
      exchange.getResponseHeaders().set("Content-Security-Policy", POLICY);
      exchange.getResponseHeaders().set("Cross-Origin-Opener-Policy", "same-origin");
      exchange.getResponseHeaders().set("Referrer-Policy", "no-referrer");
      String type = TYPES.get(file.substring(file.lastIndexOf('.') + 1));
      AdminRequest.sendHeaders(exchange, 200, type + "; charset=utf-8");
      content.transferTo(exchange.getResponseBody());
    }
    return true;
  }
}
