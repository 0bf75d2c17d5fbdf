// A group ends with its last member. A keeper is a stored session that stays a member, so that the
// messages of a queue or a shared durable subscription wait for the next receiver. The broker knows
// a keeper by its client id, and gives it no message (docs/adr/0068-keepers-of-groups.md).
//
// A visit logs in as the keeper, subscribes and leaves. That creates the keeper or renews its
// expiry. Keepers makes the visits of one connection, one at a time, and remembers their results.
// The visit of another connection may stand in for one (common/visit_lines.h).
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "broker/gateway/amqp/common/visit_lines.h"
#include "broker/gateway/amqp/links/uplink.h"
#include "broker/gateway/amqp/wire/address.h"

namespace godwit::amqp {

class Keepers {
 public:
  Keepers(Context& context, VisitLines& lines) : context_(context), lines_(lines) {}

  // Returns true if the group is kept, and false while a visit is due. It asks for a round at the
  // time of the next one.
  Result<bool, Refusal> ensure(const KeptGroup& group);
  // Makes the next `ensure` for this name visit again.
  void doubt(const std::string& name);
  // Notes that the client has ended the subscription with this name.
  void erased(const std::string& name);
  void advance();
  // Gives up the visit, and so the turn in its line. Its uplink must be closed.
  void stop() { visit_.reset(); }

  [[nodiscard]] bool visits(const std::string& name) const {
    return visit_ && visit_->group.name == name;
  }
  [[nodiscard]] std::size_t memory_bytes() const { return known_bytes_; }

  // A subscription that 0.3.0 has stored has no keeper, but a session for each link. The ids that
  // the connection has used are noted under the keeper's name, Settings::links_max at most.
  void note_former(const std::string& name, std::string id);
  [[nodiscard]] std::vector<std::string> former_sessions(const std::string& name) const;

 private:
  struct Visit {
    KeptGroup group;
    Instant began;
    Instant log_in_at;
    std::optional<VisitLines::Place> place;
    std::uint32_t logins = 0;
    bool has_asked = false;
    std::optional<Uplink> uplink;
  };
  struct Known {
    Verdict verdict;
    Instant until;
    Instant lives_until = {};  // The keeper does not expire before.
  };

  void log_in();
  Result<bool, Refusal> subscribe();
  void log_in_later();
  void finish(Verdict verdict);
  void remember(VisitOutcome outcome);

  Context& context_;
  VisitLines& lines_;
  std::unique_ptr<Visit> visit_;
  std::map<KeptGroup, Known> known_;
  std::set<std::pair<std::string, std::string>> former_;
  std::size_t known_bytes_ = 0;
  std::size_t created_ = 0;
};

}  // namespace godwit::amqp
