// A lane that has refused a publish refuses the later ones of its connection too. The front closes
// that connection, and they would arrive before the resend of the first (P-22).
//
// Owned by a shard client, used on its thread. Pure.
#pragma once

#include <set>
#include <utility>

#include "broker/records/shard_mail.h"

namespace godwit::shard_server {

class RefusedConnections {
 public:
  void add(const records::Publish& publish, Instant now) {
    age(now);
    if (publish.connection) {
      newer_.insert(*publish.connection);
    }
  }
  [[nodiscard]] bool includes(const records::Publish& publish, Instant now) {
    if (newer_.empty() && older_.empty()) [[likely]] {
      return false;
    }
    age(now);
    return publish.connection &&
           (newer_.contains(*publish.connection) || older_.contains(*publish.connection));
  }

 private:
  // A connection is kept for at least this long, which is far more than a front needs to close it.
  static constexpr Duration kKept = std::chrono::seconds(10);

  void age(Instant now) {
    if (now >= next_aging_) {
      older_ = std::exchange(newer_, {});
      next_aging_ = now + kKept;
    }
  }

  std::set<records::ConnectionNumber> newer_;
  std::set<records::ConnectionNumber> older_;
  Instant next_aging_ = Instant::min();
};

}  // namespace godwit::shard_server
