// Connects a front to the shards of its node. Each front has one port. The shards run on one I/O
// thread and take turns with that thread's front; the other fronts reach them by mail.
//
// The application implements the port, and `net` calls it. Thread: the front's.
#pragma once

#include <vector>

#include "base/time.h"
#include "broker/records/shard_mail.h"

namespace godwit::front {

class ShardPort {
 public:
  virtual ~ShardPort() = default;

  // Takes the front's requests and appends the replies. It is called in each turn after the front's
  // mail to other fronts is sent, and again as long as it returns replies.
  virtual void exchange(records::ShardMail& mail, std::vector<records::Answer>& answers,
                        Instant now) = 0;
  // Returns when the next turn is due if nothing else happens.
  [[nodiscard]] virtual Instant next_deadline() const = 0;
  // Announces that the process is stopping: from now on other nodes may take over its work. Returns
  // the waiting wills that would end with the process, for Front::stop.
  [[nodiscard]] virtual std::vector<records::WillToMatch> leave() = 0;
  // Announces that the front has no more requests. Returns true when nothing is left to do on this
  // thread; until then it is called in each turn.
  [[nodiscard]] virtual bool finish() = 0;
};

}  // namespace godwit::front
