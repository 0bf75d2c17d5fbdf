// These functions go through the sessions of a node in slices. Each slice takes a thread of the
// node for less than a millisecond, whatever the number of sessions, and memory follows the size of
// the result. Nothing is counted while messages flow.
//
// Only threads that may block call them.
#pragma once

#include <cstddef>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "broker/admin/agent/questions/questions.h"
#include "broker/admin/agent/visits.h"

namespace godwit::admin {

// A page ends after this time even if it is not full. Its cursor then leads on.
inline constexpr Duration kPageTime = std::chrono::milliseconds(50);
// A list that needs all sessions gives up after this time.
inline constexpr Duration kWholeScanTime = std::chrono::seconds(8);

// Bounds a page by its items and by the bytes of the texts that clients have chosen.
class PageRoom {
 public:
  static constexpr std::size_t kBytesMax = std::size_t{256} << 10U;

  explicit PageRoom(std::size_t items, std::size_t bytes = kBytesMax)
      : items_(items), bytes_(std::min(bytes, kBytesMax)) {}
  void take(std::size_t bytes) {
    items_ -= std::min<std::size_t>(items_, 1);
    bytes_ -= std::min(bytes_, bytes);
  }
  [[nodiscard]] bool is_full() const { return items_ == 0 || bytes_ == 0; }
  [[nodiscard]] std::size_t bytes() const { return bytes_; }

 private:
  std::size_t items_;
  std::size_t bytes_;
};

struct Scan {
  enum class Where : std::uint8_t { kOnePart, kFronts };
  Where where;  // kOnePart means the part of `from`.
  Position from = {};
  Duration time = kPageTime;
  session::Sieve sieve = {};  // `take` may tighten it.
  // Sessions with an unshared subscription that matches this topic pass as well.
  std::string topic = {};
  const PageRoom* room = nullptr;  // The scan ends when it is full.
};

// Calls `take` on the thread of each session. `take` returns how many subscriptions or items it has
// read. The result says where to continue, and is empty at the end. The problem is kGone if the
// position has lost its meaning.
using Take = std::function<std::size_t(const session::SessionView&)>;
[[nodiscard]] Outcome<std::optional<Position>> run_scan(Host& host, Visits& visits, Scan& scan,
                                                        const Take& take);

[[nodiscard]] bool is_selected(const session::SessionView& view, const Selection& selection);

// Orders by messages, then by unsent bytes, and keeps the first `limit`.
void keep_largest(std::vector<BacklogFacts>& backlogs, std::size_t limit);
[[nodiscard]] Outcome<std::vector<BacklogFacts>> largest_backlogs(Host& host, Visits& visits,
                                                                  Scan scan,
                                                                  const BacklogsQuestion& question);

// Keeps whichever of the two has happened last.
void keep_later(std::optional<session::ClosingFacts>& kept,
                std::optional<session::ClosingFacts> other);

// Returns the parts of a session that the question asks for.
[[nodiscard]] Holding look_at(const session::SessionView& view, const LookQuestion& question,
                              const access::Policy& policy);

// Returns nothing for a subject without a grant.
[[nodiscard]] std::optional<RightsFacts> describe_rights(const access::Policy& policy,
                                                         const access::Subject& subject,
                                                         const access::Request& request,
                                                         mqtt::TopicName topic);

// A grant travels in a reply as Base64. Any other text gives a grant that allows nothing.
[[nodiscard]] std::string grant_to_text(const access::Grant& grant);
[[nodiscard]] access::Grant grant_from_text(std::string_view text);

}  // namespace godwit::admin
