#include "broker/admin/agent/tenant_exchange.h"

#include <algorithm>
#include <mutex>
#include <set>
#include <utility>

#include "base/encoding/edge_ids.h"
#include "broker/admin/agent/json_values.h"
#include "broker/tenancy/use_table.h"

namespace godwit::admin {

struct TenantExchange::Shared {
  struct Source {
    UsesQuestion next;
    std::uint32_t silent_looks = 0;
    bool is_asked = false;
  };

  // `asked` is the question that `text` answers.
  void hear(NodeId node, const UsesQuestion& asked, const std::optional<std::string>& text) {
    const auto envelope = parse_as<Envelope>(text.value_or(""));
    const auto reply =
        envelope && envelope->status == 0 ? parse_as<UsesReply>(envelope->body) : std::nullopt;
    const std::lock_guard lock(mutex);
    const auto source = sources.find(node);
    if (source == sources.end()) {
      return;
    }
    source->second.is_asked = false;
    UsesQuestion& next = source->second.next;
    if (!reply || next.process != asked.process || next.version != asked.version) {
      return;
    }
    if (reply->process != next.process) {
      forget(node, next);
    }
    table.take(reply->report, self);
    source->second = Source{{reply->process, reply->version, next.of_all_nodes}};
    tell_accounts(false);
  }
  // With `are_new`, the quotas may have changed.
  void tell_accounts(bool are_new);
  void forget(NodeId node, const UsesQuestion& question) {
    table.end_if([&](NodeId its, const std::string& /*tenant*/) {
      return question.of_all_nodes ? its != self : its == node;
    });
  }

