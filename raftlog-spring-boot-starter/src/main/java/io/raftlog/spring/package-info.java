/**
 * What a Spring application uses: start with {@link io.raftlog.spring.RaftLogTemplate} and {@link
 * io.raftlog.spring.RaftLogListener}.
 */
@NullMarked
package io.raftlog.spring;

import org.jspecify.annotations.NullMarked;
