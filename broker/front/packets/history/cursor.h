// A HistoryCursor is the place of one reader in all parts of a history. It asks for one slice of a
// part at a time, and gives the messages of all parts in the order of their times
// (docs/internals/history.md).
//
//   count the parts ─► find the start in each ─► for last-N, go back ─► read
//
// Thread: the front's. Pure.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "broker/front/common/settings.h"
#include "broker/mqtt/text/history.h"
#include "broker/records/message_record.h"

namespace godwit::front {

enum class HistoryFault : std::uint8_t {
  kInvalid,
  kNotAuthorized,
  kPersistent,
  kTooMany,
  kUnknown,
  kTrimmed,
  kOtherLife,
  kUnavailable,
  kCount,
};

class HistoryCursor {
 public:
  // A start that is not found in this time fails.
  static constexpr Duration kStartTime = std::chrono::seconds(8);

  struct Order {
    std::string name;
    mqtt::HistoryStart start;
    std::string filter;
    bool follows = false;  // If false, the cursor asks for nothing once it is at the end.
  };
  // The views are valid until the next `take`.
  struct Message {
    std::string_view bytes;
    records::MessageRecord record;
    records::ShardTime time;
    std::chrono::milliseconds age;
  };
  using MaySee = std::function<bool(mqtt::TopicName)>;

  // An ask has the number of its cursor above these bits, and the part and a serial number in them.
  static constexpr unsigned kNumberShift = 24;
  static constexpr std::uint64_t kNumberMax = UINT64_MAX >> kNumberShift;

  // The settings outlive the cursor. `number` is at most kNumberMax.
  HistoryCursor(const FrontSettings& settings, std::uint64_t number, Order order, Instant now);
  [[nodiscard]] static std::uint64_t number_in(const records::HistorySlice& slice) {
    return slice.number >> kNumberShift;
  }

  // Appends the asks that are due. Returns when to call it again, unless something else happens.
  Instant ask(Instant now, std::vector<records::HistoryAsk>& to);
  void take(const records::HistorySlice& slice, Instant now);
  // Goes back for a start of last-N, as far as the slices allow. `next` does that too.
  void seek(const MaySee& may_see);
  // Returns nothing if the next message is not known yet.
  [[nodiscard]] std::optional<Message> next(const MaySee& may_see);

  [[nodiscard]] std::optional<HistoryFault> fault() const { return fault_; }
  // Says whether the start is valid.
  [[nodiscard]] bool has_started() const { return phase_ >= Phase::kSeeking; }
  [[nodiscard]] bool has_position() const { return phase_ == Phase::kReading; }
  // A reader that starts here gets what `next` has not returned yet.
  [[nodiscard]] const mqtt::HistoryPosition& position() const { return position_; }
  // Returns the latest time of the parts at the start. A wall clock may differ from it.
  [[nodiscard]] records::ShardTime began() const { return began_; }
  // Says whether `next` has returned all that the parts had when they were last asked.
  [[nodiscard]] bool is_at_end() const;

 private:
  static constexpr Duration kFirstPause = std::chrono::milliseconds(500);
  // A part whose last messages take more than this is read again from the start that was found.
  static constexpr std::size_t kPassedBytesMax = std::size_t{32} << 10U;

  enum class Phase : std::uint8_t { kCounting, kFinding, kSeeking, kReading };
  struct Part {
    std::string client_id;
    ShardId shard;
    bool is_wanted = true;   // It may have topics of the filter.
    std::uint64_t life = 0;  // It is 0 until the start is found.
    records::HistorySlice slice = {};
    std::size_t used = 0;    // So many messages of the slice are given out,
    std::size_t offset = 0;  // and so many bytes.
    bool is_at_end = false;
    bool may_jump = false;  // The reader wants whatever is kept, and has had nothing of this part.
    std::uint16_t serial = 0;
    Instant asks_at = Instant::min();
    Duration pause = kFirstPause;
    // What the way back has passed, oldest first and up to the end. It is unset if that is too
    // much.
    std::optional<records::HistorySlice> passed = {};

    [[nodiscard]] bool is_empty() const { return used == slice.places.size(); }
    [[nodiscard]] bool is_used_up() const { return !is_wanted || (is_empty() && is_at_end); }
  };

  void add_part(std::uint8_t index);
  [[nodiscard]] std::optional<records::HistoryAsk::Kind> wish_of(const Part& part) const;
  void count_parts(const records::HistorySlice& slice);
  void find_start(std::size_t index, const records::HistorySlice& slice);
  void keep(std::size_t index, const records::HistorySlice& slice);
  void note_place(std::size_t index);
  // Returns the part with the next message in this direction, unless another may still bring it.
  [[nodiscard]] std::optional<std::size_t> next_part() const;
  [[nodiscard]] Message pop(std::size_t index);
  // Takes the next message on the way back, and returns whether it counts.
  [[nodiscard]] bool pass(std::size_t index, const MaySee& may_see);
  void turn_round(std::size_t index);

  const FrontSettings* settings_;
  std::uint64_t number_;
  Order order_;
  Instant starts_by_;
  Phase phase_ = Phase::kCounting;
  std::optional<HistoryFault> fault_;
  std::vector<Part> parts_;
  mqtt::HistoryPosition position_;
  records::ShardTime since_;
  records::ShardTime began_;
  std::uint32_t to_seek_ = 0;
};

}  // namespace godwit::front
