// A Link serves one of Proton's links. "Sender" and "receiver" name the client's role.
//
// A link that is to end first finishes what it has begun at the broker. The translator then
// destroys it and sends the `detach`.
#pragma once

#include <proton/types.h>

#include <optional>

#include "broker/gateway/amqp/common/refusal.h"
#include "broker/gateway/amqp/links/context.h"
#include "broker/gateway/amqp/links/publisher.h"

namespace godwit::amqp {

// Sends `detach` with an error, after an `attach` without a terminus if none has been sent.
void refuse_link(pn_link_t* link, const Refusal& refusal, Counters& counters);
// Drops a transfer that was under way when its link was refused. It is released, unless it has an
// error condition.
void discard_transfer(pn_delivery_t* delivery);

class Link {
 public:
  Link(Context& context, Publisher& publisher, pn_link_t* link);
  Link(const Link&) = delete;
  Link& operator=(const Link&) = delete;
  virtual ~Link();

  // These functions take Proton's events. A refusal ends the connection.
  virtual Verdict delivery_changed(pn_delivery_t* delivery) = 0;
  virtual Verdict flow_changed() { return {}; }

  void leave();
  // Does a round's work. Returns false once the link has ended.
  [[nodiscard]] bool advance();
  [[nodiscard]] bool is_leaving() const { return leave_by_ != kNever; }
  [[nodiscard]] pn_link_t* handle() const { return link_; }
  [[nodiscard]] const std::optional<Refusal>& failure() const { return failure_; }

 protected:
  virtual void serve() = 0;
  // Goes on with leaving, and returns true when nothing is left to wait for.
  virtual bool wind_up() = 0;
  virtual void close_uplinks() {}

  void answer_attach();
  void end_with(Refusal refusal);

  Context& context_;
  Publisher& publisher_;
  pn_link_t* const link_;

 private:
  Instant leave_by_ = kNever;
  std::optional<Refusal> failure_;
};

}  // namespace godwit::amqp
