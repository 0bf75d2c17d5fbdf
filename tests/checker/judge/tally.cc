#include "tests/checker/judge/tally.h"

#include <algorithm>

namespace godwit::checker {
namespace {

// The codes that refuse a user the session of a client id, in 5.0 and in 3.x.
constexpr std::uint8_t kIdRefused = 0x85;
constexpr std::uint8_t kIdRefused3 = 0x02;

}  // namespace

void Tally::see(const Event& event, Bench& bench) {
  Part& part = parts_.back();
  switch (event.what) {
    case What::kFault:
      parts_.emplace_back();
      break;
    case What::kPublishing:
      part.wraps += event.packet_id == 1 ? 1 : 0;
      break;
    case What::kRepeating:
      ++part.repeated;
      break;
    case What::kAnswered:
      see_answer(event, bench, part);
      break;
    case What::kConnected:
      part.resumed += event.present ? 1 : 0;
      break;
    case What::kClosed:
      ++part.ended;
      break;
    case What::kClaimed:
      part.claimed += event.reason == kIdRefused || event.reason == kIdRefused3 ? 1 : 0;
      break;
    case What::kHeld:
      ++part.again_held;
      break;
    case What::kReleased:
      ++part.released;
      break;
    case What::kDelivered:
      see_delivery(event, bench, part);
      break;
    default:
      break;
  }
}

void Tally::see_answer(const Event& event, const Bench& bench, Part& part) {
  ++(event.reason < kFirstError ? part.acknowledged : part.refused);
  part.cleared += event.clears ? 1 : 0;
  const Publish* publish = bench.facts.publish(event.publisher, event.sequence);
  const bool is_later =
      publish != nullptr && publish->received_by > 0 && publish->received_by != event.connection;
  part.completed += is_later ? 1 : 0;
  if (publish != nullptr && publish->repeats == 0 && !is_later) {
    part.pause_ns = std::max(part.pause_ns, event.at_ns - publish->invoked_ns);
  }
}

void Tally::see_delivery(const Event& event, const Bench& bench, Part& part) {
  if (event.former) {
    return;
  }
  const Subscription* its = bench.facts.subscription(event.client, event.topic);
  const bool again = its != nullptr &&
                     bench.facts.copy(reader_of(*its), event.publisher, event.sequence).count > 0;
  ++part.deliveries;
  part.again += again ? 1 : 0;
  part.kept += event.retain ? 1 : 0;
  part.wills += event.topic.kind == TopicKind::kWill ? 1 : 0;
}

std::vector<std::string> Tally::weaknesses(const Facts& facts) const {
  std::vector<std::string> found;
  const auto sum = [this](std::uint64_t Part::* of) {
    std::uint64_t all = 0;
    for (const Part& part : parts_) {
      all += part.*of;
    }
    return all;
  };
  const auto need = [&found](bool is_met, std::string what) {
    if (!is_met) {
      found.push_back(std::move(what));
    }
  };
  for (const Fault& fault : facts.faults()) {
    need(fault.in_flight >= kInFlightLeast, "only " + std::to_string(fault.in_flight) +
                                                " publishes were in flight at the " +
                                                name_of(fault));
  }
  std::uint64_t begun = 0;
  for (const std::vector<Publish>& publisher : facts.publishes()) {
    begun += static_cast<std::uint64_t>(
        std::ranges::count_if(publisher, [](const Publish& publish) { return publish.qos > 0; }));
  }
  need(2 * sum(&Part::acknowledged) >= begun, "less than half of the publishes were acknowledged");
  need(sum(&Part::resumed) > 0, "no session was resumed");
  need(sum(&Part::kept) > 0, "no retained message was read");
  need(sum(&Part::wills) > 0, "no will was published");
  need(sum(&Part::cleared) > 0, "no retained message was cleared");
  need(sum(&Part::wraps) > 0, "no client came to the end of its packet ids");
  need(sum(&Part::repeated) > 0, "nobody published with DUP");
  need(sum(&Part::claimed) > 0, "no other user asked for the session of a client");
  need(sum(&Part::completed) > 0, "no publisher at QoS 2 went on from PUBREC on a new connection");
  need(sum(&Part::again_held) > 0, "no subscriber at QoS 2 got a PUBLISH again");
  need(sum(&Part::released) > 0, "no subscriber at QoS 2 got PUBREL on a new connection");
  return found;
}

}  // namespace godwit::checker
