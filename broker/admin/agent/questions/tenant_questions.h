// These are the questions about tenants, and their replies.
#pragma once

#include <algorithm>
#include <cstdint>
#include <string>
#include <vector>

#include "broker/admin/agent/questions/shard_questions.h"

namespace godwit::admin {

// The counters count since the start of each node.
struct TenantUse {
  std::uint64_t connections = 0;
  std::uint64_t sessions = 0;
  std::uint64_t retained_bytes = 0;
  std::uint64_t received = 0;
  std::uint64_t sent = 0;
  std::uint64_t refused_connections = 0;
  std::uint64_t refused_sessions = 0;
  std::uint64_t refused_retained = 0;
  std::uint64_t rate_delays = 0;
};
GODWIT_FIELDS(TenantUse, connections, sessions, retained_bytes, received, sent, refused_connections,
              refused_sessions, refused_retained, rate_delays);

// Adds the use of another tenant, or that of the same one at another node.
inline void add_use(TenantUse& sum, const TenantUse& use, bool is_of_other_node) {
  for (const auto field :
       {&TenantUse::connections, &TenantUse::sessions, &TenantUse::received, &TenantUse::sent,
        &TenantUse::refused_connections, &TenantUse::refused_sessions, &TenantUse::refused_retained,
        &TenantUse::rate_delays}) {
    sum.*field += use.*field;
  }
  // Every node has all retained messages.
  sum.retained_bytes = is_of_other_node ? std::max(sum.retained_bytes, use.retained_bytes)
                                        : sum.retained_bytes + use.retained_bytes;
}

struct TenantHere {
  TenantUse use;
  bool is_in_file = false;
};
GODWIT_FIELDS(TenantHere, use, is_in_file);

struct TenantsQuestion {
  using Reply = std::vector<TenantHere>;  // Each name has one.
  std::vector<std::string> names;
};
GODWIT_FIELDS(TenantsQuestion, names);

// `report` is that of a tenancy::UseTable.
struct UsesReply {
  std::uint64_t process = 0;
  std::uint64_t version = 0;
  std::string report;
};
GODWIT_FIELDS(UsesReply, process, version, report);

// Asks for the changes since an earlier reply. Another process answers with all uses.
struct UsesQuestion {
  using Reply = UsesReply;
  std::uint64_t process = 0;
  std::uint64_t version = 0;
  bool of_all_nodes = false;
};
GODWIT_FIELDS(UsesQuestion, process, version, of_all_nodes);

// This is what a shard has of a tenant that is being removed.
struct TenantRemains {
  static constexpr std::size_t kListedMax = 2'048;  // A later reply names the others.

  std::uint64_t sessions = 0;
  std::uint64_t delayed = 0;
  std::uint64_t wills = 0;  // These have left their sessions, and are not yet dropped.
  std::vector<SessionEpoch> absent;
  std::vector<std::uint64_t> delayed_numbers;
  std::vector<std::string> groups;  // The absent sessions have these shared subscriptions.
  std::uint64_t last_entry_milliseconds = 0;
  std::uint64_t now_milliseconds = 0;
};
GODWIT_FIELDS(TenantRemains, sessions, delayed, wills, absent, delayed_numbers, groups,
              last_entry_milliseconds, now_milliseconds);

struct RemainsQuestion {
  using Reply = TenantRemains;
  std::string tenant;
  std::string root;
};
GODWIT_FIELDS(RemainsQuestion, tenant, root);

}  // namespace godwit::admin
