package io.raftlog;

import org.junit.jupiter.api.extension.ExtendWith;

@ExtendWith(OnClients.class)
class PendingWritesOnClientsTest extends PendingWritesContractTest {}
