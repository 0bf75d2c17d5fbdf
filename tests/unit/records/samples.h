// One of each command and each row, for the tests of their bytes.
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
// Every kind of command, with and without what is optional.
[[nodiscard]] std::vector<Command> some_commands();
// With all that can be in it; a delivery is the last answer.
[[nodiscard]] PeerBatch some_peer_batch();
[[nodiscard]] SessionRow some_session();
// Retained messages are on their way to it.
[[nodiscard]] SessionRow some_session_that_reads();
[[nodiscard]] SessionRow some_session_taken_over();
[[nodiscard]] QueuePage some_page();
[[nodiscard]] WindowRow some_window_row();

// Everything above as bytes, by name; what tests/data/golden holds.
[[nodiscard]] std::vector<std::pair<std::string, Bytes>> all_samples();

}  // namespace godwit::records
