/**
 * The command line. Start with {@link io.raftlog.cli.Main}. It ships in one jar with raftlog-core,
 * so it reads stored entries with core's internal classes.
 */
@NullMarked
package io.raftlog.cli;

import org.jspecify.annotations.NullMarked;
