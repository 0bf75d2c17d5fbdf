#include "broker/shard_server/leader/registrar.h"

#include <algorithm>
#include <utility>

#include "broker/mqtt/text/tenant_names.h"
#include "broker/records/group_list.h"
#include "broker/shard_server/common/mutant.h"

namespace godwit::shard_server {

namespace {

using records::Epoch;
using records::Open;
using records::OpenRefusal;

[[nodiscard]] bool is_same(const Open& one, const Open& other) {
  return one.attachment == other.attachment && one.connection == other.connection;
}

// Returns true if the connection leaves no session, will or event behind.
[[nodiscard]] bool is_clean(const Open& open) {
  return open.clean_start && open.expiry_interval_seconds == 0 && !open.will &&
         !open.announced_address && !open.choices.is_counted;
}

}  // namespace

bool is_open(const Open& open, const shard::DurableSession& there) {
  return there.connected() && there.row.attachment == open.attachment &&
         there.row.connection == open.connection;
}

// --- Opens ---------------------------------------------------------------------------------------

std::optional<records::SessionEvent> Registrar::answer_of(const Open& open,
                                                          const shard::DurableSession* there,
                                                          NodeId asker, bool has_lease) {
  // P-17: a connector and a client never take each other's session, whatever their users are.
  if (there != nullptr && there->is_connector() != shard::is_of_connector(open)) {
    return records::OpenRefused{open.attachment, open.connection, OpenRefusal::kNotAuthorized};
  }
  if (is_overtaken(open, there)) {
    return records::OpenRefused{open.attachment, open.connection, OpenRefusal::kAttachmentEnded};
  }
  // P-27: the client may have come from one of these nodes, where nothing will fence it.
  if (there == nullptr) {
    cut_off(unreported_);
  }
  // A pending will of this client must come first, so its Open goes through the log (P-22).
  if (is_clean(open) && there == nullptr && open.registered == Epoch() &&
      !opening_.contains(open.client_hash) &&
      !replica_.shard().wills().has_any_of(open.tenant, open.client_id)) {
    if (!identity_.is_clustered) {
      return records::Opened{
          .owner = {processes_.attachment_of(identity_.node), open.connection, {}, {}}};
    }
    if (const Epoch epoch = register_client(open, asker, has_lease); epoch != Epoch()) {
      return records::Opened{.owner = {open.attachment, open.connection, {}, epoch},
                             .client_hash = open.client_hash};
    }
  }
  if (open.expiry_interval_seconds == 0 ||
      (there != nullptr && there->row.expiry_interval_seconds != 0)) {
    return std::nullopt;  // The Open makes no new persistent session.
  }
  if (!rules_.has_room && !records::group_of(open.client_id)) {
    return records::OpenRefused{open.attachment, open.connection, OpenRefusal::kNoRoom};
  }
  // An Open that is on its way to the log has been counted.
  if (const std::string_view tenant = mqtt::tenant_of(open.client_id);
      !tenant.empty() && rules_.logins != nullptr && !opening_.contains(open.client_hash) &&
      !rules_.logins->admit_session(tenant)) {
    return records::OpenRefused{open.attachment, open.connection, OpenRefusal::kTenantFull};
  }
  return std::nullopt;
}

// The Opens of one process come in order anyway.
bool Registrar::is_overtaken(const Open& open, const shard::DurableSession* there) const {
  if (open.yields_after == Epoch() || open.registered != Epoch()) {
    return false;
  }
  if (const Client* other = find(open.client_hash)) {
    return other->open.attachment != open.attachment && other->open.registered > open.yields_after;
  }
  return there != nullptr && there->connected() && may_open(there->row.attachment) &&
         there->row.attachment != open.attachment && there->row.epoch > open.yields_after;
}

Epoch Registrar::next_epoch() const {
  return records::after(std::max({last_epoch_, replica_.shard().last_epoch(),
                                  Epoch(replica_.applied().value() * shard::kEpochsAnEntry)}));
}

void Registrar::cut_off(std::set<NodeId>& nodes) {
  for (const NodeId node : std::exchange(nodes, {})) {
    if (identity_.has_cutoffs() && !planted(Mutant::kTrustsUnreported)) {
      cutoffs_.raise({.node = node, .shard = replica_.shard().id(), .registered = next_epoch()});
    }
  }
}

Epoch Registrar::register_client(const Open& open, NodeId node, bool has_lease) {
  if (const Client* known = find(open.client_hash)) {
    return is_same(known->open, open) ? known->open.registered : Epoch();
  }
  if (!has_lease) {
    return {};
  }
  const std::uint64_t index = replica_.applied().value();
  const Epoch epoch = next_epoch();
  if (epoch >= Epoch((index + 1) * shard::kEpochsAnEntry)) {
    return {};  // The epochs of this entry are used up, so the Open goes through the log.
  }
  cut_off(lost_);  // The entries that do so may not be applied yet.
  last_epoch_ = epoch;
  Open registered = open;
  registered.number = 0;  // This Open may reach the log after Opens with higher numbers.
  registered.registered = epoch;
  add(node, std::move(registered));
  return epoch;
}

// P-17: only the leader checks the logins, and the log carries the result to the other replicas.
std::optional<std::string> Registrar::gone_user_of(const Open& open,
                                                   const shard::DurableSession* there) const {
  if (rules_.logins == nullptr || !rules_.writes_verdicts) {
    return std::nullopt;
  }
  const auto name_if_gone = [&](const auto& owner) {
    const bool is_gone =
        shard::is_stranger_to(owner, open) &&
        !rules_.logins->can_log_in({owner.user_name, owner.by_certificate, owner.is_name_ignored,
                                    !owner.login.grant.empty()});
    return is_gone ? std::optional(owner.user_name) : std::nullopt;
  };
  if (there != nullptr) {
    return name_if_gone(there->row);
  }
  const Client* client = find(open.client_hash);
  return client != nullptr ? name_if_gone(client->open) : std::nullopt;
}

// P-9: the registered client gets a session first, and the new connection takes it over as usual.
void Registrar::begin_open(const Open& open) {
  if (auto there = clients_.extract(open.client_hash);
      there && !is_same(there.mapped().open, open) && !planted(Mutant::kOverlooksRegistered)) {
    proposals_.add(std::move(there.mapped().open));
  }
  opening_.insert(open.client_hash);
}

// --- registered clients --------------------------------------------------------------------------

const Registrar::Client* Registrar::find(std::uint64_t client_hash) const {
  const auto found = clients_.find(client_hash);
  return found == clients_.end() ? nullptr : &found->second;
}

void Registrar::add(NodeId node, Open open) {
  const std::uint64_t client_hash = open.client_hash;
  open.login.grant = grants_.share(std::move(open.login.grant));
  clients_.insert_or_assign(client_hash, Client{node, std::move(open)});
}

void Registrar::leave(const records::Unregistered& client) {
  if (const Client* known = find(client.client_hash);
      known != nullptr && known->open.registered == client.epoch) {
    clients_.erase(client.client_hash);
  }
}

void Registrar::leave(NodeId node) {
  unreported_.erase(node);
  lost_.erase(node);
  std::erase_if(clients_, [&](const auto& one) { return one.second.node == node; });
}

void Registrar::lose(NodeId node) {
  leave(node);
  lost_.insert(node);
}

void Registrar::go_on_without_reports() {
  for (const auto& [attachment, row] : replica_.shard().lanes().attachments()) {
    if (processes_.attachment_of(row.node) == records::Attachment()) {
      unreported_.insert(row.node);
    }
  }
}

void Registrar::take_over(NodeId node, std::vector<Open> clients, Answers& answers) {
  leave(node);
  for (Open& open : clients) {
    if (opening_.contains(open.client_hash)) {
      proposals_.add(std::move(open));  // The log decides which connection gets the session.
      continue;
    }
    const auto* there = replica_.shard().sessions().find(open.tenant, open.client_id);
    const Client* other = find(open.client_hash);
    if (there != nullptr || (other != nullptr && other->open.registered > open.registered)) {
      displace(node, open, answers);
      continue;
    }
    if (!may_open(open.attachment) ||
        open.registered < cutoffs_.find(node, replica_.shard().id()).registered) {
      const records::OpenRefused over{open.attachment, open.connection};
      answers.tell(thread_of(open.connection), Told{replica_.shard().id(), over}, node);
      continue;
    }
    if (other != nullptr) {
      displace(other->node, other->open, answers);
    }
    add(node, std::move(open));
  }
}

void Registrar::displace(NodeId node, const Open& open, Answers& answers) const {
  const auto* there = replica_.shard().sessions().find(open.tenant, open.client_id);
  records::SessionEvent event =
      records::OpenRefused{open.attachment, open.connection, OpenRefusal::kTakenOver};
  if (there != nullptr && is_open(open, *there)) {
    if (!there->deliverable()) {
      return;  // The node is told when the session becomes deliverable.
    }
    event = records::Opened{.owner = there->owner(), .client_hash = open.client_hash};
  }
  answers.tell(thread_of(open.connection), Told{replica_.shard().id(), std::move(event)}, node);
}

}  // namespace godwit::shard_server
