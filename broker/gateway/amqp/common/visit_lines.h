// Logins of one keeper take its session from each other, so in a crowd none lasts until its SUBACK.
// The connections of a host that need the same visit (links/keepers.h) therefore stand in a line.
// One of them has the turn, and its outcome serves all who stood there before it logged in.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>

#include "base/time.h"
#include "broker/gateway/amqp/common/refusal.h"

namespace godwit::amqp {

// Visits with equal errands do the same, and the broker answers them alike.
struct VisitErrand {
  std::string principal;
  std::string keeper_id;
  std::string filter;

  friend auto operator<=>(const VisitErrand&, const VisitErrand&) = default;
};

struct VisitOutcome {
  Verdict verdict = {};
  Instant at = {};
  Duration expiry = {};  // The keeper lives this long from then on.
  bool has_new_session = false;
};

// VisitLines must outlive its places. A connection has at most one place, and an empty line ends.
class VisitLines {
  struct Line {
    std::size_t places = 0;
    bool is_taken = false;
    std::uint64_t logins = 0;
    std::uint64_t login_of_outcome = 0;
    VisitOutcome outcome;
  };
  using Lines = std::map<VisitErrand, Line>;

 public:
  class Place {
   public:
    Place(VisitLines& of, VisitErrand errand);
    Place(const Place&) = delete;
    Place& operator=(const Place&) = delete;
    ~Place();

    [[nodiscard]] const VisitErrand& errand() const { return line_->first; }
    // Returns the outcome of a login that began after this place was taken. An earlier one may be
    // older than the end of the keeper.
    [[nodiscard]] std::optional<VisitOutcome> served() const;
    // Returns whether this place has the turn, which it then keeps. A login must follow.
    [[nodiscard]] bool take_turn();
    // Leaves the outcome of the last login for the others.
    void share(const VisitOutcome& outcome);

   private:
    Lines& lines_;
    Lines::iterator line_;
    std::uint64_t earlier_logins_;
    bool has_turn_ = false;
  };

 private:
  Lines lines_;
};

}  // namespace godwit::amqp
