// The letters between this process and those of other nodes. One draft for each grows during a turn
// and goes out at its end.
//
// Letters of a conversation are read in order and without a gap. When one may be lost, its writer
// begins another; that is open when the other side has read its first letter, and then everything
// between the two begins anew. Until then only that first letter is written.
//
//   writer: begin anew ──► letter 1, empty ──► reader: "hears" in its next letter ──► writer: open
//
// Each letter says how far the other side's were read. While much is on its way there, the draft
// waits and grows; what may be lost does not go into it then, and leases go ahead of it.
//
// Owned by the host, used on its thread. Pure.
#pragma once

#include <algorithm>
#include <cstddef>
#include <deque>
#include <map>
#include <string>
#include <vector>

#include "base/time.h"
#include "broker/host/delay.h"
#include "broker/host/peers.h"

namespace godwit::host {

class Correspondence {
 public:
  // While the other side does not answer, a first letter goes out so often.
  static constexpr Duration kRetryInterval = std::chrono::milliseconds(100);
  // Of messages, filters and the like: on their way to a node and not read there.
  static constexpr std::size_t kUnreadBytesMax = std::size_t{8} << 20U;
  // Of one letter, unless one message is longer: with what is unread, less than a stream between
  // nodes holds (peer::Settings).
  static constexpr std::size_t kLetterBytesMax = std::size_t{4} << 20U;
  // Read here, and not said so: then a letter goes out if there is nothing else to say.
  static constexpr std::size_t kUntoldBytesMax = std::size_t{256} << 10U;

  explicit Correspondence(const records::LaneId& self) : self_(self) {}

  // A node that has a replica of the same shards.
  void add(NodeId node) { partners_.try_emplace(node); }
  [[nodiscard]] bool has_partners() const { return !partners_.empty(); }

  [[nodiscard]] std::vector<NodeId> partners() const;

  // What goes out at the end of this turn, if anybody reads it.
  [[nodiscard]] records::Letter& to(NodeId node) { return partners_.at(node).draft; }
  [[nodiscard]] bool is_open(NodeId node) const;
  // Of messages and the like.
  [[nodiscard]] bool is_all_read() const {
    return std::ranges::all_of(partners_,
                               [](const auto& one) { return one.second.unread.empty(); });
  }
  // A message for what is connected there. False: it does not go, because too much is on its way
  // or nobody reads.
  [[nodiscard]] bool bring(NodeId node, const std::string& record);
  // The same for one that this process does not reach, by way of `by` (P-20).
  [[nodiscard]] bool bring(NodeId by, records::Relayed message);
  // What a message says that goes there by way of another node.
  [[nodiscard]] std::uint64_t conversation_with(NodeId node) const;
  // A message has come that way. False: it is not to be read, because something that its writer has
  // said later may have been. What it has said directly before is not read any more.
  [[nodiscard]] bool hear(const records::Relayed& message);
  // Something that was written may be lost.
  void lost(NodeId node) { partners_[node].begin_anew(); }

  struct Heard {
    bool in_order = false;            // Else it is not to be read.
    bool opens = false;               // Everything between the two begins anew, before it is read.
    std::chrono::milliseconds age{};  // Of what it says, as far as that was held up.
  };
  [[nodiscard]] Heard hear(NodeId from, const records::Letter& letter, Instant now);

  // Finishes the drafts that say something, or have to be there.
  void take(Instant now, std::vector<LetterTo>& letters);
  // When one has to go out without news.
  [[nodiscard]] Instant next_deadline() const;

 private:
  struct Partner {
    records::Letter draft;
    std::uint64_t ours = 1;     // The conversation that this side writes.
    std::uint64_t written = 0;  // Letters of it.
    bool is_heard = false;      // The other side has read its first one.
    records::LaneId process;    // The other side's,
    std::uint64_t theirs = 0;   // the conversation that it writes; 0: something of it was lost.
    std::uint64_t read = 0;     // Letters of it.
    Delay delay;
    bool is_over = false;      // What came by way of another node is newer than all of it.
    bool owes_answer = false;  // They wait to be told that theirs is read.
    Instant next_try = Instant::min();

    struct Written {
      std::uint64_t number;
      std::size_t bytes;
    };
    std::deque<records::Letter> unsent;  // Of a draft that was long.
    std::deque<Written> unread;          // Of this side's letters.
    std::size_t unread_bytes = 0;
    std::size_t brought_bytes = 0;  // By `bring`, in the draft.
    std::size_t untold_bytes = 0;   // Of the other side's: read.

    [[nodiscard]] bool has_news() const { return !unsent.empty() || !draft.empty(); }
    void begin_anew();
    void has_read(std::uint64_t last);
  };

  // To write a message to; null if too much is on its way there, or nobody reads.
  [[nodiscard]] Partner* with_room(NodeId node);
  [[nodiscard]] records::Letter write(Partner& partner, records::Letter letter) const;

  const records::LaneId self_;
  std::map<NodeId, Partner> partners_;
};

}  // namespace godwit::host
