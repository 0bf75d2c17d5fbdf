#include "tests/sim/cluster/features/past.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "broker/client/messages/history_message.h"
#include "broker/mqtt/text/history.h"
#include "broker/session/session_key.h"

namespace godwit::cluster_sim {

using namespace std::chrono_literals;

// At QoS 1 its session is clean, so it resends nothing, and no message may be kept twice.
class SimPast::Writer final : public Peer {
 public:
  Writer(SimPast& past, client::ClientSettings settings)
      : Peer(past.crowd_, std::move(settings)), past_(past) {}
  [[nodiscard]] bool is_done() const {
    return past_.sent_.size() == past_.setup_.count && open_.empty();
  }

 private:
  void connected(const client::Connected& /*connected*/) override {
    for (const auto& [id, number] : open_) {
      past_.sent_.at(number).resent = crowd_.now;
    }
  }
  void act() override {
    const Setup& setup = past_.setup_;
    if (past_.sent_.size() == setup.count || crowd_.now < next_ || open_.size() >= 8) {
      return;
    }
    next_ = crowd_.now + setup.every;
    const bool is_delayed = crowd_.chance.one_in(3);
    const std::chrono::seconds delay(is_delayed ? static_cast<int>(crowd_.chance.below(4)) : -1);
    const std::string topic = fmt::format("$past/{}", crowd_.chance.below(4));
    const std::string to = is_delayed ? fmt::format("$delayed/{}/{}", delay.count(), topic) : topic;
    std::string payload = fmt::format("{} ", past_.sent_.size());
    payload.append(crowd_.chance.one_in(4) ? setup.payload_bytes : 0, 'x');
    const auto id = client_.publish(
        {.topic = mqtt::TopicName::from_checked(to),
         .payload = as_bytes(payload),
         .qos = setup.is_exactly_once ? mqtt::Qos::kExactlyOnce : mqtt::Qos::kAtLeastOnce},
        crowd_.now);
    if (id) {
      crowd_.nodes.say(
          fmt::format("the past gets {} on {} at node {}", past_.sent_.size(), to, place_));
      open_[*id] = past_.sent_.size();
      past_.sent_.push_back({topic, delay, crowd_.now});
    }
  }
  void published(mqtt::PacketId id, mqtt::ReasonCode reason) override {
    const std::size_t number = open_.extract(id).mapped();
    crowd_.nodes.say(
        fmt::format("the past has the answer {} for {}", mqtt::reason_code_name(reason), number));
    past_.sent_.at(number).acknowledged = mqtt::is_error(reason) ? kNever : crowd_.now;
  }
  void discarded(mqtt::PacketId id) override { open_.erase(id); }

  SimPast& past_;
  std::map<mqtt::PacketId, std::size_t> open_;
  Instant next_ = Instant::min();
};

class SimPast::Reader final : public Peer {
 public:
  struct Got {
    std::size_t number;
    Instant at;
    std::size_t stretch;  // A reader that was told of a gap begins another.
  };

  Reader(SimPast& past, std::string its_filter)
      : Peer(past.crowd_, {.client_id = "past-reader-" + its_filter.substr(its_filter.size() - 1),
                           .keep_alive_seconds = 0}),
        filter(std::move(its_filter)),
        past_(past) {}

  const std::string filter;
  std::vector<Got> got;
  std::string complaint;
  Instant whole_until = Instant::min();  // It has had all that was kept by then.

