package io.raftlog.trials.update;

import io.raftlog.ClientAccess;
import io.raftlog.ClientRights;
import io.raftlog.netty.NettyClients;
import java.util.function.LongConsumer;

/**
 * Makes a node serve clients and join their consumer group, until the node closes. May use only the
 * API of the last release.
 */
public final class ServingMember {
  private ServingMember() {}

  public static void start(LoadedNode host, String address, LongConsumer handled) {
    host.node()
        .serveClients(
            NettyClients.listen(address),
            ClientAccess.ofToken(LoadedClient.TOKEN, ClientRights.of("shop").allowAll("log")));
    LoadedClient.joinGroup(host.log(), handled);
  }
}
