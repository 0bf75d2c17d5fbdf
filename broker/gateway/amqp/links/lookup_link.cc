#include "broker/gateway/amqp/links/lookup_link.h"

#include <proton/connection.h>
#include <proton/link.h>
#include <proton/terminus.h>

#include <utility>

namespace godwit::amqp {

LookupLink::LookupLink(Context& context, Publisher& publisher, Keepers& keepers, pn_link_t* link,
                       std::string keeper_name)
    : Link(context, publisher, link),
      keepers_(keepers),
      keeper_name_(std::move(keeper_name)),
      unasked_(keepers.former_sessions(keeper_name_)) {
  unasked_.push_back(keeper_id_of(context, keeper_name_));
  unasked_.push_back(durable_id_of(context, pn_link_name(link), ""));
}

void LookupLink::serve() {
  if (is_attached_) {
    pn_link_drained(link_);
    return;
  }
  if (!work_off(unasked_, SessionErrand::Kind::kFind) || failure()) {
    return;
  }
  if (found_.empty()) {
    return end_with(
        {Reason::kNotFound, "the link has no source, and no durable subscription has its name"});
  }
  is_attached_ = true;
  answer_attach();
  // MQTT cannot tell the filter of a session, and Proton takes a source without an address for
  // none.
  pn_terminus_set_address(pn_link_source(link_), pn_link_name(link_));
  pn_terminus_set_durability(pn_link_source(link_), PN_DELIVERIES);
  pn_terminus_set_expiry_policy(pn_link_source(link_), PN_EXPIRE_NEVER);
}

bool LookupLink::wind_up() {
  if (!failure() && !work_off(unasked_, SessionErrand::Kind::kFind)) {
    return false;
  }
  if (failure() || found_.empty() || (pn_link_state(link_) & PN_REMOTE_CLOSED) == 0) {
    return true;
  }
  if (!work_off(found_, SessionErrand::Kind::kErase)) {
    return false;
  }
  keepers_.erased(keeper_name_);
  return true;
}

bool LookupLink::work_off(std::vector<std::string>& ids, SessionErrand::Kind kind) {
  for (; !ids.empty(); ids.pop_back()) {
    if (!errand_) {
      errand_.emplace(context_, ids.back(), kind);
    }
    const auto is_done = errand_->advance();
    if (!is_done) {
      end_with(is_done.error());
      return true;
    }
    if (!*is_done) {
      return false;
    }
    if (kind == SessionErrand::Kind::kFind && errand_->has_found()) {
      found_.push_back(ids.back());
    }
    errand_.reset();
  }
  return true;
}

void LookupLink::close_uplinks() {
  if (errand_) {
    errand_->close();
  }
}

}  // namespace godwit::amqp
