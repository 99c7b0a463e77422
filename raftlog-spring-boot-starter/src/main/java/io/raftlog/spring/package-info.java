/**
 * Spring Boot support. Append with {@link io.raftlog.spring.RaftLogTemplate}, and consume with
 * {@link io.raftlog.spring.RaftLogListener}.
 */
@NullMarked
package io.raftlog.spring;

import org.jspecify.annotations.NullMarked;
