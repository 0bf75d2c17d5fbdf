// Sockets opens and closes the sockets of one handle, and so can cut them. Otherwise destroying the
// handle would wait for the answers of a server that hangs. It outlives the handle. Thread: any.
#pragma once

#include <librdkafka/rdkafka.h>

#include <mutex>
#include <set>

namespace godwit::kafka {

class Sockets {
 public:
  void serve(rd_kafka_conf_t* conf);
  // Ends all connections, and allows no new one.
  void cut();

 private:
  static int open_one(int domain, int type, int protocol, void* self);
  static int close_one(int descriptor, void* self);

  std::mutex mutex_;
  std::set<int> open_;
  bool is_cut_ = false;
};

}  // namespace godwit::kafka
