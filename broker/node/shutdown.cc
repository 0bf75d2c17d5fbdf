// This file orders the start and the stop of a node. A part that feeds others stops before them.

#include <future>
#include <memory>

#include "broker/node/listeners/io_settings.h"
#include "broker/node/node.h"
#include "broker/node/process/control_socket.h"

namespace godwit::node {

void Node::start() {
  started_ = true;
  // Each part starts before the parts that send requests to it.
  administration_->start(sheets(), backups_ != nullptr ? &backups_->exchange() : nullptr);
  pool_.start();
  chain_.configure(files_.authenticators);
  spans_.start();
  shards_->start();
  for (const std::unique_ptr<IoShare>& share : shares_) {
    share->thread().start();
  }
  if (config_.sys_interval_seconds > 0) {
    publish_sys_topics();
  }
  service_.start();
  if (shards_->peers() == nullptr) {
    service_.post([this] { connectors_->start(); });
    connectors_->start_wait().block();  // Until then, clients wait in the queues of the sockets.
  }
  // A reload may change the listeners on that thread.
  const auto opened = std::make_shared<std::promise<void>>();
  const std::future<void> is_open = opened->get_future();
  service_.post([this, opened] {
    open_sockets();
    opened->set_value();
  });
  is_open.wait();
}

void Node::open_sockets() {
  if (http_ != nullptr) {
    http_->start();
  }
  if (control_ != nullptr) {
    // The node serves its clients without this socket too.
    const auto listens = control_->listen_locally(control_socket_in(config_.storage.directory));
    if (!listens) {
      log_.warn("control_socket_failed", {{"what", listens.error().text}});
    }
    control_->start();
  }
  listeners_.start();
  operations_->set_phase(NodeOperations::Phase::kReady);
}

void Node::stop() {
  if (!started_) {
    return;
  }
  started_ = false;
  // 1. /readyz returns 503 to turn load balancers away, and no new connection is accepted.
  operations_->set_phase(NodeOperations::Phase::kStopping);
  listeners_.close();
  amqp_.stop();
  if (config_.cluster.is_edge()) {
    drain_edge();
  }
  connectors_->stop();
  administration_->stop();  // Its requests need all other threads.
  if (backups_ != nullptr) {
    backups_->exchange().stop();
  }
  // 2. All fronts stop at once: they publish wills, send clients away, and write pending output.
  const std::string successor = shards_->cluster().successor();
  for (const std::unique_ptr<IoShare>& share : shares_) {
    share->thread().begin_stop(successor);
  }
  for (const std::unique_ptr<IoShare>& share : shares_) {
    share->thread().join();
  }
  // 3. The shards write their in-memory state to disk, so that the next start is fast.
  shards_->stop();
  // 4. No more password checks are requested; late answers go to mailboxes that still exist.
  //    The last spans get a second to leave.
  pool_.stop();
  spans_.stop();
  // 5. The service thread stops last, so health requests and a second signal are served until here.
  service_.stop();
  chain_.stop();  // Until here, a reload may configure it.
  keep_progress();
}

void Node::drain_edge() {
  const auto drained = std::make_shared<std::promise<void>>();
  const std::future<void> end = drained->get_future();
  const Duration time = spreading_time(config_);
  service_.post(
      [this, time, drained] { steering_->drain(time, [drained] { drained->set_value(); }); });
  end.wait_for(time);
}

Node::~Node() {
  stop();
  service_.stop();  // This is also needed for a node that was never started.
}

}  // namespace godwit::node
