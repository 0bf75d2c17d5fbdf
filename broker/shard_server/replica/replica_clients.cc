// The leader accepts a clean client that has no will without a log entry, as long as nothing else
// uses its client id (P-12).
#include <algorithm>
#include <utility>

#include "broker/shard_server/common/mutant.h"
#include "broker/shard_server/replica/shard_replica.h"

namespace godwit::shard_server {

namespace {

using records::Epoch;
using records::Open;
using records::OpenRefusal;

[[nodiscard]] bool is_same(const Open& one, const Open& other) {
  return one.attachment == other.attachment && one.connection == other.connection;
}

// Returns true if the connection leaves neither a session nor a will behind.
[[nodiscard]] bool is_clean(const Open& open) {
  return open.clean_start && open.expiry_interval_seconds == 0 && !open.will;
}

}  // namespace

std::optional<records::SessionEvent> ShardReplica::answer_of(const Open& open,
                                                             const shard::DurableSession* there,
                                                             NodeId asker) {
  // A pending will of this client must come first, so its Open goes through the log (P-22).
  if (is_clean(open) && there == nullptr && open.registered == Epoch() &&
      !opening_.contains(open.client_hash) &&
      !shard().wills().has_any_of(open.tenant, open.client_id)) {
    if (applied_.configuration.members().size() == 1) {
      return records::Opened{.owner = {attachment_, open.connection, {}, {}}};
    }
    if (const Epoch epoch = register_client(open, asker); epoch != Epoch()) {
      return records::Opened{.owner = {open.attachment, open.connection, {}, epoch},
                             .client_hash = open.client_hash};
    }
  }
  if (!has_room_ && open.expiry_interval_seconds != 0 && !records::group_of(open.client_id) &&
      (there == nullptr || there->row.expiry_interval_seconds == 0)) {
    return records::OpenRefused{open.attachment, open.connection, OpenRefusal::kNoRoom};
  }
  return std::nullopt;
}

Epoch ShardReplica::register_client(const Open& open, NodeId node) {
  if (const Registered::Client* known = registered_.find(open.client_hash)) {
    return is_same(known->open, open) ? known->open.registered : Epoch();
  }
  if (!identity_.is_clustered || !has_lease_) {
    return {};
  }
  const std::uint64_t index = applied_.last.index.value();
  const Epoch epoch = records::after(
      std::max({last_registered_, shard().last_epoch(), Epoch(index * shard::kEpochsAnEntry)}));
  if (epoch >= Epoch((index + 1) * shard::kEpochsAnEntry)) {
    return {};  // The epochs of this entry are used up, so the Open goes through the log.
  }
  last_registered_ = epoch;
  Open registered = open;
  registered.number = 0;  // This Open may reach the log after Opens with higher numbers.
  registered.registered = epoch;
  registered_.add(node, std::move(registered));
  return epoch;
}

// P-17: only the leader checks the logins, and the log carries the result to the other replicas.
std::optional<std::string> ShardReplica::gone_user_of(const Open& open,
                                                      const shard::DurableSession* there) const {
  if (logins_ == nullptr || !writes_verdicts_) {
    return std::nullopt;
  }
  access::SessionOwner owner{open.user_name, {}};
  if (there != nullptr) {
    owner = {there->row.user_name, there->row.by_certificate};
  } else if (const Registered::Client* client = registered_.find(open.client_hash)) {
    owner = {client->open.user_name, client->open.by_certificate};
  }
  if (owner.user_name == open.user_name || logins_->can_log_in(owner)) {
    return std::nullopt;
  }
  return std::string(owner.user_name);
}

// P-9: the registered client gets a session first, and the new connection takes it over as usual.
void ShardReplica::make_way_for(const Open& open) {
  auto there = registered_.take(open.client_hash);
  if (there && !is_same(there->open, open) && !planted(Mutant::kOverlooksRegistered)) {
    propose(std::move(there->open));
  }
}

// --- a new leader --------------------------------------------------------------------------------

void ShardReplica::hear_registered(NodeId node, std::vector<Open> clients, Answers& answers) {
  registered_.leave(node);
  for (Open& open : clients) {
    if (opening_.contains(open.client_hash)) {
      propose(std::move(open));  // The log decides which connection gets the session.
      continue;
    }
    const shard::DurableSession* there = shard().sessions().find(open.tenant, open.client_id);
    const Registered::Client* other = registered_.find(open.client_hash);
    if (there != nullptr || !may_open(open.attachment) ||
        (other != nullptr && other->open.registered > open.registered)) {
      displace(node, open, answers);
      continue;
    }
    if (other != nullptr) {
      displace(other->node, other->open, answers);
    }
    registered_.add(node, std::move(open));
  }
}

void ShardReplica::displace(NodeId node, const Open& open, Answers& answers) const {
  const shard::DurableSession* there = shard().sessions().find(open.tenant, open.client_id);
  records::SessionEvent event =
      records::OpenRefused{open.attachment, open.connection, OpenRefusal::kTakenOver};
  if (there != nullptr && is_open(open, *there)) {
    if (!there->deliverable()) {
      return;  // The node is told when the session becomes deliverable.
    }
    event = records::Opened{.owner = there->owner(), .client_hash = open.client_hash};
  }
  answers.tell(thread_of(open.connection), Told{shard().id(), std::move(event)}, node);
}

void ShardReplica::admit(const std::function<bool(NodeId)>& is_reached, Instant now,
                         Answers& answers) {
  const auto has_spoken = [&](const auto& attached) {
    const NodeId node = attached.second.node;
    return processes_.attachment_of(node) != records::Attachment() || !is_reached(node);
  };
  if (now < led_since_ + kClientsToldMax && !planted(Mutant::kAdmitsTooEarly) &&
      !std::ranges::all_of(shard().lanes().attachments(), has_spoken)) {
    return;
  }
  knows_clients_ = true;
  for (Early& early : std::exchange(early_, {})) {
    request(std::move(early.request), answers, early.asker);
  }
}

}  // namespace godwit::shard_server
