// LetterTopics reserves $dead/ for the whole cluster when this node needs dead letters
// (docs/adr/0055-reserved-names.md).
//
// Connectors owns it. Thread: the service thread.
#pragma once

#include <functional>
#include <optional>
#include <string>

#include "broker/admin/agent/problem.h"
#include "broker/node/admin/live_access.h"

namespace godwit::node {

class LetterTopics {
 public:
  // See admin::Api::reserve_for_dead_letters.
  using Reserve = std::function<void(const std::function<void(admin::Outcome<void>)>& done)>;
  struct Needs {
    const Clock& clock;
    const ClusterView& cluster;
    LiveAccess& access;
    net::ServiceThread& service;
    Reserve reserve;
    std::function<void()> answered;
  };
  explicit LetterTopics(Needs needs) : needs_(std::move(needs)) {}

  void look(bool are_needed);
  // Returns why the topics are not reserved. The text is empty during the first attempt.
  [[nodiscard]] std::optional<std::string> obstacle() const;

 private:
  void take(const admin::Outcome<void>& outcome);

  const Needs needs_;
  Instant next_attempt_ = Instant::min();
  std::string problem_;
  bool are_taken_ = false;  // A client has stored something there.
};

}  // namespace godwit::node
