#include "broker/gateway/amqp/links/sender_link.h"

#include <proton/delivery.h>
#include <proton/link.h>

#include <algorithm>
#include <utility>

namespace godwit::amqp {

SenderLink::SenderLink(Context& context, Publisher& publisher, pn_link_t* link,
                       const LinkRequest& request)
    : Link(context, publisher, link),
      topic_(request.address),
      queue_(request.kept),
      releases_(request.takes_released && context.settings.release_refused) {
  ++context_.senders;
  answer_attach();
}

SenderLink::~SenderLink() {
  --context_.senders;
  drop_parts();
}

void SenderLink::serve() {
  const std::size_t all =
      std::min<std::size_t>(Limits::kCredit, publisher_.uplink().client().offer().receive_maximum);
  const std::size_t share = std::max<std::size_t>(all / context_.senders, 1);
  if (const std::size_t used = credit_ + unanswered_; used < share) {
    pn_link_flow(link_, static_cast<int>(share - used));
    credit_ += share - used;
  }
}

Verdict SenderLink::flow_changed() {
  const auto given_up = static_cast<unsigned>(pn_link_drained(link_));
  if (given_up > credit_) {
    return refuse(Reason::kNoCredit, "the sender's delivery-count is beyond its credit");
  }
  credit_ -= given_up;
  return {};
}

Verdict SenderLink::delivery_changed(pn_delivery_t* delivery) {
  if (!pn_delivery_readable(delivery)) {
    return {};
  }
  if (credit_ == 0) {
    return refuse(Reason::kNoCredit, "the link has no credit for this transfer");
  }
  const bool is_whole = !pn_delivery_partial(delivery);
  const bool is_aborted = pn_delivery_aborted(delivery);
  credit_ -= is_whole ? 1 : 0;
  if (!is_aborted && !is_leaving()) {
    read_part(delivery);
    if (failure()) {
      set_condition(pn_disposition_condition(pn_delivery_local(delivery)), *failure());
    }
  } else if (!is_aborted && !releases_) {
    set_condition(pn_disposition_condition(pn_delivery_local(delivery)),
                  failure().value_or(Refusal{Reason::kUnavailable, "the link ends"}));
  }
  if (is_aborted || is_leaving()) {
    discard_transfer(delivery);
    drop_parts();
  } else if (is_whole) {
    pn_link_advance(link_);
    publish(delivery);
    drop_parts();
  }
  return {};
}

void SenderLink::read_part(pn_delivery_t* delivery) {
  const std::size_t before = parts_.size();
  const std::size_t more = pn_delivery_pending(delivery);
  const std::size_t bytes_max = context_.settings.codec.maximum_packet_size;
  if (before + more > bytes_max) {
    return end_with(
        {Reason::kTooLarge, "the message is larger than " + std::to_string(bytes_max) + " bytes"});
  }
  if (context_.unfinished_bytes + more > Limits::kUnfinishedMessages * bytes_max) {
    return end_with({Reason::kTooLarge, "the connection's unfinished messages are too large"});
  }
  if (more > 0) {
    context_.unfinished_bytes += more;
    parts_.resize(before + more);
    pn_link_recv(link_, reinterpret_cast<char*>(parts_.data() + before), more);
  }
}

void SenderLink::drop_parts() {
  context_.unfinished_bytes -= parts_.size();
  recycle(parts_);
}

void SenderLink::publish(pn_delivery_t* delivery) {
  ++unanswered_;
  ++context_.counters[Count::kReceived];
  if (pn_delivery_remote_state(delivery) > PN_MODIFIED) {
    return answer(delivery, refuse(Reason::kNotSupported, "transactions are not supported"));
  }
  auto message = read_message(parts_, topic_, context_.settings.codec);
  if (!message) {
    return answer(delivery, fail(std::move(message.error())));
  }
  if (!topic_.empty()) {
    return submit(delivery, std::move(*message), queue_);
  }
  auto queue = queue_of(message->topic, message->asks_for_queue, context_.settings.codec);
  if (!queue) {
    return answer(delivery, fail(std::move(queue.error())));
  }
  submit(delivery, std::move(*message), *queue);
}

void SenderLink::submit(pn_delivery_t* delivery, Message message, const KeptGroup& queue) {
  // No queue would keep a message of QoS 0.
  message.qos = pn_delivery_settled(delivery) && queue.name.empty() ? mqtt::Qos::kAtMostOnce
                                                                    : mqtt::Qos::kAtLeastOnce;
  publisher_.publish(
      std::move(message), link_,
      [this, delivery](const Verdict& verdict) { answer(delivery, verdict); }, queue);
}

void SenderLink::answer(pn_delivery_t* delivery, const Verdict& verdict) {
  --unanswered_;
  if (verdict) {
    pn_delivery_update(delivery, PN_ACCEPTED);
  } else if (pn_delivery_settled(delivery)) {
    end_with(verdict.error());  // No outcome would reach the client.
  } else {
    const Reason reason = verdict.error().reason;
    ++context_.counters[reason];
    const bool may_pass = reason == Reason::kQuotaExceeded || reason == Reason::kUnavailable;
    set_condition(pn_disposition_condition(pn_delivery_local(delivery)), verdict.error());
    pn_delivery_update(delivery, may_pass && releases_ ? PN_RELEASED : PN_REJECTED);
  }
  pn_delivery_settle(delivery);
}

}  // namespace godwit::amqp
