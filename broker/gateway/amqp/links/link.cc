#include "broker/gateway/amqp/links/link.h"

#include <proton/condition.h>
#include <proton/delivery.h>
#include <proton/link.h>

#include <utility>

namespace godwit::amqp {
namespace {

// The answer names only what is in force, so it has none of the client's maps.
void echo_terminus(pn_terminus_t* ours, pn_terminus_t* theirs) {
  pn_terminus_set_address(ours, pn_terminus_get_address(theirs));
  pn_terminus_set_durability(ours, pn_terminus_get_durability(theirs));
  if (pn_terminus_has_expiry_policy(theirs)) {
    pn_terminus_set_expiry_policy(ours, pn_terminus_get_expiry_policy(theirs));
  }
}

}  // namespace

void refuse_link(pn_link_t* link, const Refusal& refusal, Counters& counters) {
  ++counters[refusal.reason];
  pn_terminus_set_type(pn_link_is_sender(link) ? pn_link_source(link) : pn_link_target(link),
                       PN_UNSPECIFIED);
  set_condition(pn_link_condition(link), refusal);
  if (refusal.reason == Reason::kEndedByBroker) {
    pn_condition_set_name(pn_link_condition(link), "amqp:link:detach-forced");
  }
  pn_link_close(link);
}

void discard_transfer(pn_delivery_t* delivery) {
  if (!pn_delivery_readable(delivery)) {
    return;
  }
  std::string bytes(pn_delivery_pending(delivery), '\0');
  pn_link_recv(pn_delivery_link(delivery), bytes.data(), bytes.size());
  if (!pn_delivery_partial(delivery)) {
    const bool is_cause =
        pn_condition_is_set(pn_disposition_condition(pn_delivery_local(delivery)));
    pn_delivery_update(delivery, is_cause ? PN_REJECTED : PN_RELEASED);
    pn_delivery_settle(delivery);
  }
}

Link::Link(Context& context, Publisher& publisher, pn_link_t* link)
    : context_(context), publisher_(publisher), link_(link) {
  pn_link_set_context(link_, this);
  ++context_.counters[Count::kLinks];
}

Link::~Link() {
  pn_link_set_context(link_, nullptr);
  publisher_.forget(link_);
  --context_.counters[Count::kLinks];
}

void Link::leave() { leave_by_ = std::min(leave_by_, context_.now + Limits::kFarewell); }

void Link::end_with(Refusal refusal) {
  if (!failure_) {
    failure_ = std::move(refusal);
  }
  leave();
}

bool Link::advance() {
  if (!is_leaving()) {
    serve();
  }
  if (!is_leaving()) {
    return true;
  }
  if (!wind_up()) {
    if (!context_.is_due(leave_by_)) {
      return true;
    }
    end_with({Reason::kUnavailable, "the broker has not finished the link's work in time"});
  }
  close_uplinks();
  return false;
}

void Link::answer_attach() {
  echo_terminus(pn_link_source(link_), pn_link_remote_source(link_));
  echo_terminus(pn_link_target(link_), pn_link_remote_target(link_));
  pn_link_set_snd_settle_mode(link_, pn_link_remote_snd_settle_mode(link_));
  if (pn_link_is_sender(link_)) {
    pn_link_set_rcv_settle_mode(link_, pn_link_remote_rcv_settle_mode(link_));
  }
  pn_link_set_max_message_size(
      link_, pn_link_is_sender(link_) ? 0 : context_.settings.codec.maximum_packet_size);
  pn_link_open(link_);
}

}  // namespace godwit::amqp
