package io.raftlog;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;

@Tag("long")
@ExtendWith(OnClients.class)
class BlockingOnClientsTest extends BlockingContractTest {}