 private:
  void connected(const client::Connected& /*connected*/) override {
    asked_ = crowd_.now;
    has_end_ = false;
    const std::string text = fmt::format("{}sim-past/{}/{}", mqtt::kHistoryPrefix, start_, filter);
    const mqtt::FilterRequest request{mqtt::TopicFilter::from_checked(text), {}};
    is_over_ = !client_.subscribe({&request, 1}, 0, crowd_.now, client::properties_for_marks());
  }
  // It moves now and then, and so learns anew where the end is.
  void act() override {
    is_over_ =
        is_over_ || crowd_.now > asked_ + (has_end_ ? 1s : 15s) + crowd_.chance.below(60) * 1s;
  }
  void subscribed(mqtt::PacketId /*id*/, ByteView reason_codes) override {
    if (const auto code = static_cast<mqtt::ReasonCode>(reason_codes.front());
        mqtt::is_error(code)) {
      end(code, code == mqtt::ReasonCode::kUnspecifiedError);
    }
  }
  void disconnected(const client::Ending& ending) override {
    end(ending.reason, ending.reason != mqtt::ReasonCode::kImplementationSpecificError &&
                           ending.reason != mqtt::ReasonCode::kTopicFilterInvalid);
  }
  void end(mqtt::ReasonCode code, bool may_pass) {
    is_over_ = true;
    if (code == mqtt::ReasonCode::kImplementationSpecificError && past_.setup_.kept_max != 0) {
      start_ = "first";
      ++stretch_;
    } else if (!may_pass) {
      complaint =
          fmt::format("is turned away from {} with {}", start_, mqtt::reason_code_name(code));
    }
  }
  void message(const mqtt::Publish& packet) override {
    const client::HistoryMessage message = client::read_history_message(packet);
    start_ = message.position;
    if (message.original) {
      got.push_back(
          {std::stoul(std::string(as_text(message.original->payload))), crowd_.now, stretch_});
      crowd_.nodes.say(
          fmt::format("{} reads {} before {}", client_.client_id(), got.back().number, start_));
    } else if (message.is_end) {
      has_end_ = true;
      whole_until = asked_;
    }
  }

