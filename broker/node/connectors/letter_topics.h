// LetterTopics decides when this node guards $dead/, when it reserves these topics for the cluster,
// and when its shards publish letters (docs/adr/0055-reserved-names.md).
//
//   search ─► record ─► the nodes confirm it ─► the queue of letters ─► letters
//
// So a node that finds the queue needs no other proof. Version 0.3.0 guards the topics always, and
// makes the queue without a record.
//
// Connectors owns it. Thread: the service thread. Pure.
#pragma once

#include <optional>
#include <string>

#include "base/time.h"
#include "broker/admin/api/connectors/letter_step.h"
#include "broker/records/commands/dead_letter.h"

namespace godwit::node {

class LetterTopics {
 public:
  // Letters wait so long for their queue. None comes if its owner's file does not ask for it.
  static constexpr Duration kQueueWait = std::chrono::seconds(10);

  struct Facts {
    bool has_record = false;
    bool are_needed = false;  // A definition at this node asks for letters, or one waits here.
    bool has_former_level = false;   // Version 0.3.0 may have made letters at this feature level.
    bool has_former_member = false;  // It runs now, at that level.
  };

  explicit LetterTopics(bool has_queue) : has_queue_(has_queue) {}

  // Returns what to ask of the cluster. No further step comes before `take` has its outcome.
  [[nodiscard]] std::optional<admin::LetterStep> look(const Facts& facts, Instant now);
  void take(admin::LetterStep step, const admin::Outcome<bool>& outcome, Instant now);

  // Says whether the node guards the topics even without the record.
  [[nodiscard]] bool are_presumed() const { return has_queue_ || had_former_member_; }
  // Returns false while the topics are open here although the cluster may have letters.
  [[nodiscard]] bool are_known() const;
  // Says whether the topics are reserved, or a client's data is in the way.
  [[nodiscard]] bool are_settled() const { return !obstacle() || are_taken_; }
  [[nodiscard]] records::LetterFlow flow(Instant now) const;
  // Returns why no queue may be made yet. The text is empty during the first attempt.
  [[nodiscard]] std::optional<std::string> obstacle() const;

 private:
  [[nodiscard]] std::optional<admin::LetterStep> next_step(Instant now) const;
  [[nodiscard]] bool is_confirmed() const { return queue_due_ != kNever; }

  Facts facts_{.has_former_level = true};
  bool has_queue_;
  bool lacks_queue_ = false;        // The shard has said so, with no former member around.
  bool had_former_member_ = false;  // The shard has not been asked since that member has left.
  bool are_taken_ = false;          // A client has stored something there.
  Instant queue_due_ = kNever;
  Instant next_attempt_ = Instant::min();
  std::string problem_;
};

}  // namespace godwit::node
