// A SenderLink publishes what a client sends. A message gets its outcome, and the link its credit
// back, only with the PUBACK.
#pragma once

#include <cstddef>
#include <string>

#include "broker/gateway/amqp/links/link.h"

namespace godwit::amqp {

class SenderLink final : public Link {
 public:
  // With an empty address, each message names its own.
  SenderLink(Context& context, Publisher& publisher, pn_link_t* link, const LinkRequest& request);
  ~SenderLink() override;

  Verdict delivery_changed(pn_delivery_t* delivery) override;
  Verdict flow_changed() override;

 private:
  void serve() override;
  bool wind_up() override { return unanswered_ == 0; }
  void read_part(pn_delivery_t* delivery);
  void drop_parts();
  void publish(pn_delivery_t* delivery);
  void submit(pn_delivery_t* delivery, Message message, const KeptGroup& queue);
  void answer(pn_delivery_t* delivery, const Verdict& verdict);

  const std::string topic_;
  const KeptGroup queue_;
  const bool releases_;  // Otherwise every refused message is rejected.
  Bytes parts_;
  std::size_t credit_ = 0;  // A client can raise Proton's count by a `flow`, but not this one.
  std::size_t unanswered_ = 0;
};

}  // namespace godwit::amqp
