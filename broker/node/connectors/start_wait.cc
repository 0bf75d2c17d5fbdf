#include "broker/node/connectors/start_wait.h"

#include <algorithm>
#include <utility>

namespace godwit::node {

StartWait::StartWait(const ConnectorPlan& of_file, const Log& log)
    : log_(log), is_over_(of_file.empty()) {
  for (const auto& [name, planned] : of_file) {
    awaited_.insert(name);
  }
}

void StartWait::look(const std::function<bool(const std::string&)>& is_settled, Instant now) {
  deadline_ = std::min(deadline_, now + kTimeMax);
  std::erase_if(awaited_, is_settled);
  if (now >= deadline_) {
    for (const std::string& name : std::exchange(awaited_, {})) {
      log_.warn("ready_without_connector", {{"connector", name}});
    }
  }
  if (awaited_.empty()) {
    is_over_ = true;
    is_over_.notify_all();
  }
}

}  // namespace godwit::node
