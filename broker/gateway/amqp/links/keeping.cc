#include "broker/gateway/amqp/links/keeping.h"

#include <utility>

namespace godwit::amqp {

Keeping::Keeping(Context& context, Keepers& keepers, Subscription& subscription,
                 const LinkRequest& request, std::string link_name)
    : context_(context),
      keepers_(keepers),
      subscription_(subscription),
      request_(request),
      link_name_(std::move(link_name)) {
  if (request_.kind == LinkKind::kSharedInContainer) {
    // The former group is another one, so all links of the subscription have to choose alike.
    step_ = Step::kFindKeeper;
    if (!keepers_.former_sessions(request_.kept.name).empty()) {
      resume_former();
    }
  } else if (!request_.former_address.empty()) {
    step_ = Step::kFindFormer;
  }
}

Result<bool, Refusal> Keeping::advance() {
  if (auto verdict = find(); !verdict) {
    return fail(std::move(verdict.error()));
  }
  if (step_ == Step::kCreate) {
    auto is_kept = keepers_.ensure(request_.kept);
    if (is_kept.value_or(false)) {
      step_ = Step::kRenew;
    } else if (!is_kept && is_kept.error().reason == Reason::kNotSupported) {
      step_ = Step::kDone;  // Such a broker keeps nothing for a durable link either.
    } else {
      return is_kept;
    }
  }
  if (step_ == Step::kRenew) {
    renew();
  }
  return !is_finding();
}

Verdict Keeping::find() {
  while (is_finding()) {
    if (!errand_) {
      errand_.emplace(context_,
                      step_ == Step::kFindKeeper
                          ? keeper_id_of(context_, request_.kept.name)
                          : durable_id_of(context_, link_name_, request_.former_address),
                      SessionErrand::Kind::kFind);
    }
    const auto is_done = errand_->advance();
    if (!is_done) {
      step_ = Step::kDone;
      return fail(is_done.error());
    }
    if (!*is_done) {
      break;
    }
    const bool has_found = errand_->has_found();
    errand_.reset();
    if (step_ == Step::kFindFormer && has_found) {
      resume_former();
    } else {
      // Another connection may have ended the subscription since the last visit.
      keepers_.doubt(request_.kept.name);
      step_ = step_ == Step::kFindKeeper && !has_found ? Step::kFindFormer : Step::kCreate;
    }
  }
  return {};
}

void Keeping::resume_former() {
  subscription_.make_durable(request_.former_address, link_name_);
  step_ = Step::kDone;
  if (request_.kind != LinkKind::kQueue) {
    keepers_.note_former(request_.kept.name,
                         durable_id_of(context_, link_name_, request_.former_address));
  }
}

// The link goes on after a refusal, because it is a member itself and keeps the group alive.
void Keeping::renew() {
  if (!context_.is_due(renew_at_)) {
    return;
  }
  if (const auto is_kept = keepers_.ensure(request_.kept); !is_kept) {
    ++context_.counters[is_kept.error().reason];
    renew_at_ = context_.now + Limits::kRenewalRetry;
    context_.is_due(renew_at_);
  }
}

Result<bool, Refusal> Keeping::leave(bool is_closed) {
  if (auto verdict = find(); !verdict) {
    return fail(std::move(verdict.error()));
  }
  if (is_finding()) {
    return false;
  }
  if (step_ == Step::kDone || request_.kind == LinkKind::kQueue) {
    return true;
  }
  if (step_ < Step::kLastVisit && is_closed) {
    step_ = Step::kErase;
  } else if (step_ == Step::kRenew) {
    // A subscription outlives an unsubscribe that came while this link was attached.
    keepers_.doubt(request_.kept.name);
    step_ = Step::kLastVisit;
  }
  if (step_ == Step::kErase) {
    return erase();
  }
  if (step_ == Step::kLastVisit) {
    const auto is_kept = keepers_.ensure(request_.kept);
    if (!is_kept) {
      ++context_.counters[is_kept.error().reason];
    } else if (!*is_kept) {
      return false;
    }
  }
  step_ = Step::kDone;
  return true;
}

Result<bool, Refusal> Keeping::erase() {
  if (!errand_) {
    if (keepers_.visits(request_.kept.name)) {
      return false;
    }
    errand_.emplace(context_, keeper_id_of(context_, request_.kept.name),
                    SessionErrand::Kind::kErase);
  }
  auto is_gone = errand_->advance();
  if (is_gone.value_or(true)) {
    step_ = Step::kDone;
    keepers_.erased(request_.kept.name);
  }
  return is_gone;
}

void Keeping::close() {
  if (errand_) {
    errand_->close();
  }
}

}  // namespace godwit::amqp
