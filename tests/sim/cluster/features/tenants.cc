#include "tests/sim/cluster/features/tenants.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>

namespace godwit::cluster_sim {

namespace {

constexpr const char* kDataTopic = "data";
constexpr const char* kWillTopic = "gone";
constexpr std::size_t kRestrictionsMax = 6;

client::ClientSettings lasting_client(const char* id, const std::string& tenant) {
  client::ClientSettings settings;
  settings.client_id = id;
  settings.user_name = tenant;
  settings.clean_start = false;
  settings.session_expiry_seconds = UINT32_MAX;
  settings.adopts_session = true;  // The first CONNACK may be lost.
  settings.keep_alive_seconds = 0;
  return settings;
}

client::ClientSettings with_will(client::ClientSettings settings) {
  settings.will = {kWillTopic, *settings.user_name + " 0", mqtt::Qos::kAtLeastOnce};
  return settings;
}

tenancy::Tenant tenant_named(const std::string& name) { return {{.name = name, .user = name}}; }

}  // namespace

// A payload has the name of the tenant, and the number of the message.
class SimTenants::Writer final : public Peer {
 public:
  Writer(Crowd& crowd, const Setup& setup, const std::string& tenant)
      : Peer(crowd, with_will(lasting_client("writer", tenant))), setup_(setup), tenant_(tenant) {}
  [[nodiscard]] bool is_done() const { return sent_ == setup_.count && open_.empty(); }

  std::set<std::size_t> acknowledged;
  std::set<std::size_t> resent;
  std::size_t wills_due = 0;

 private:
  void act() override {
    if (sent_ == setup_.count || crowd_.now < next_ || open_.size() >= 8) {
      return;
    }
    next_ = crowd_.now + setup_.every;
    const std::string payload = fmt::format("{} {}", tenant_, sent_);
    if (const auto id = client_.publish({.topic = mqtt::TopicName::from_checked(kDataTopic),
                                         .payload = as_bytes(payload),
                                         .qos = mqtt::Qos::kAtLeastOnce},
                                        crowd_.now)) {
      crowd_.nodes.say(fmt::format("a writer sends {} at node {}", payload, place_));
      open_[*id] = sent_++;
    }
  }
  void connected(const client::Connected& /*connected*/) override { is_accepted_ = true; }
  void lost() override {
    wills_due += std::exchange(is_accepted_, false) ? 1U : 0U;
    for (const auto& [id, number] : open_) {
      resent.insert(number);
    }
  }
  void published(mqtt::PacketId id, mqtt::ReasonCode reason) override {
    const std::size_t number = open_.extract(id).mapped();
    crowd_.nodes.say(fmt::format("a writer has the answer {} for {} {}",
                                 mqtt::reason_code_name(reason), tenant_, number));
    if (!mqtt::is_error(reason)) {
      acknowledged.insert(number);
    }
  }
  void discarded(mqtt::PacketId id) override { open_.erase(id); }

  const Setup& setup_;
  const std::string tenant_;
  std::size_t sent_ = 0;
  std::map<mqtt::PacketId, std::size_t> open_;
  Instant next_ = Instant::min();
  bool is_accepted_ = false;
};

class SimTenants::Reader final : public Peer {
 public:
  Reader(Crowd& crowd, const std::string& tenant)
      : Peer(crowd, lasting_client("reader", tenant)), tenant_(tenant) {}

  bool is_subscribed = false;
  std::vector<std::size_t> got;  // Repetitions are left out.
  std::size_t wills = 0;
  std::string complaint;

 private:
  void connected(const client::Connected& connected) override {
    if (!is_subscribed) {
      const mqtt::FilterRequest request{mqtt::TopicFilter::from_checked("#"),
                                        {.qos = mqtt::Qos::kAtLeastOnce}};
      is_over_ = !client_.subscribe({&request, 1}, 0, crowd_.now);
    } else if (!connected.session_present) {
      complaint = "has lost its session";
    }
  }
  void subscribed(mqtt::PacketId /*id*/, ByteView reason_codes) override {
    is_subscribed = !mqtt::is_error(static_cast<mqtt::ReasonCode>(reason_codes.front()));
    is_over_ = !is_subscribed;
  }
  void message(const mqtt::Publish& message) override {
    const std::string topic(message.topic.text());
    const std::string payload(as_text(message.payload));
    crowd_.nodes.say(fmt::format("the reader of {} gets {} on {}", tenant_, payload, topic));
    if (!payload.starts_with(tenant_ + ' ') || (topic != kDataTopic && topic != kWillTopic)) {
      complaint = fmt::format("gets {} on {}", payload, topic);
    } else if (topic == kWillTopic) {
      ++wills;
    } else if (const std::size_t number = std::stoul(payload.substr(tenant_.size()));
               std::ranges::count(got, number) == 0) {
      got.push_back(number);
      is_over_ = is_over_ || crowd_.chance.one_in(15);  // It moves, and resumes its session.
    }
  }

