package io.raftlog;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;

@ExtendWith(OnClients.class)
@Tag("slow")
class ProducerOnClientsTest extends ProducerContractTest {}
