// Keeping is a receiver's care for the keeper of its queue or shared durable subscription. The link
// itself is a plain member of the group, so whatever it has not settled goes back when it ends.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "broker/gateway/amqp/links/keepers.h"
#include "broker/gateway/amqp/links/stored_session.h"
#include "broker/gateway/amqp/links/subscription.h"

namespace godwit::amqp {

class Keeping {
 public:
  // If the link has a session from 0.3.0, `subscription` is turned to that and nothing is kept.
  Keeping(Context& context, Keepers& keepers, Subscription& subscription,
          const LinkRequest& request, std::string link_name);

  // It is called in each round, and returns true once the subscription may join.
  Result<bool, Refusal> advance();
  // It is called in each round of a link that leaves, until it returns true or fails.
  Result<bool, Refusal> leave(bool is_closed);
  void close();
  [[nodiscard]] bool has_keeper() const { return step_ == Step::kRenew; }

 private:
  enum class Step : std::uint8_t {
    kFindKeeper,
    kFindFormer,
    kCreate,
    kRenew,
    kLastVisit,
    kErase,
    kDone
  };

  [[nodiscard]] bool is_finding() const { return step_ < Step::kCreate; }
  Verdict find();
  void resume_former();
  void renew();
  Result<bool, Refusal> erase();

  Context& context_;
  Keepers& keepers_;
  Subscription& subscription_;
  const LinkRequest request_;
  const std::string link_name_;
  Step step_ = Step::kCreate;
  Instant renew_at_;
  std::optional<SessionErrand> errand_;
};

}  // namespace godwit::amqp
