// The service thread does all network work other than client traffic: accepting, signals, periodic
// calls and HTTP. Asio and coroutines run only on this thread.
//
// Owner: the application. Attached objects (listeners, HTTP servers) are created after the
// ServiceThread, outlive its stop(), and are destroyed before it. stop() waits until every
// coroutine has ended. The owner's thread calls `on_signals` and `every`, then `start`, then
// `stop`; any thread may call the rest. All callbacks run on the service thread and must not block.
#pragma once

#include <functional>
#include <memory>
#include <vector>

#include "base/time.h"

namespace asio {
class io_context;
}  // namespace asio

namespace godwit::net {

class ServiceThread {
 public:
  ServiceThread();
  // Calls stop().
  ~ServiceThread();
  ServiceThread(const ServiceThread&) = delete;
  ServiceThread& operator=(const ServiceThread&) = delete;

  // Only the room's own files use this.
  [[nodiscard]] asio::io_context& context();

  // Calls `call` whenever the process gets one of `signals`.
  void on_signals(const std::vector<int>& signals, std::function<void(int)> call);
  // Calls `call` every `period`, starting after one period. Missed calls are skipped.
  void every(Duration period, std::function<void()> call);
  // Registers a call that ends pending work at stop. The calls run in reverse order.
  void at_stop(std::function<void()> call);
  void post(std::function<void()> call);

  void start();
  void stop();

 private:
  struct Parts;
  std::unique_ptr<Parts> parts_;
};

}  // namespace godwit::net