  std::mutex mutex;  // Guards all fields.
  NodeId self;
  std::shared_ptr<const tenancy::Tenants> tenants;
  tenancy::UseTable table;
  std::map<NodeId, Source> sources;
};

void TenantExchange::Shared::tell_accounts(bool are_new) {
  const auto tell = [&](const tenancy::Tenant& tenant) {
    std::uint64_t connections = 0;
    std::uint64_t sessions = 0;
    std::vector<std::uint32_t> messages;
    std::vector<std::uint32_t> bytes;
    for (const tenancy::Use& use : table.of_others(tenant.definition.name, self)) {
      connections += use.connections;
      sessions += use.sessions;
      messages.push_back(use.messages);
      bytes.push_back(use.bytes);
    }
    const tenancy::Quotas& quotas = tenant.definition.quotas;
    tenancy::Account& account = *tenant.account;
    account.connections_elsewhere = static_cast<std::uint32_t>(connections);
    account.sessions_elsewhere = static_cast<std::uint32_t>(sessions);
    account.messages_share = tenancy::share_of(quotas.messages_per_second, std::move(messages));
    account.bytes_share = tenancy::share_of(quotas.bytes_per_second, std::move(bytes));
  };
  for (const std::string& name : table.take_changed()) {
    if (const tenancy::Tenant* tenant = tenants->find(name)) {
      tell(*tenant);
    }
  }
  if (are_new) {
    tenants->for_each_counted(tell);
  }
}

TenantUse use_of(const tenancy::Account& account) {
  return {account.connections(),
          account.sessions(),
          static_cast<std::uint64_t>(account.retained_bytes.load()),
          account.received,
          account.sent,
          account.refused_connections,
          account.refused_sessions,
          account.refused_retained,
          account.rate_delays};
}

TenantExchange::TenantExchange(Host& host) : host_(host), shared_(std::make_shared<Shared>()) {}

void TenantExchange::look() {
  const std::shared_ptr<const tenancy::Tenants> tenants = host_.access()->tenants;
  const bool are_new = std::exchange(tenants_, tenants) != tenants;
  if (!host_.shape().is_clustered || (!tenants->has_counted() && !are_new)) {
    return;
  }
  std::vector<Member> members = host_.members();
  const NodeId self = std::ranges::find_if(members, &Member::is_self)->id;
  if (!tenants->has_counted() || self == NodeId()) {
    members.clear();
  }
  std::map<NodeId, UsesQuestion> questions;
  {
    const std::lock_guard lock(shared_->mutex);
    // An edge node that was cut off comes back with another id.
    const NodeId former = std::exchange(shared_->self, self);
    if (are_new || former != self) {
      const auto is_counted = [&](const std::string& name) {
        const tenancy::Tenant* its = tenants->find(name);
        return its != nullptr && its->definition.quotas.need_other_nodes();
      };
      shared_->table.end_if([&](NodeId node, const std::string& name) {
        return node == former && (former != self || !is_counted(name));
      });
      std::erase_if(seen_, [&](const auto& one) { return !is_counted(one.first); });
    }
    shared_->table.tick();
    note_own_uses(*tenants, self);
    questions = choose_sources(members);
    shared_->tenants = tenants;
    shared_->tell_accounts(are_new);
  }
  for (const auto& [node, question] : questions) {
    const Envelope envelope{std::string(Fields<UsesQuestion>::kName), text_of(json_of(question))};
    host_.call(node, text_of(json_of(envelope)),
               [shared = shared_, from = node, asked = question](const auto& text) {
                 shared->hear(from, asked, text);
               });
  }
}

void TenantExchange::note_own_uses(const tenancy::Tenants& tenants, NodeId self) {
  tenants.for_each_counted([&](const tenancy::Tenant& tenant) {
    const tenancy::Quotas& quotas = tenant.definition.quotas;
    const tenancy::Account& account = *tenant.account;
    tenancy::Use use{quotas.connections_max != 0 ? account.connections() : 0,
                     quotas.sessions_max != 0 ? account.sessions() : 0};
    if (quotas.has_rate()) {
      const Seen now{account.received, account.metered_bytes, account.rate_delays};
      const Seen before =
          std::exchange(seen_.try_emplace(tenant.definition.name, now).first->second, now);
      const auto demand = [&](std::uint64_t used) {
        return now.delays != before.delays
                   ? tenancy::Use::kMore
                   : static_cast<std::uint32_t>(std::min<std::uint64_t>(used, tenancy::Use::kMore));
      };
      use.messages = demand(now.received - before.received);
      use.bytes = demand(now.bytes - before.bytes);
    }
    shared_->table.set(self, tenant.definition.name, use);
  });
}

std::map<NodeId, UsesQuestion> TenantExchange::choose_sources(const std::vector<Member>& members) {
  std::map<NodeId, Shared::Source>& sources = shared_->sources;
  const bool is_at_edge = host_.shape().is_edge;
  std::set<NodeId> others;
  for (const Member& member : members) {
    if (!member.is_self && !member.is_earlier && !(is_at_edge && is_edge(member.id))) {
      others.insert(member.id);
    }
  }
  // An edge node gives up its one source early, and keeps the uses until the next one answers.
  const std::uint32_t looks_max = is_at_edge ? 1 : kSilentLooksMax;
  std::erase_if(sources, [&](const auto& one) {
    const bool is_over = !others.contains(one.first) || one.second.silent_looks > looks_max;
    if (is_over && (!is_at_edge || one.second.next.process == 0)) {
      shared_->forget(one.first, one.second.next);
    }
    return is_over;
  });
  if (!is_at_edge) {
    std::ranges::for_each(others, [&](NodeId node) { sources.try_emplace(node); });
  } else if (sources.empty() && !others.empty()) {
    const auto next = others.upper_bound(last_source_);
    last_source_ = next != others.end() ? *next : *others.begin();
    sources[last_source_].next.of_all_nodes = true;
  }
  std::map<NodeId, UsesQuestion> questions;
  for (auto& [node, source] : sources) {
    ++source.silent_looks;
    if (!std::exchange(source.is_asked, true)) {
      questions.emplace(node, source.next);
    }
  }
  return questions;
}

UsesReply TenantExchange::answer(const UsesQuestion& question) const {
  const std::lock_guard lock(shared_->mutex);
  const std::uint64_t process = host_.shape().process;
  return {
      process, shared_->table.version(),
      shared_->table.report(question.process == process ? question.version : 0, [&](NodeId node) {
        return question.of_all_nodes || node == shared_->self;
      })};
}

TenantsQuestion::Reply TenantExchange::answer(const TenantsQuestion& question) const {
  const std::shared_ptr<const AccessState> access = host_.access();
  TenantsQuestion::Reply reply;
  for (const std::string& name : question.names) {
    const tenancy::Tenant* tenant = access->tenants->find(name);
    reply.push_back({tenant != nullptr ? use_of(*tenant->account) : TenantUse(),
                     access->file_tenant(name) != nullptr});
  }
  return reply;
}

}  // namespace godwit::admin
