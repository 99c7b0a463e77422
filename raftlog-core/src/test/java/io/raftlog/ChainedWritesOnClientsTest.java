package io.raftlog;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;

@Tag("slow")
@ExtendWith(OnClients.class)
class ChainedWritesOnClientsTest extends ChainedWritesContractTest {}
