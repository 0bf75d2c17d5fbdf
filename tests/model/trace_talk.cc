// A client sends several packets at once without waiting for answers. The packets of one connection
// take effect in their order, whether a front or a shard holds the session.
#include <algorithm>
#include <array>

#include "tests/model/trace.h"

namespace godwit::model {

void Trace::talk(std::size_t client) {
  constexpr std::array<void (Trace::*)(std::size_t), 6> kActs{
      &Trace::publish,   &Trace::publish,     &Trace::publish,
      &Trace::subscribe, &Trace::unsubscribe, &Trace::ping};
  const std::size_t connection = reference_.connection_of(client);
  Talk talk{.said = {}, .qos = draw_qos()};
  talk_ = &talk;
  reference_.begin_talk(client);
  for (std::uint32_t rest = 2 + chance(4); rest > 0 && !talk.is_over && reference_.online(client);
       --rest) {
    (this->*kActs.at(chance(kActs.size())))(client);
  }
  talk_ = nullptr;
  reference_.end_talk(client);
  broker_->send(connection, talk.said);
  // A packet may wait for the answers to earlier ones, and each answer for several nodes.
  for (int round = 0; limits_.has_nodes() && round < 4; ++round) {
    broker_->send(connection, {});
  }
  compare();
}

// A RETAIN message passes the shard of its topic (P-24), so it has no order with other topics.
bool Trace::may_overtake(const PublishAction& publish) const {
  return talk_ != nullptr && limits_.has_highest_level && publish.qos != mqtt::Qos::kAtMostOnce &&
         std::ranges::any_of(talk_->publishes, [&](const PublishAction& earlier) {
           return earlier.topic != publish.topic && (earlier.retain || publish.retain);
         });
}

}  // namespace godwit::model
