#include "broker/admin/api/routes/user_end.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <utility>
#include <vector>

#include "broker/shard/maintenance/directory.h"

namespace godwit::admin {
namespace {

// One visit to a shard reads at most this many sessions.
constexpr std::uint32_t kUserSlotsMax = 4'096;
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
    if (!call_.visits().catch_up(until_)) {
      return problem(kUnconfirmed,
                     "The user is removed, but its sessions have not ended. Repeat the request.");
    }
    for (Instant retry = call_.host().now() + kUserRetry;;) {
      if (const auto is_left = look(true); !is_left.value_or(false)) {
        return is_left ? Outcome<void>() : fail(is_left.error());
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
    for (std::optional<std::uint32_t> slot = 0; slot;) {
      std::vector<records::Owned> absent;
      auto visited = call_.visits().shard(id, [&](shard::Shard& shard, records::ShardTime now) {
        // Another operator may have added the user meanwhile.
        slot =
            call_.host().access()->has_user(user_) ? std::nullopt : read(shard, now, *slot, absent);
      });
      if (!visited) {
        return visited;
      }
      for (const records::Owned& by : absent) {
        if (ends && asked_.emplace(id, by.epoch).second) {
          call_.host().request(id, records::Purge{.by = by, .ends_session = true}, until_);
        }
      }
    }
    return {};
  }

  // Returns the slot at which the next visit goes on, or nothing after the last.
  std::optional<std::uint32_t> read(shard::Shard& shard, records::ShardTime now, std::uint32_t from,
                                    std::vector<records::Owned>& absent) {
    shard::Directory directory(shard, now);
    const std::uint32_t end = std::min(directory.slot_count(), from + kUserSlotsMax);
    for (std::uint32_t slot = from; slot < end; ++slot) {
      const session::SessionView* view = directory.at(slot);
      const shard::DurableSession* its = view != nullptr && view->user() == user_
                                             ? shard.sessions().find(TenantId(), view->client_id())
                                             : nullptr;
      if (its != nullptr && its->row.by_certificate != true) {
        ++left_;
        if (!its->connected()) {
          absent.push_back({its->number, its->row.epoch});
        }
      }
    }
    if (end < directory.slot_count()) {
      return end;
    }
    shard.wills().for_each_unpublished([&](auto /*number*/, const records::DueWillRow& will) {
      left_ += will.user_name == user_ && will.due <= now ? 1 : 0;
    });
    return std::nullopt;
  }

  const Call& call_;
  const std::string& user_;
  const Instant until_;
  std::size_t left_ = 0;
  std::set<std::pair<ShardId, records::Epoch>> asked_;
};

}  // namespace

Outcome<bool> has_sessions(const Call& call, const std::string& user) {
  return UserEnd(call, user).look(false);
}

Outcome<void> end_sessions_of(const Call& call, const std::string& user) {
  return UserEnd(call, user).run();
}

}  // namespace godwit::admin
