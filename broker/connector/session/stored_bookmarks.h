// StoredBookmarks keeps each bookmark as a subscription of the connector's session, so that it is
// replicated and needs no row of its own. The session owns it. The class is pure.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "broker/client/client.h"
#include "broker/connector/port.h"

namespace godwit::connector {

class StoredBookmarks final : public Bookmarks {
 public:
  // A filter goes on with the hash of the name, a slash and the value.
  static constexpr std::string_view kPrefix = "$connector/bookmark/";
  static constexpr Duration kPause = std::chrono::seconds(1);

  [[nodiscard]] std::optional<std::uint64_t> find(std::string_view name) const override;
  void set(std::string_view name, std::uint64_t value) override;
  [[nodiscard]] bool are_stored() const override { return stored_ == wanted_; }

  // Takes a filter of the resumed session that begins with kPrefix.
  void resume(std::string_view filter);
  void send(client::Client& client, Instant now);
  // Lets the next `send` store what has changed, without the pause.
  void hurry() { due_ = Instant(); }
  [[nodiscard]] bool is_idle() const { return are_stored() && !asked_ && outdated_.empty(); }
  // Returns false for the id of another request.
  [[nodiscard]] bool answered(mqtt::PacketId id);
  [[nodiscard]] Instant next_due() const { return are_stored() || asked_ ? kNever : due_; }

 private:
  using Values = std::map<std::uint64_t, std::uint64_t>;

  Values wanted_;
  Values stored_;
  Values storing_;
  std::vector<std::string> outdated_;  // They go after their successors are stored.
  std::optional<mqtt::PacketId> asked_;
  Instant due_;
};

}  // namespace godwit::connector
