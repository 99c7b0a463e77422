/**
 * The application in each container: it embeds one node, and executes requests of the harness,
 * which arrive over TCP. Start with {@link io.raftlog.jepsen.node.NodeMain}.
 *
 * <p>The control protocol consists of lines in UTF-8, with fields separated by single spaces. The
 * application greets with {@code hello SESSION}, where SESSION names this process. A request begins
 * with a number, which its response repeats; responses arrive in any order. The requests of a
 * connection are passed to raftlog in the order of their lines, so a producer may pipeline. {@link
 * io.raftlog.jepsen.node.Commands} lists the requests.
 */
@NullMarked
package io.raftlog.jepsen.node;

import org.jspecify.annotations.NullMarked;