  SimPast& past_;
  std::string start_ = "first";
  std::size_t stretch_ = 0;
  Instant asked_;
  bool has_end_ = false;
};

SimPast::SimPast(const Setup& setup, Crowd::Nodes nodes)
    : setup_(setup), crowd_{std::move(nodes), sim::Chance(setup.seed)} {
  connector::Definition definition{
      .name = "sim-past", .kind = connector::Kind::kHistory, .out = {"$past/#"}};
  definition.queue_messages_max =
      setup.kept_max == 0 ? definition.queue_messages_max : setup.kept_max;
  const std::string first = definition.session_id();
  for (std::uint8_t index = 0; index < setup.parts; ++index) {
    definition.part = {index, setup.parts};
    definition.part_suffix = mqtt::id_of_part(first, index, [&](std::string_view id) {
                               return session::hash_of(setup.placement_key, TenantId(), id);
                             }).substr(first.size());
    keepers_.emplace_back(std::piecewise_construct, std::tuple(definition, setup.seed),
                          std::tuple(0));
  }
  writer_ = std::make_unique<Writer>(
      *this,
      client::ClientSettings{.client_id = "past-writer",
                             .clean_start = !setup.is_exactly_once,
                             .session_expiry_seconds = setup.is_exactly_once ? UINT32_MAX : 0,
                             .adopts_session = true,
                             .keep_alive_seconds = 0});
  for (const char* filter : {"$past/#", "$past/1"}) {
    readers_.push_back(std::make_unique<Reader>(*this, filter));
  }
}

SimPast::~SimPast() = default;

void SimPast::tick(Instant now) {
  crowd_.now = now;
  for (auto& [keeper, place] : keepers_) {
    if (!keeper.connected() && crowd_.chance.one_in(10)) {
      if (const auto chosen = crowd_.nodes.choose(crowd_.chance); chosen.first != nullptr) {
        place = chosen.second;
        keeper.start(*chosen.first);
        crowd_.nodes.say(fmt::format("{} starts at node {}", keeper.client_id(), place));
      }
    }
    if (crowd_.nodes.moves(place)) {
      keeper.exchange();
    }
  }
  is_kept_ = is_kept_ || std::ranges::all_of(
                             keepers_, [](const auto& one) { return one.first.is_subscribed(); });
  if (is_kept_) {
    writer_->attend();
    std::ranges::for_each(readers_, [](const auto& one) { one->attend(); });
  }
}

void SimPast::process_ended(std::size_t place) {
  for (auto& [keeper, its_place] : keepers_) {
    if (its_place == place) {
      keeper.process_ended();
    }
  }
  writer_->process_ended(place);
  std::ranges::for_each(readers_, [&](const auto& one) { one->process_ended(place); });
}

std::string SimPast::look_at_waits() const {
  if (!writer_->is_done()) {
    return "the writer of the past waits";
  }
  const Instant last = sent_.empty() ? Instant::min() : sent_.back().at;
  return std::ranges::all_of(
             readers_,
             [&](const auto& one) { return one->whole_until > last || !one->complaint.empty(); })
             ? ""
             : "a reader of the past does not get to its end";
}

std::string SimPast::complaint_about(const Reader& reader, const Excuses& excuses) const {
  const auto may_have_moved = [&](const Sent& one) {
    return one.resent != kNever && excuses.may_be_refused(one.at, one.resent);
  };
  std::map<std::size_t, std::size_t> stretch_of;
  std::map<std::string, std::vector<Reader::Got>> direct;
  for (const Reader::Got& got : reader.got) {
    const Sent& sent = sent_.at(got.number);
    const auto [known, is_new] = stretch_of.try_emplace(got.number, got.stretch);
    if (!is_new && std::exchange(known->second, got.stretch) == got.stretch) {
      return fmt::format("gets {} twice", got.number);
    }
    // A clock may run 4% fast, and a node that starts has only its wall clock.
    if (const Duration early = sent.at + sent.delay * 96 / 100 - got.at - 2 * setup_.skew;
        early > Duration() && !excuses.may_be_early(sent.at, got.at, early)) {
      return fmt::format("gets {} before it is due", got.number);
    }
    if (sent.delay < Duration()) {
      std::vector<Reader::Got>& before = direct[sent.topic];
      if (!before.empty() && before.back().stretch == got.stretch &&
          before.back().number > got.number && sent.acknowledged != kNever) {
        if (may_have_moved(sent)) {
          continue;
        }
        return fmt::format("gets {} behind {}", got.number, before.back().number);
      }
      before.push_back(got);
    }
  }
  for (std::size_t number = 0; number < sent_.size(); ++number) {
    const Sent& sent = sent_[number];
    if (sent.acknowledged == kNever || stretch_of.contains(number) ||
        (reader.filter != sent.topic && !reader.filter.ends_with('#'))) {
      continue;
    }
    // Even if the history is trimmed, nothing is missing between two messages of one stretch.
    const auto is_around = [&](const Reader::Got& one, const Reader::Got& next) {
      return one.stretch == next.stretch && sent_[one.number].acknowledged != kNever &&
             one.number < number && number < next.number && !may_have_moved(sent) &&
             !may_have_moved(sent_[one.number]);
    };
    const std::vector<Reader::Got>& its = direct[sent.topic];
    if (setup_.kept_max == 0 ||
        (sent.delay < Duration() && std::ranges::adjacent_find(its, is_around) != its.end())) {
      return fmt::format("misses {}", number);
    }
  }
  return reader.complaint;
}

std::string SimPast::complaint(const Excuses& excuses) const {
  std::vector<std::vector<std::size_t>> orders;
  for (const auto& reader : readers_) {
    if (const std::string text = complaint_about(*reader, excuses); !text.empty()) {
      return fmt::format("the reader of {} {}", reader->filter, text);
    }
    std::vector<std::size_t>& order = orders.emplace_back();
    for (const Reader::Got& got : reader->got) {
      if (sent_[got.number].topic == readers_.back()->filter && setup_.kept_max == 0) {
        order.push_back(got.number);
      }
    }
  }
  for (const auto& [keeper, place] : keepers_) {
    if (!keeper.complaint().empty() || !keeper.stored().empty()) {
      return "a part of the history delivers, or has lost its name: " + keeper.complaint();
    }
  }
  return orders.front() == orders.back() ? "" : "two readers differ about a topic";
}

}  // namespace godwit::cluster_sim
