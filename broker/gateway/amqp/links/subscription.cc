#include "broker/gateway/amqp/links/subscription.h"

#include "base/check.h"
#include "broker/gateway/amqp/links/stored_session.h"

namespace godwit::amqp {

Subscription::Subscription(Context& context, const LinkRequest& request, std::string_view link_name)
    : context_(context),
      address_(request.address),
      filter_(mqtt::TopicFilter::from_checked(address_)) {
  if (request.is_durable) {
    make_durable(request.address, link_name);
  }
}

void Subscription::make_durable(std::string_view address, std::string_view link_name) {
  CHECK(!has_joined());
  address_ = address;
  filter_ = mqtt::TopicFilter::from_checked(address_);
  is_durable_ = true;
  identifier_ = identifier_of(address_);
  kept_id_ = durable_id_of(context_, link_name, address_);
}

bool Subscription::can_rejoin() const {
  return !is_on_detour() && current().uplink.is_subscribed() &&
         context_.former_members < context_.settings.links_max && context_.is_due(rejoin_at_);
}

std::string Subscription::passing_id() const {
  return context_.client_id + "." + std::to_string(context_.last_uplink);
}

void Subscription::join(std::size_t window) {
  if (!is_durable_) {
    return add_member(window, std::nullopt);
  }
  close();
  add_member(window, context_.settings.session_expiry_seconds);
}

void Subscription::give_back(std::size_t window) {
  kept_id_ = passing_id();
  window_after_detour_ = window;
  detour_ = Detour::kJoining;
  add_member(1, Limits::kDetourExpirySeconds);
}

void Subscription::add_member(std::size_t window, std::optional<std::uint32_t> expiry_seconds) {
  auto settings = client_settings(context_, expiry_seconds ? kept_id_ : passing_id());
  settings.limits.receive_maximum =
      static_cast<std::uint16_t>(std::clamp<std::size_t>(window, 1, Limits::kWindow));
  settings.clean_start = !expiry_seconds;
  settings.adopts_session = expiry_seconds.has_value();
  settings.session_expiry_seconds = expiry_seconds.value_or(0);
  context_.former_members += has_joined() ? 1U : 0U;
  Member& member = members_.emplace_back(context_, settings);
  member.uplink.on_message = [this, &member](const mqtt::Publish& publish) {
    take(member, publish);
  };
}

Verdict Subscription::advance(bool has_credit) {
  if (survive_failed_join()) {
    return {};
  }
  for (const Member& member : members_) {
    if (member.uplink.failure()) {
      return fail(*member.uplink.failure());
    }
  }
  if (!current().uplink.is_subscribed()) {
    return subscribe(members_.back());
  }
  if (is_on_detour()) {
    return follow_detour(has_credit);
  }
  drop_former_filters(members_.back().uplink);
  retire_former_members();
  return {};
}

// Returns true if the newest member has failed to join, but the link still has its place in the
// group. The end of the link could be that of the group and its messages.
bool Subscription::survive_failed_join() {
  const auto newest = std::prev(members_.end());
  const std::optional<Refusal>& failure = newest->uplink.failure();
  if (!failure || newest->uplink.is_subscribed()) {
    return false;
  }
  const bool is_away = detour_ == Detour::kReturning;
  const Instant kept_until = away_since_ + std::chrono::seconds(Limits::kDetourExpirySeconds);
  const bool has_place = is_away ? !newest->has_asked && context_.now < kept_until
                                 : newest != members_.begin() && !std::prev(newest)->has_left;
  if (!has_place || !context_.is_due(rejoin_at_)) {
    return has_place;
  }
  ++context_.counters[failure->reason];
  remove(newest);
  rejoin_at_ = context_.now + (is_away ? Limits::kNoCredit : Limits::kRetryLast);
  if (is_away) {
    add_member(window_after_detour_, 0);
  } else {
    detour_ = Detour::kNone;
    context_.deadline = context_.now;  // The former member may have failed too.
  }
  return true;
}

// The pauses let the group hear of each step. If one is too short, the messages come here again.
Verdict Subscription::follow_detour(bool has_credit) {
  Uplink& uplink = members_.back().uplink;
  if (detour_ == Detour::kReturning) {
    detour_ = Detour::kNone;
    retire_former_members();
    return uplink.has_new_session()
               ? refuse(Reason::kUnavailable, "the link has lost its place in the group")
               : Verdict();
  }
  if (detour_ == Detour::kJoining) {
    if (uplink.client().offer().session_expiry_seconds.value_or(UINT32_MAX) <
        Limits::kDetourExpirySeconds) {
      detour_ = Detour::kNone;  // The broker would not keep the session long enough.
      remove(std::prev(members_.end()));
      join(window_after_detour_);
      return {};
    }
    uplink.close();
    away_since_ = context_.now;
    detour_ = Detour::kGoing;
  }
  if (detour_ == Detour::kGoing) {
    if (!context_.is_due(away_since_ + Limits::kDetourStep)) {
      return {};
    }
    away_since_ = context_.now;
    detour_ = Detour::kAway;
  }
  retire_former_members();
  if (context_.is_due(away_since_ + (has_credit ? Limits::kDetourStep : Limits::kNoCredit))) {
    remove(std::prev(members_.end()));
    add_member(window_after_detour_, 0);
    detour_ = Detour::kReturning;
  }
  return {};
}

void Subscription::retire_former_members() {
  for (auto next = members_.begin(); &*next != &current();) {
    const auto former = next++;
    if (former->with_client == 0) {
      remove(former);
    } else if (!former->has_left) {
      former->has_left =
          former->uplink.client().unsubscribe({&filter_, 1}, context_.now).has_value();
    }
  }
}

Verdict Subscription::subscribe(Member& member) {
  if (!member.uplink.client().online() || std::exchange(member.has_asked, true)) {
    return {};
  }
  const mqtt::FilterRequest request{filter_,
                                    {.qos = mqtt::Qos::kAtLeastOnce,
                                     .retain_as_published = true,
                                     .retain_handling = mqtt::RetainHandling::kSendIfNew}};
  if (const auto id = member.uplink.client().subscribe({&request, 1}, identifier_, context_.now);
      !id) {
    return fail(refusal_of(id.error()));
  }
  return {};
}

void Subscription::take(Member& member, const mqtt::Publish& publish) {
  if (detour_ == Detour::kJoining && &member == &current() &&
      publish.qos != mqtt::Qos::kAtMostOnce) {
    return;  // The session sends it again after the detour.
  }
  if (identifier_ == 0 || member.uplink.has_new_session() || note_former_filters(publish)) {
    on_message(member, publish);
  } else if (publish.qos == mqtt::Qos::kAtMostOnce) {
    ++context_.counters[Reason::kBadAddress];
  } else {
    unwanted_.push_back(publish.packet_id);
  }
}

// Returns whether the message also matches the link's own filter.
bool Subscription::note_former_filters(const mqtt::Publish& publish) {
  const bool is_wanted = mqtt::matches(filter_, publish.topic);
  auto walk = publish.properties.walk();
  for (mqtt::Property one; walk.next(one);) {
    if (one.id != mqtt::PropertyId::kSubscriptionIdentifier ||
        (is_wanted && one.number == identifier_)) {
      continue;
    }
    const std::string text = filter_from(one.number, publish.topic.text());
    if (text == dropped_filter_ || text == address_ ||
        mqtt::TopicFilter::check(text, context_.settings.codec)) {
      continue;
    }
    former_filters_.insert(text);
  }
  return is_wanted;
}

// This step follows the SUBACK, so that a refused attach leaves the session as it was.
void Subscription::drop_former_filters(Uplink& uplink) {
  for (const std::string& text : std::exchange(former_filters_, {})) {
    const auto former = mqtt::TopicFilter::from_checked(text);
    if (uplink.client().unsubscribe({&former, 1}, context_.now)) {
      dropped_filter_ = text;
    }
  }
  for (const mqtt::PacketId id : std::exchange(unwanted_, {})) {
    ++context_.counters[Reason::kBadAddress];
    uplink.acknowledge(id);
  }
}

void Subscription::pause(bool is_paused) {
  for (Member& member : members_) {
    // A new member has to read its SUBACK. Only a backlog may keep it from that.
    const bool is_joining = !member.uplink.is_subscribed() &&
                            (member.window == 1 || member.uplink.unacknowledged() == 0);
    member.uplink.pause(is_paused && !is_joining);
  }
}

Clearance* Subscription::clearance() {
  const auto open =
      std::ranges::find_if(members_, [](Member& one) { return one.uplink.client().online(); });
  return open == members_.end() ? nullptr : &open->uplink.clearance();
}

std::size_t Subscription::unread_bytes() const {
  std::size_t sum = 0;
  for (const Member& member : members_) {
    sum += member.uplink.unread_bytes();
  }
  return sum;
}

// A DISCONNECT could end the session too, but only a CONNACK tells that it is gone.
Result<bool, Refusal> Subscription::erase() {
  if (!eraser_) {
    close();
    eraser_ = std::make_unique<Uplink>(context_, client_settings(context_, kept_id_));
  }
  if (eraser_->failure()) {
    return fail(*eraser_->failure());
  }
  return eraser_->client().online();
}

void Subscription::close() {
  while (has_joined()) {
    remove(members_.begin());
  }
  if (eraser_) {
    eraser_->close();
  }
}

void Subscription::remove(std::list<Member>::iterator member) {
  // A link that was refused leaves no empty session behind.
  member->uplink.close(!is_durable_ ||
                       (member->uplink.has_new_session() && !member->uplink.is_subscribed()));
  on_gone(*member);
  members_.erase(member);
  context_.former_members -= has_joined() ? 1U : 0U;
}

}  // namespace godwit::amqp
