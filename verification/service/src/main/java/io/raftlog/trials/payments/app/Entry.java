package io.raftlog.trials.payments.app;

import io.raftlog.spring.RaftLogType;

/** The event of a payment on one account. Both entries of a declined payment have 0 cents. */
@RaftLogType("entry")
public record Entry(String account, String payment, long cents) {}
