#include "broker/gateway/amqp/links/keepers.h"

#include <algorithm>
#include <utility>

#include "base/encoding/siphash.h"
#include "broker/gateway/amqp/links/stored_session.h"

namespace godwit::amqp {
namespace {

std::chrono::seconds granted_expiry(Uplink& uplink, const Settings& settings) {
  return std::chrono::seconds(
      uplink.client().offer().session_expiry_seconds.value_or(settings.session_expiry_seconds));
}

// Another connection has a limit and a deadline of its own.
bool is_of_one_connection(const Verdict& verdict) {
  return !verdict && (verdict.error().reason == Reason::kTooManyQueues ||
                      verdict.error().reason == Reason::kUnavailable);
}

}  // namespace

Result<bool, Refusal> Keepers::ensure(const KeptGroup& group) {
  if (const auto known = known_.find(group);
      known != known_.end() && !context_.is_due(known->second.until)) {
    if (!known->second.verdict) {
      return fail(known->second.verdict.error());
    }
    return true;
  }
  if (!visit_) {
    visit_ = std::make_unique<Visit>();
    visit_->group = group;
    visit_->began = visit_->log_in_at = context_.now;
    visit_->place.emplace(
        lines_, VisitErrand{context_.principal, keeper_id_of(context_, group.name), group.filter});
    advance();
  }
  return false;
}

void Keepers::doubt(const std::string& name) {
  for (auto at = known_.lower_bound({name, {}}); at != known_.end() && at->first.name == name;
       ++at) {
    at->second.until = at->second.lives_until = context_.now;
  }
}

void Keepers::erased(const std::string& name) {
  doubt(name);
  std::erase_if(former_, [&](const auto& one) { return one.first == name; });
  created_ -= created_ > 0 ? 1U : 0U;
  context_.deadline = context_.now;  // Another link may still need the keeper.
}

void Keepers::note_former(const std::string& name, std::string id) {
  if (former_.size() < context_.settings.links_max) {
    former_.emplace(name, std::move(id));
  }
}

std::vector<std::string> Keepers::former_sessions(const std::string& name) const {
  std::vector<std::string> ids;
  for (auto at = former_.lower_bound({name, {}}); at != former_.end() && at->first == name; ++at) {
    ids.push_back(at->second);
  }
  return ids;
}

void Keepers::advance() {
  if (!visit_) {
    return;
  }
  if (auto outcome = visit_->place->served()) {
    return remember(std::move(*outcome));
  }
  if (context_.is_due(visit_->began + Limits::kVisit)) {
    return finish(refuse(Reason::kUnavailable, "the broker has not answered in time"));
  }
  if (!visit_->uplink) {
    return log_in();
  }
  const auto is_done = subscribe();
  if (is_done) {
    if (*is_done) {
      finish({});
    }
  } else if (is_done.error().reason == Reason::kStolen ||
             is_done.error().reason == Reason::kUnavailable) {
    log_in_later();
  } else {
    finish(fail(is_done.error()));
  }
}

void Keepers::log_in() {
  if (!context_.is_due(visit_->log_in_at)) {
    return;
  }
  if (visit_->place->take_turn()) {
    visit_->has_asked = false;
    visit_->uplink.emplace(context_,
                           resuming_settings(context_, visit_->place->errand().keeper_id));
  } else {  // No connection can wake another.
    visit_->log_in_at = context_.now + Limits::kLinePause +
                        (context_.now - visit_->began) / Limits::kLinePauseParts;
    context_.is_due(visit_->log_in_at);
  }
}

Result<bool, Refusal> Keepers::subscribe() {
  Uplink& uplink = *visit_->uplink;
  if (uplink.is_subscribed()) {
    created_ += uplink.has_new_session() ? 1U : 0U;
    return true;
  }
  if (uplink.failure()) {
    return fail(*uplink.failure());
  }
  if (!uplink.client().online() || std::exchange(visit_->has_asked, true)) {
    return false;
  }
  if (granted_expiry(uplink, context_.settings).count() == 0) {
    return refuse(Reason::kNotSupported, "the broker keeps no sessions for AMQP");
  }
  if (uplink.has_new_session() && created_ >= context_.settings.queues_max) {
    return refuse(Reason::kTooManyQueues, "the connection has reached amqp.queues_max");
  }
  const mqtt::FilterRequest request{mqtt::TopicFilter::from_checked(visit_->group.filter),
                                    {.qos = mqtt::Qos::kAtLeastOnce}};
  if (const auto id = uplink.client().subscribe({&request, 1}, 0, context_.now); !id) {
    return fail(refusal_of(id.error()));
  }
  return false;
}

// Nodes that visit one keeper take its session from each other, so their pauses differ.
void Keepers::log_in_later() {
  visit_->uplink->close();
  visit_->uplink.reset();
  const auto span = static_cast<std::uint64_t>(Limits::kVisitPause.count())
                    << std::min(visit_->logins++, Limits::kVisitPauseDoublings);
  const std::uint64_t chance = siphash({.k0 = context_.last_uplink}, as_bytes(context_.client_id));
  visit_->log_in_at = context_.now + Duration(static_cast<Duration::rep>(1 + chance % span));
  context_.is_due(visit_->log_in_at);
}

void Keepers::finish(Verdict verdict) {
  VisitOutcome outcome{.verdict = std::move(verdict), .at = context_.now};
  if (visit_->uplink) {
    Uplink& uplink = *visit_->uplink;
    outcome.expiry = granted_expiry(uplink, context_.settings);
    outcome.has_new_session = uplink.has_new_session();
    if (uplink.client().online() && !is_of_one_connection(outcome.verdict) &&
        context_.principal == visit_->place->errand().principal) {
      visit_->place->share(outcome);
    }
    uplink.close(!outcome.verdict && outcome.has_new_session);
  }
  remember(std::move(outcome));
}

void Keepers::remember(VisitOutcome outcome) {
  const std::unique_ptr<Visit> visit = std::move(visit_);
  Verdict& verdict = outcome.verdict;
  Instant until = context_.now + Limits::kRefusalStands;
  const auto earlier = known_.find(visit->group);
  Instant lives_until = earlier == known_.end() ? Instant() : earlier->second.lives_until;
  if (verdict) {
    until = outcome.at + std::min(outcome.expiry / 4, Limits::kRenewal);
    lives_until = outcome.at + outcome.expiry / 2;
  } else {
    verdict = refuse(verdict.error().reason,
                     "no queue can be kept for this address: " + verdict.error().text);
  }
  // A renewal that has failed for a passing reason stops no sender.
  if (!verdict && context_.now < lives_until && !outcome.has_new_session &&
      verdict.error().reason != Reason::kNotAuthorized) {
    ++context_.counters[verdict.error().reason];
    verdict = {};
    until = context_.now + Limits::kRenewalRetry;
  }
  if (known_.size() >= Limits::kKnownQueues + context_.settings.links_max) {
    known_.clear();
    known_bytes_ = 0;
  }
  if (known_.insert_or_assign(visit->group, Known{std::move(verdict), until, lives_until}).second) {
    known_bytes_ +=
        sizeof(KeptGroup) + sizeof(Known) + visit->group.name.size() + visit->group.filter.size();
  }
}

}  // namespace godwit::amqp
