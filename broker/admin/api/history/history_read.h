// A HistoryRead gives a handler the messages of a history, through the first front of this node.
//
// A handler owns it for one request. The functions block.
#pragma once

#include <optional>
#include <string>

#include "broker/admin/api/call.h"
#include "broker/front/packets/history/operator_reads.h"

namespace godwit::admin {

inline constexpr Parameter kHistoryFilterParameter{
    .name = "filter",
    .type = Parameter::Type::kFilter,
    .help = "Only the messages of these topics; else #"};
inline constexpr Parameter kStartParameter{
    .name = "start",
    .help = "first, now, last-100, -2h, 2027-01-31T22:00:00Z, kept:-2h or a position; else first",
    .max = 2'048};
inline constexpr Parameter kUntilParameter{
    .name = "until", .help = "Only the messages before this age or time", .max = 64};

class HistoryRead {
 public:
  using Item = front::OperatorReads::Item;
  struct Range {
    std::string history;
    std::string filter;  // Empty: all.
    std::string start;   // Empty: the first message.
    std::optional<mqtt::HistoryTime> until;
  };
  [[nodiscard]] static Outcome<std::optional<mqtt::HistoryTime>> until_of(const Call& call);

  HistoryRead(const Call& call, Range range) : call_(call), range_(std::move(range)) {}
  HistoryRead(const HistoryRead&) = delete;
  HistoryRead& operator=(const HistoryRead&) = delete;
  ~HistoryRead();

  // Returns the next message, which stays the next until `pop`. Returns null at the end, and at
  // `deadline` once there is a position.
  [[nodiscard]] Outcome<const Item*> peek(Instant deadline);
  void pop() { position_ = batch_.items.at(used_++).position; }
  // An age counts from the first `peek`, by the clock of the history.
  [[nodiscard]] std::uint64_t until_milliseconds() const {
    return range_.until ? range_.until->at(records::to_milliseconds(batch_.began) + 1) : UINT64_MAX;
  }
  [[nodiscard]] bool is_at_end() const { return is_at_end_; }
  // A read that starts here gets what is not popped. It is empty while the start still does that.
  [[nodiscard]] const std::string& position() const { return position_; }

 private:
  [[nodiscard]] Outcome<void> fetch();

  const Call& call_;
  const Range range_;
  std::optional<std::uint64_t> number_;
  front::OperatorReads::Batch batch_;
  std::size_t used_ = 0;
  std::string position_;
  bool is_at_end_ = false;
};

}  // namespace godwit::admin
