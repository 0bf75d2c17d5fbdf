#include "broker/node/connectors/connectors.h"

#include <fmt/format.h>

#include <charconv>
#include <utility>

#include "broker/config/connectors.h"
#include "broker/connector/checks.h"
#include "broker/connector/runner/sample.h"
#include "broker/connector/runner/trial.h"
#include "broker/front/state/connector_peer.h"
#include "broker/node/connectors/connector_metrics.h"

namespace godwit::node {
namespace {

void fit_to_level(Planned& planned, const Survey& survey) {
  if (!planned.task) {
    return;
  }
  const connector::Definition& its = planned.task->definition;
  // A changed task begins anew, so a rise of the level changes only those that can filter.
  planned.task->counts_filtered = survey.has_level_4 && !connector::option_of_level_4(its).empty();
  if (!survey.has_level_4 && its.kind == connector::Kind::kHistory) {
    planned.problem = "kind: " + describe_lack(membership::Feature::kHistories);
    planned.task.reset();
  } else if (!survey.has_level_4 && its.parts > 1) {
    planned.problem = "parts: " + describe_lack(membership::Feature::kParts);
    planned.task.reset();
  } else if (!survey.has_level_4 && (its.queue_qos0 || its.copy_retained)) {
    planned.problem = (its.queue_qos0 ? "queue_qos0: " : "copy_retained: ") +
                      describe_lack(membership::Feature::kQueuedQos0);
    planned.task.reset();
  }
}

void fit_to_part(ConnectorSlot::Facts& facts, std::string_view client_id) {
  if (!facts.planned->task) {
    return;
  }
  connector::Definition& its = facts.planned->task->definition;
  facts.defined_parts = its.parts;
  if (facts.is_owner && !facts.queue && facts.part.index == 0) {
    facts.part.count = its.parts;
  }
  if (facts.queue && facts.queue->is_history != (its.kind == connector::Kind::kHistory)) {
    facts.planned->problem =
        "kind: a queue does not become a history, nor a history a queue; choose another name, or "
        "remove the connector first";
    facts.planned->task.reset();
    return;
  }
  // Each part would take the same messages in, or the same session at the remote broker.
  if (!facts.part.is_whole() && (its.kind == connector::Kind::kMqtt || !its.in.empty())) {
    facts.planned->problem = "the queue is in parts, which is not for a bridge or with `in`";
    facts.planned->task.reset();
    return;
  }
  // The routes may still show the parts of a former connector of this name.
  if (facts.is_owner && !facts.queue && facts.part.count != its.parts) {
    facts.planned->problem =
        fmt::format("parts: this part begins only while the definition says {}", facts.part.count);
    facts.planned->task.reset();
    return;
  }
  const std::string suffix(client_id.substr(connector::whole_of(client_id).size()));
  its = connector::part_of(std::move(its), facts.part, suffix);
}

}  // namespace

Connectors::Connectors(const config::Config& config, const Needs& needs)
    : needs_(needs),
      shards_(needs.shards.settings()),
      surroundings_{
          .clock = needs.clock,
          .log = needs.log,
          .connect =
              [&front = needs.front](net::OwnedSocket socket) {
                front.post_always(net::NewSocket{
                    .socket = std::move(socket), .address = "connector", .is_connector = true});
              },
          .cluster_name = front::public_name(shards_.placement_key),
          .directory = config.has_disk() ? config.storage.directory : std::string(),
          .limits = config.limits.session.codec},
      start_wait_(plan_connectors(config, {}), needs.log),
      config_(config) {}

void Connectors::start() {
  needs_.access.when_in_force([this] {
    if (!std::exchange(is_started_, true)) {
      look_at_start({});
    }
  });
}

// While the start waits, each answer of the cluster brings the next look.
void Connectors::look_at_start(const std::set<std::string>& settled) {
  look();
  const std::lock_guard lock(mutex_);
  const bool may_run = needs_.shards.cluster().has(membership::Feature::kConnectors);
  start_wait_.look(
      [&](const std::string& name) {
        return !may_run || !plan_.contains(name) ||
               (name == kLettersName ? letter_topics_.are_settled() : settled.contains(name));
      },
      needs_.clock.now());
  if (!start_wait_.is_over() && !is_stopped_) {
    needs_.find_settled([this](const std::set<std::string>& found) {
      needs_.service.post([this, found] { look_at_start(found); });
    });
  }
}

void Connectors::configure(const config::Config& config) {
  {
    const std::lock_guard lock(mutex_);
    config_ = config;
  }
  records_ = nullptr;
  look();
}

void Connectors::look() {
  // Without connectors, a survey can only find letters, or the queue of another node's connector.
  constexpr Duration kIdle = std::chrono::seconds(10);
  const std::lock_guard lock(mutex_);
  if (!is_started_ || is_stopped_) {
    return;
  }
  if (auto records = needs_.access.state(); records != records_) {
    records_ = std::move(records);
    plan_ = plan_connectors(config_, records_->stored.connectors());
  }
  look_at_letters();
  if (is_surveying_ || (plan_.empty() && slots_.empty() && needs_.clock.now() < idle_until_)) {
    return;
  }
  idle_until_ = needs_.clock.now() + kIdle;
  is_surveying_ = true;
  for (auto& [name, slot] : slots_) {
    slot.before_survey();
  }
  PartIds known = ids_;
  for (const auto& [name, planned] : plan_) {
    known.try_emplace(name, std::string(mqtt::kConnectorPrefix) + name);
  }
  needs_.shards.post([this, known](shard_server::ShardServer& server) {
    needs_.service.post(
        [this, survey = take_survey(server, *shards_.routes, known)] { follow(survey); });
  });
}

void Connectors::look_at_letters() {
  constexpr std::uint32_t kLevel = level_of(membership::Feature::kQueueChoices);
  const ClusterView& cluster = needs_.shards.cluster();
  const std::uint32_t level = cluster.level();
  const auto step =
      letter_topics_.look({.has_record = records_->stored.reserves(mqtt::kDeadPrefix),
                           .are_needed = level >= kLevel && (!plan_.empty() || has_letters_),
                           .has_former_level = level == kLevel,
                           .has_former_member = cluster.has_member_with_fixed_names()},
                          needs_.clock.now());
  needs_.access.presume_letters(letter_topics_.are_presumed());
  if (const auto flow = letter_topics_.flow(needs_.clock.now());
      std::exchange(letter_flow_, flow) != flow) {
    needs_.access.when_in_force([this, flow] {
      needs_.shards.post([flow](auto& server) { server.proposer().set_letter_flow(flow); });
    });
  }
  if (step) {
    needs_.prepare_letters(*step, [this, asked = *step](const admin::Outcome<bool>& outcome) {
      needs_.service.post([this, asked, outcome] {
        letter_topics_.take(asked, outcome, needs_.clock.now());
        look();
      });
    });
  }
}

void Connectors::follow(const Survey& survey) {
  const std::lock_guard lock(mutex_);
  is_surveying_ = false;
  if (is_stopped_) {
    return;
  }
  has_letters_ = survey.has_letters;
  for (const auto& [name, planned] : plan_) {
    // The first part fixes the number, so no other begins before it exists.
    const auto stored = survey.parts.find(name);
    for (std::uint8_t index = 0; index < (stored == survey.parts.end() ? 1 : stored->second);
         ++index) {
      add_slot(name, index);
    }
  }
  for (const auto& [name, queue] : survey.queues) {
    add_slot(connector::whole_of(name), queue.part.index);
  }
  for (auto& [name, slot] : slots_) {
    slot.follow(facts_of(name, survey), [this] { needs_.service.post([this] { look(); }); });
  }
  std::erase_if(slots_, [](const auto& named) { return named.second.is_unused(); });
  std::erase_if(ids_, [this](const auto& named) { return !slots_.contains(named.first); });
}

void Connectors::add_slot(std::string_view connector, std::uint8_t index) {
  const std::string name = connector::name_of_part(connector, index);
  if (slots_.try_emplace(name, name, surroundings_).second) {
    const auto place_of = [this](std::string_view client_id) {
      return session::hash_of(shards_.placement_key, TenantId(), client_id);
    };
    ids_[name] =
        mqtt::id_of_part(std::string(mqtt::kConnectorPrefix).append(connector), index, place_of);
  }
}

mqtt::Part Connectors::part_of(std::string_view name, const Survey& survey) const {
  if (const auto queue = survey.queues.find(name); queue != survey.queues.end()) {
    return queue->second.part;
  }
  const std::string_view whole = connector::whole_of(name);
  const auto stored = survey.parts.find(whole);
  mqtt::Part part{.count = stored == survey.parts.end() ? std::uint8_t{1} : stored->second};
  if (whole != name) {
    std::from_chars(name.data() + whole.size() + 1, name.data() + name.size(), part.index);
  }
  return part;
}

ConnectorSlot::Facts Connectors::facts_of(const std::string& name, const Survey& survey) const {
  const std::string& client_id = ids_.at(name);
  const std::uint64_t hash = session::hash_of(shards_.placement_key, TenantId(), client_id);
  ConnectorSlot::Facts facts{
      .is_owner = survey.led.contains(ShardId(static_cast<std::uint16_t>(hash % shards_.count))),
      .part = part_of(name, survey)};
  if (const auto queue = survey.queues.find(name); queue != survey.queues.end()) {
    facts.queue = queue->second;
  }
  if (const auto planned = plan_.find(connector::whole_of(name));
      planned != plan_.end() && facts.part.index < facts.part.count) {
    facts.planned = planned->second;
    fit_to_level(*facts.planned, survey);
    fit_to_part(facts, client_id);
    if (!survey.has_level) {
      facts.planned->task.reset();
      facts.planned->problem = describe_lack(membership::Feature::kConnectors);
    } else if (survey.taken.contains(name)) {
      facts.obstacle = connector::describe_taken_id(client_id);
    } else if (!facts.queue) {
      facts.obstacle = letter_topics_.obstacle();
    }
  }
  return facts;
}

void Connectors::stop() {
  std::unique_lock lock(mutex_);
  is_stopped_ = true;
  for (auto& [name, slot] : slots_) {
    slot.stop();
  }
  lock.unlock();  // The slots no longer change, and readers need not wait for the threads.
  for (auto& [name, slot] : slots_) {
    slot.join();
  }
}

void Connectors::add_metrics(MetricSheet& sheet) const {
  const std::lock_guard lock(mutex_);
  for (const auto& [name, slot] : slots_) {
    add_connector_metrics(name, slot, sheet);
  }
}

std::vector<connector::Status> Connectors::statuses() const {
  const std::lock_guard lock(mutex_);
  std::vector<connector::Status> all;
  for (const auto& [name, slot] : slots_) {
    if (name != kLettersName) {
      all.push_back(slot.status());
    }
  }
  return all;
}

Result<std::string, Problems> Connectors::check(std::string_view name,
                                                std::string_view definition) const {
  const std::lock_guard lock(mutex_);
  const auto read = config::connector_from_json(name, definition, config_.connector_settings);
  if (!read) {
    return fail(read.error());
  }
  if (const auto obstacle = connector::obstacle_of(*read)) {
    return fail(Problems{{std::string(obstacle->option) + ": " + obstacle->text}});
  }
  constexpr auto kOptions = membership::Feature::kConnectorOptions;
  if (const std::string_view option = connector::option_of_level_4(*read);
      !option.empty() && !has_feature(needs_.shards.cluster().level(), kOptions)) {
    return fail(Problems{{std::string(option) + ": " + describe_lack(kOptions)}});
  }
  if (const auto fits = check_beside(*read, plan_); !fits) {
    return fail(Problems{fits.error()});
  }
  return config::connector_json(*read, config_.connector_settings);
}

Result<connector::Definition> Connectors::definition_of(std::string_view name) const {
  const std::lock_guard lock(mutex_);
  const auto found = plan_.find(name);
  if (found == plan_.end() || name == kLettersName) {
    return fail(Error{"this node has no definition of the connector"});
  }
  if (!found->second.task) {
    return fail(Error{found->second.problem});
  }
  return found->second.task->definition;
}

Result<void> Connectors::test(std::string_view name) {
  const auto definition = definition_of(name);
  return definition ? runner::try_target(*definition, surroundings_) : fail(definition.error());
}

Result<connector::Tried> Connectors::try_message(std::string_view name,
                                                 const connector::Sample& sample) {
  const auto definition = definition_of(name);
  return definition ? runner::try_sample(*definition, sample, surroundings_)
                    : fail(definition.error());
}

connector::Skipped Connectors::skip(std::string_view name, std::string_view first_id,
                                    std::uint32_t count) {
  std::unique_lock lock(mutex_);
  const auto found = slots_.find(name);
  if (found == slots_.end() || first_id.empty()) {
    return {};
  }
  const std::shared_ptr<runner::Board> board = found->second.board();
  lock.unlock();
  return board->order({std::string(first_id), count});
}

}  // namespace godwit::node
