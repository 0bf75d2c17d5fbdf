// A Collector is the connection to OTLP's trace service. It connects when it is first used, and
// again after a failure.
//
// Thread: the exporter's.
#pragma once

#include <functional>
#include <memory>
#include <string>

#include "base/result.h"

namespace grpc {
class Channel;
}  // namespace grpc

namespace godwit::otlp {

class Collector {
 public:
  // `endpoint` is NAME:PORT. `ca_pem` has the authorities to trust; if it is empty, there is no
  // TLS.
  Collector(const std::string& endpoint, const std::string& ca_pem);

  // Returns the response, after five seconds at most. It asks `gives_up` ten times a second.
  [[nodiscard]] Result<std::string> send(const std::string& request,
                                         const std::function<bool()>& gives_up);

 private:
  std::shared_ptr<grpc::Channel> channel_;
};

}  // namespace godwit::otlp
