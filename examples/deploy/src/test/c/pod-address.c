/* RolloutTest preloads this library into each pod's JVM, in place of a network namespace.
   It gives the pod's sockets the loopback address POD_IP, so all pods can use the manifest's ports. */
#define _GNU_SOURCE
#include <arpa/inet.h>
#include <dlfcn.h>
#include <stdlib.h>

typedef int (*socket_call)(int, const void *, socklen_t);

int bind(int socket, const struct sockaddr *address, socklen_t length) {
  socket_call real_bind = dlsym(RTLD_NEXT, "bind");
  if (address->sa_family != AF_INET) {
    return real_bind(socket, address, length);
  }
  struct sockaddr_in local = *(const struct sockaddr_in *) address;
  if (local.sin_addr.s_addr == htonl(INADDR_ANY)) {
    local.sin_addr.s_addr = inet_addr(getenv("POD_IP"));
  }
  return real_bind(socket, &local, sizeof local);
}

/* Members learn a replaced pod's new address from the source address of its connections. */
int connect(int socket, const struct sockaddr *address, socklen_t length) {
  socket_call real_connect = dlsym(RTLD_NEXT, "connect");
  if (address->sa_family == AF_INET) {
    struct sockaddr_in any = {.sin_family = AF_INET};
    bind(socket, (const struct sockaddr *) &any, sizeof any); /* has no effect on a bound socket */
  }
  return real_connect(socket, address, length);
}
