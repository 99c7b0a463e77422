/**
 * What a member knows about dead letters. {@code BacklogScanner} indexes them, and measures each
 * group's lag. {@code PendingDeadLetters} protects them from retention. {@code SeekHistory} finds
 * those that a seek has already delivered again.
 *
 * <p>Consumers write dead letters in {@code consumer.deadletters}, with the names and headers of
 * {@code shared.deadletters}. The module raftlog-admin lists and replays them.
 */
@NullMarked
package io.raftlog.internal.deadletters;

import org.jspecify.annotations.NullMarked;