  const std::string tenant_;
};

SimTenants::SimTenants(const Setup& setup, const Crowd::Nodes& nodes)
    : setup_(setup),
      crowd_{{[this, choose = nodes.choose](sim::Chance& chance) {
                const auto chosen = choose(chance);
                if (chosen.first != nullptr) {
                  introduce(*chosen.first, chosen.second);
                }
                return chosen;
              },
              nodes.moves, nodes.say},
             sim::Chance(sim::mix(setup.seed))},
      restrictions_left_(setup.is_steered ? kRestrictionsMax : 0) {
  for (const char* name : {"acme", "acme2"}) {
    customers_.push_back({name, std::make_unique<Writer>(crowd_, setup_, name),
                          std::make_unique<Reader>(crowd_, name)});
  }
}

SimTenants::~SimTenants() = default;

void SimTenants::introduce(testkit::FrontWorld& node, std::size_t place) {
  if (const auto [its, is_new] =
          at_places_.try_emplace(place, AtNode{&node, std::make_shared<tenancy::Tenants>()});
      is_new) {
    set(its->second, {tenant_named(customers_.front().name), tenant_named(customers_.back().name)});
  }
}

void SimTenants::set(AtNode& its, const std::vector<tenancy::Tenant>& changes) {
  tenancy::Tenants next = its.tenants->next_edition();
  std::vector<std::string> names;
  for (const tenancy::Tenant& one : changes) {
    next.set(one);
    names.push_back(one.definition.name);
  }
  its.tenants = std::make_shared<const tenancy::Tenants>(std::move(next));
  its.node->set_tenants(its.tenants, names);
}

void SimTenants::steer(AtNode& its) {
  tenancy::Tenant tenant = tenant_named(customers_.front().name);
  if (crowd_.now >= its.restricted_until) {
    its.restricted_until = kNever;
  } else if (its.restricted_until == kNever && restrictions_left_ > 0 &&
             !customers_.front().writer->is_done() && crowd_.chance.one_in(100)) {
    --restrictions_left_;
    its.restricted_until = crowd_.now + std::chrono::milliseconds(crowd_.chance.below(3'000));
    tenant.state = crowd_.chance.one_in(3) ? tenancy::State::kActive : tenancy::State::kSuspended;
    tenant.definition.quotas.connections_max = 1;
  } else {
    return;
  }
  crowd_.nodes.say(fmt::format("a node makes {} {}, with connections_max {}",
                               tenant.definition.name, name_of(tenant.state),
                               tenant.definition.quotas.connections_max));
  set(its, {tenant});
}

void SimTenants::tick(Instant now) {
  crowd_.now = now;
  for (auto& [place, its] : at_places_) {
    if (crowd_.nodes.moves(place)) {
      steer(its);
    }
  }
  for (const Customer& one : customers_) {
    one.reader->attend();
    if (one.reader->is_subscribed) {
      one.writer->attend();
    }
  }
}

void SimTenants::process_ended(std::size_t place) {
  at_places_.erase(place);
  for (const Customer& one : customers_) {
    one.reader->process_ended(place);
    one.writer->process_ended(place);
  }
}

std::string SimTenants::look_at_waits() const {
  for (const Customer& one : customers_) {
    if (!one.writer->is_done()) {
      return fmt::format("the writer of {} waits", one.name);
    }
  }
  return {};
}

std::string SimTenants::complaint_about(const Customer& customer) const {
  const Reader& reader = *customer.reader;
  if (!reader.complaint.empty()) {
    return reader.complaint;
  }
  auto after = reader.got.begin();
  for (const std::size_t number : customer.writer->acknowledged) {
    const auto found = std::ranges::find(reader.got, number);
    if (found == reader.got.end()) {
      return fmt::format("misses {}", number);
    }
    // A message whose refusal was lost takes the place of its resend (docs/durability.md).
    if (!customer.writer->resent.contains(number) && found < std::exchange(after, found)) {
      return fmt::format("gets {} too early", number);
    }
  }
  // A suspension drops wills.
  const bool keeps_wills = !setup_.is_steered || &customer != &customers_.front();
  return keeps_wills && reader.wills < customer.writer->wills_due ? "misses a will" : "";
}

std::string SimTenants::complaint() const {
  for (const Customer& one : customers_) {
    if (const std::string text = complaint_about(one); !text.empty()) {
      return fmt::format("the reader of {} {}", one.name, text);
    }
  }
  return {};
}

}  // namespace godwit::cluster_sim
