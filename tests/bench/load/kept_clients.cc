#include "tests/bench/load/kept_clients.h"

#include <algorithm>

namespace godwit::bench {

const std::array<FindingRow, 12> kFindingRows{{
    {"published", &Findings::published},
    {"accepted", &Findings::accepted},
    {"answered", &Findings::answered},
    {"delivered", &Findings::delivered},
    {"repeats", &Findings::repeats},
    {"duplicates", &Findings::duplicates},
    {"reordered", &Findings::reordered},
    {"misrouted", &Findings::misrouted},
    {"refused", &Findings::refused},
    {"unknown_answers", &Findings::unknown_answers},
    {"reused_ids", &Findings::reused_ids},
    {"sessions_lost", &Findings::sessions_lost},
}};

Findings Findings::since(const Findings& earlier) const {
  Findings difference;
  for (const FindingRow& row : kFindingRows) {
    difference.*row.second = this->*row.second - earlier.*row.second;
  }
  return difference;
}

KeptClients::KeptClients(const Options& options)
    : publishers_are_kept_(options.kept == Kept::kAll),
      account_(options.publishers, options.subscribers, options.topology == Topology::kPairs),
      open_(options.publishers),
      publisher_known_(options.publishers),
      subscribers_(options.subscribers) {}

bool KeptClients::await_releases(std::uint32_t subscribers) const {
  return std::any_of(subscribers_.begin(), subscribers_.begin() + subscribers,
                     [](const Subscriber& subscriber) { return !subscriber.unreleased.empty(); });
}

void KeptClients::apply(const Record& record, std::uint64_t now_ns) {
  switch (record.event) {
    case Event::kPublisherUp:
      publisher_up(record);
      break;
    case Event::kPublished:
      open_[record.client].begin(record.sequence, now_ns);
      account_.publish(record.client);
      ++findings_.published;
      break;
    case Event::kRepeated:
      account_.repeat(record.client, record.sequence);
      break;
    case Event::kReceived:
    case Event::kAnswered:
    case Event::kRefused:
      answer(record);
      break;
    case Event::kSubscriberUp:
      subscriber_up(record);
      break;
    case Event::kSubscribed:
      subscribers_[record.client].subscribed = true;
      break;
    case Event::kDelivered:
      deliver(record);
      break;
    case Event::kReleased:
      subscribers_[record.client].unreleased.erase(record.packet_id);
      break;
    case Event::kSettled:
      account_.settle(record.client);
      break;
  }
}

// MQTT-3.2.2-5: without a session at the broker the client gives up its own. Its open publishes
// count as neither lost nor delivered, because their outcome is unknown.
void KeptClients::publisher_up(const Record& record) {
  if (!record.present) {
    findings_.sessions_lost += publishers_are_kept_ && publisher_known_[record.client] ? 1 : 0;
    open_[record.client].forget();
  }
  publisher_known_[record.client] = true;
}

void KeptClients::subscriber_up(const Record& record) {
  Subscriber& subscriber = subscribers_[record.client];
  if (!record.present) {
    findings_.sessions_lost += subscriber.subscribed ? 1 : 0;
    subscriber = {};
  }
  account_.connect(record.client);
}

void KeptClients::answer(const Record& record) {
  OpenPublishes::Publish* publish = open_[record.client].find(record.packet_id);
  if (publish == nullptr) {
    ++findings_.unknown_answers;
    return;
  }
  if (record.event == Event::kRefused) {
    ++findings_.refused;
  } else if (!publish->received) {
    publish->received = true;
    ++findings_.accepted;
    account_.accept(record.client, publish->sequence);
  }
  if (record.event != Event::kReceived) {
    findings_.answered += record.event == Event::kAnswered ? 1 : 0;
    open_[record.client].end(*publish);
  }
}

void KeptClients::deliver(const Record& record) {
  if (record.qos == 2) {
    const std::uint64_t message = std::uint64_t{record.publisher} << 32 | record.sequence;
    const auto [known, is_new] =
        subscribers_[record.client].unreleased.emplace(record.packet_id, message);
    if (!is_new) {
      // The client treats this as the same message, whatever it contains.
      ++(known->second != message ? findings_.reused_ids
         : record.duplicate       ? findings_.repeats
                                  : findings_.duplicates);
      return;
    }
  }
  switch (account_.deliver(
      {record.client, record.publisher, record.sequence, record.qos == 2, record.duplicate})) {
    case Judgement::kFirst:
      ++findings_.delivered;
      break;
    case Judgement::kReordered:
      ++findings_.delivered;
      ++findings_.reordered;
      break;
    case Judgement::kRepeat:
      ++findings_.repeats;
      break;
    case Judgement::kDuplicate:
      ++findings_.duplicates;
      break;
    case Judgement::kMisrouted:
      ++findings_.misrouted;
      break;
  }
}

}  // namespace godwit::bench
