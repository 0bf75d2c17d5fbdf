// All clients publish retained messages at once, more than the limit allows. The reference cannot
// predict which are refused. But the next subscriber must get those that were acknowledged, and a
// refused one must change nothing.
#include <fmt/format.h>

#include "tests/model/bytes.h"
#include "tests/model/trace.h"

namespace godwit::model {

void Trace::rush() {
  for (std::size_t client = 0; client < clients_.size() && is_going_on(); ++client) {
    connect(client, true);
  }
  if (!is_going_on()) {
    return;
  }
  std::vector<std::vector<PublishAction>> sent(clients_.size());  // By client.
  for (std::size_t topic = 0; topic < kTopics.size(); ++topic) {
    // Each client has its own topics, so that the newest message is known.
    const std::size_t client = topic % clients_.size();
    if (sent[client].size() == limits_.receive_maximum) {
      continue;
    }
    const PublishAction publish{.topic = static_cast<TopicIndex>(topic),
                                .number = next_number_++,
                                .qos = mqtt::Qos(1 + chance(2)),
                                .retain = true,
                                .packet_id = next_id_++,
                                .expiry_seconds = {}};
    say(fmt::format("c{} rushes {} message {} qos {} id {}", client, kTopics[topic], publish.number,
                    static_cast<int>(publish.qos), publish.packet_id));
    write(publish, clients_[client].version, bytes_);
    ++packet_count_;
    broker_->push(reference_.connection_of(client), bytes_);
    sent[client].push_back(publish);
  }
  // Near the limit nodes ask each other before each new topic.
  constexpr int kRounds = 20;
  for (int round = 0; round < kRounds; ++round) {
    broker_->send(reference_.connection_of(0), {});
  }
  for (std::size_t client = 0; client < clients_.size(); ++client) {
    take_answers(client, sent[client]);
  }
}

// Reads all retained messages with a new client at each node.
void Trace::read_all() {
  for (std::size_t client = 0; client < clients_.size() && is_going_on(); ++client) {
    connect(client, true);
    for (const std::string_view filter : {"#", "$s/#"}) {
      const auto found = std::ranges::find(kFilters, filter);
      subscribe(client, {.filter = static_cast<FilterIndex>(found - kFilters.begin()),
                         .packet_id = next_id_++,
                         .qos = mqtt::Qos::kAtMostOnce});
    }
  }
}

void Trace::take_answers(std::size_t client, const std::vector<PublishAction>& sent) {
  const std::vector<Heard> heard = broker_->take_heard(reference_.connection_of(client));
  for (const Heard& answer : heard) {
    say(fmt::format("    c{} hears {}", client, describe(answer)));
  }
  for (const PublishAction& publish : sent) {
    const auto answer = std::ranges::find(heard, publish.packet_id, &Heard::packet_id);
    if (answer == heard.end()) {
      difference_ = fmt::format("message {} has no answer", publish.number);
      return;
    }
    if (answer->reason == 0) {
      reference_.keep(publish);
    }
  }
}

}  // namespace godwit::model
