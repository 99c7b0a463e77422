package io.raftlog.jepsen.cluster;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Settings that all nodes share.
 *
 * @param image the image of the containers
 * @param network the ID of the containers' network
 * @param folder the folder of the run
 * @param cpus the CPU limit of each container; 0 for none
 */
record ClusterSetting(String image, String network, Path folder, double cpus) {
  /** Creates a directory in the run's folder, if it does not exist. */
  Path directory(String name) throws IOException {
    return Files.createDirectories(folder.resolve(name).toAbsolutePath());
  }
}
