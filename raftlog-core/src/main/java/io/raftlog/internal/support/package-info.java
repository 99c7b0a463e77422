/** General utilities, such as helpers for futures, callbacks and rate-limited logging. */
@NullMarked
package io.raftlog.internal.support;

import org.jspecify.annotations.NullMarked;
