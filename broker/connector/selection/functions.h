// These are the functions that Godwit adds to SQLite, and the rules for what a statement may use.
#pragma once

#include <string>

#include "broker/connector/selection/message_table.h"

namespace godwit::selection {

[[nodiscard]] bool add_functions(sqlite3* database, Current current);
// A statement that is refused leaves the reason in `denial`, which outlives the database.
void allow_only_reading(sqlite3* database, std::string* denial);

}  // namespace godwit::selection
