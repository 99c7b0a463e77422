/**
 * Derives findings and replay plans from the endpoint's responses, without access to a node. Start
 * with {@link io.raftlog.admin.internal.advice.Diagnosis}. Only raftlog-admin and raftlog-cli may
 * depend on this package.
 */
@NullMarked
package io.raftlog.admin.internal.advice;

import org.jspecify.annotations.NullMarked;
