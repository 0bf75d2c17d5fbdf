// HistoryReaders serves the subscriptions to $history/NAME/START/FILTER (docs/history.md). Such a
// subscription is a cursor and no route. It gets QoS 0, at the pace at which its client reads, and
// a reader that cannot go on without a gap is disconnected.
//
// Thread: the front's. Pure.
#pragma once

#include <functional>
#include <map>
#include <string>
#include <vector>

#include "broker/front/connections/lifecycle.h"
#include "broker/front/delivery/delivery.h"
#include "broker/front/packets/history/cursors.h"

namespace godwit::front {

class HistoryReaders {
 public:
  static constexpr std::size_t kOfConnectionMax = 16;

  struct Needs {
    const FrontSettings& settings;
    const access::Policy& policy;
    ConnectionTable& connections;
    HistoryCursors& cursors;
    Delivery& delivery;
    Lifecycle& lifecycle;
    Wire& wire;
    FrontProbe& probe;
    const Log& log;
    const Instant& now;
  };
  explicit HistoryReaders(const Needs& needs) : needs_(needs) {}

  // While there is no history, such a filter is an ordinary one, unless its packet asks for marks.
  [[nodiscard]] bool applies(const mqtt::Subscribe& packet) const;

  struct Answer {
    mqtt::ReasonCode code = mqtt::ReasonCode::kSuccess;
    std::string reason = {};
    std::uint64_t reader = 0;  // The caller passes it to `begin` after the SUBACK.
  };
  using Answers = std::vector<Answer>;
  using Then = std::function<void(Connection&, Answers)>;
  // Calls `then` with an answer for each filter below kHistoryPrefix, when all starts are found.
  // Nothing is read from the client until then.
  void open(Connection& connection, const mqtt::Subscribe& packet, Then then);
  void begin(std::uint64_t reader);
  // Returns true if the connection had a reader with this subscription.
  bool end(const Connection& connection, std::string_view subscription);
  void forget(const Connection& connection);
  void room_has_grown(const Connection& connection) {
    if (!by_connection_.empty()) [[unlikely]] {
      serve(connection);
    }
  }
  // Ends the readers that have lost their right.
  void authorize_again();

 private:
  struct Reader {
    ConnectionId connection;
    std::string subscription;
    std::uint32_t identifier = 0;
    bool wants_marks = false;
    bool has_begun = false;
    bool has_marked_end = false;
    mqtt::HistoryPosition told = {};  // The client has had this one last.
    Instant marked = Instant::min();
  };
  struct Opening {
    Answers answers;
    Then then;
  };
  struct OfConnection {
    std::vector<std::uint64_t> readers;
    std::optional<Opening> opening;
  };

  [[nodiscard]] bool may_read(const SessionSlot& slot, const mqtt::HistorySubscription& what) const;
  [[nodiscard]] Answer open_one(Connection& connection, Reader reader);
  [[nodiscard]] Answer refusal(const Connection& connection, HistoryFault fault,
                               std::string reason = {});
  void finish_opening(Connection& connection);
  void close(std::uint64_t reader);
  void serve(const Connection& connection);
  void serve(std::uint64_t number);
  void send_messages(SessionSlot& slot, Reader& reader, HistoryCursor& cursor,
                     std::string_view prefix);
  void send_mark(SessionSlot& slot, Reader& reader, const HistoryCursor& cursor,
                 std::string_view prefix);
  [[nodiscard]] HistoryCursor::MaySee may_see_of(const SessionSlot& slot) const;
  [[nodiscard]] bool has_room(const Connection& connection) const;
  // Adds the position to `properties_`, and sends the message with them and with `topic_`.
  void send(SessionSlot& slot, const Reader& reader, mqtt::Publish publish,
            const mqtt::HistoryPosition& position);

  Needs needs_;
  std::map<std::uint64_t, Reader> readers_;  // By the number of the cursor.
  std::map<ConnectionId, OfConnection> by_connection_;
  // These members are reused for each message.
  PublishLayouts layouts_;
  std::string topic_;
  std::string text_;
  Bytes properties_;
};

}  // namespace godwit::front
