// The virtual table `message` has one row, with the fields of the current message.
#pragma once

#include <string_view>

#include "broker/connector/message.h"

struct sqlite3;
struct sqlite3_context;

namespace godwit::selection {

// It points to the message while a statement runs, and outlives the database.
using Current = const connector::Outgoing**;

[[nodiscard]] bool add_message_table(sqlite3* database, Current current);
// Makes a copy of the text the result of a function or column.
void give_text(sqlite3_context* context, std::string_view text);

}  // namespace godwit::selection
