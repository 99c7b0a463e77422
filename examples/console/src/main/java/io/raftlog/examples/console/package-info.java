/**
 * A cluster to explore in the web console. Start reading at {@link
 * io.raftlog.examples.console.ConsoleDemo}.
 */
@NullMarked
package io.raftlog.examples.console;

import org.jspecify.annotations.NullMarked;
