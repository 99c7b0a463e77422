package io.raftlog.trials.payments.app;

import io.raftlog.spring.RaftLogType;

/** A request to move money between two accounts. It is invalid unless the amount is positive. */
@RaftLogType("payment")
public record Payment(String id, String from, String to, long cents) {}
