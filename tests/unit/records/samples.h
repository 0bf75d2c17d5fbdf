// These functions return a sample of each command and each row, for the tests of their encoding.
#pragma once

#include <string>
#include <utility>
#include <vector>

#include "base/bytes.h"
#include "broker/records/commands/command.h"
#include "broker/records/peers/peer_batch.h"
#include "broker/records/rows/row.h"

namespace godwit::records {

[[nodiscard]] LaneId some_lane();
[[nodiscard]] std::string some_message();  // Two records.
[[nodiscard]] std::string one_message();
// Returns every kind of command, with and without its optional fields.
[[nodiscard]] std::vector<Command> some_commands();
// Returns a peer batch with every possible field. Its last answer is a delivery.
[[nodiscard]] PeerBatch some_peer_batch();
[[nodiscard]] SessionRow some_session();
// Returns a session that is still reading retained messages.
[[nodiscard]] SessionRow some_session_that_reads();
[[nodiscard]] SessionRow some_session_taken_over();
[[nodiscard]] QueuePage some_page();
[[nodiscard]] WindowRow some_window_row();

// Returns all samples above as bytes, by name. tests/data/golden holds the same bytes.
[[nodiscard]] std::vector<std::pair<std::string, Bytes>> all_samples();

}  // namespace godwit::records
