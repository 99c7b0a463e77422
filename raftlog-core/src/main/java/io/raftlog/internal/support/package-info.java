/** Small tools that know nothing of logs: futures, callbacks, and limits for log lines. */
@NullMarked
package io.raftlog.internal.support;

import org.jspecify.annotations.NullMarked;
