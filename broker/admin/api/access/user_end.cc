#include "broker/admin/api/access/user_end.h"

#include <fmt/format.h>

#include <set>
#include <utility>

#include "broker/admin/api/cluster/shard_reader.h"

namespace godwit::admin {
namespace {

// A command may be lost, so it is repeated after this time.
constexpr Duration kUserRetry = std::chrono::seconds(1);

class UserEnd {
 public:
  UserEnd(const Call& call, const std::string& user)
      : call_(call), user_(user), until_(call.host().now() + kChangeTime) {}

  // Returns whether anything of the user is left.
  Outcome<bool> look(bool ends) {
    left_ = 0;
    for (std::uint16_t shard = 0; shard < call_.host().shape().shard_count; ++shard) {
      if (auto swept = sweep(ShardId(shard), ends); !swept) {
        return fail(std::move(swept.error()));
      }
    }
    return left_ > 0;
  }

  Outcome<void> run() {
    // A session may have been opened just before the removal reached its node.
    if (const auto current = call_.visits().catch_up(until_); !current) {
      return problem(kUnconfirmed,
                     "The user is removed, but its sessions have not ended. Repeat the request." +
                         sentences_about({{call_.own_name(), current.error().detail}}));
    }
    for (Instant retry = call_.host().now() + kUserRetry;;) {
      if (const auto is_left = look(true); !is_left.value_or(false)) {
        return is_left ? Outcome<void>()
                       : problem(kUnconfirmed,
                                 "The user is removed, but its sessions have not ended. Repeat the "
                                 "request. " +
                                     is_left.error().detail);
      }
      if (!call_.visits().pause(until_)) {
        return problem(kUnconfirmed,
                       fmt::format("The user is removed, but {} of its sessions and wills have not "
                                   "ended yet. Repeat the request.",
                                   left_));
      }
      if (call_.host().now() >= retry) {
        asked_.clear();
        retry = call_.host().now() + kUserRetry;
      }
    }
  }

 private:
  // The fronts have disconnected the user. A later sweep finds each such session absent.
  Outcome<void> sweep(ShardId id, bool ends) {
    const auto remains = shards_.ask(id.value(), UserQuestion{user_});
    if (!remains) {
      return fail(remains.error());
    }
    if (user_ == mqtt::kConnectorUser && !remains->spares_connectors) {
      return problem(kUnavailable, "Upgrade node " + shards_.source() +
                                       " first. It cannot tell this user from the connectors.");
    }
    if (call_.host().access()->has_user(user_)) {
      return {};  // Another operator has added the user meanwhile.
    }
    left_ += remains->left;
    for (const SessionEpoch& by : remains->absent) {
      if (ends && asked_.emplace(id, by.epoch).second) {
        call_.host().request(id, records::Purge{.by = by.owned(), .ends_session = true}, until_);
      }
    }
    return {};
  }

  const Call& call_;
  const std::string& user_;
  const Instant until_;
  ShardReader shards_{call_, true};  // The route or `run` catches up before the first question.
  std::size_t left_ = 0;
  std::set<std::pair<ShardId, std::uint64_t>> asked_;
};

}  // namespace

Outcome<bool> has_sessions(const Call& call, const std::string& user) {
  return UserEnd(call, user).look(false);
}

Outcome<void> end_sessions_of(const Call& call, const std::string& user) {
  return UserEnd(call, user).run();
}

}  // namespace godwit::admin
