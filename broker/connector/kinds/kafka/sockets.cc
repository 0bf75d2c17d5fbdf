#include "broker/connector/kinds/kafka/sockets.h"

#include <sys/socket.h>
#include <unistd.h>

#include <cerrno>

namespace godwit::kafka {

void Sockets::serve(rd_kafka_conf_t* conf) {
  rd_kafka_conf_set_opaque(conf, this);
  rd_kafka_conf_set_socket_cb(conf, &open_one);
  rd_kafka_conf_set_closesocket_cb(conf, &close_one);
}

void Sockets::cut() {
  const std::lock_guard lock(mutex_);
  is_cut_ = true;
  for (const int descriptor : open_) {
    shutdown(descriptor, SHUT_RDWR);
  }
}

int Sockets::open_one(int domain, int type, int protocol, void* self) {
  Sockets& sockets = *static_cast<Sockets*>(self);
  const std::lock_guard lock(sockets.mutex_);
  if (sockets.is_cut_) {
    errno = ECANCELED;
    return -1;
  }
  const int descriptor = socket(domain, type | SOCK_CLOEXEC, protocol);
  if (descriptor >= 0) {
    sockets.open_.insert(descriptor);
  }
  return descriptor;
}

int Sockets::close_one(int descriptor, void* self) {
  Sockets& sockets = *static_cast<Sockets*>(self);
  const std::lock_guard lock(sockets.mutex_);
  sockets.open_.erase(descriptor);
  return close(descriptor);
}

}  // namespace godwit::kafka
