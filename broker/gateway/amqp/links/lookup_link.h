// A LookupLink serves an attach without a source, which is how JMS unsubscribes. It is answered if
// a durable subscription has the link's name, and a closing detach ends that. It has no messages.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "broker/gateway/amqp/links/keepers.h"
#include "broker/gateway/amqp/links/link.h"
#include "broker/gateway/amqp/links/stored_session.h"

namespace godwit::amqp {

class LookupLink final : public Link {
 public:
  LookupLink(Context& context, Publisher& publisher, Keepers& keepers, pn_link_t* link,
             std::string keeper_name);

  Verdict delivery_changed(pn_delivery_t* /*delivery*/) override { return {}; }

 private:
  void serve() override;
  bool wind_up() override;
  void close_uplinks() override;

  // Runs the errand for each of the ids, which it uses up. Returns false while that goes on.
  bool work_off(std::vector<std::string>& ids, SessionErrand::Kind kind);

  Keepers& keepers_;
  const std::string keeper_name_;
  std::vector<std::string> unasked_;
  std::vector<std::string> found_;
  std::optional<SessionErrand> errand_;
  bool is_attached_ = false;
};

}  // namespace godwit::amqp
