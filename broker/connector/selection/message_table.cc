#include "broker/connector/selection/message_table.h"

#include <sqlite3.h>

#include <string>

#include "broker/connector/field.h"
#include "broker/mqtt/text/utf8.h"

namespace godwit::selection {
namespace {

using Part = connector::Field::Part;

// The columns before the levels are in the order of Field::Part.
constexpr const char* kColumns =
    "create table message (id text, time integer, topic text, payload, qos integer, "
    "retain integer, content_type text, level1 text, level2 text, level3 text, level4 text, "
    "level5 text, level6 text, level7 text, level8 text)";

struct Table : sqlite3_vtab {
  Current current = nullptr;
};

struct Cursor : sqlite3_vtab_cursor {
  bool is_past = false;
};

int connect_table(sqlite3* database, void* current, sqlite3_vtab** table) {
  const int code = sqlite3_declare_vtab(database, kColumns);
  if (code == SQLITE_OK) {
    *table = new Table{{}, static_cast<Current>(current)};
  }
  return code;
}

int read_column(sqlite3_vtab_cursor* cursor, sqlite3_context* context, int column) {
  constexpr int kFirstLevel = static_cast<int>(Part::kLevel);
  const connector::Outgoing& message = **static_cast<Table*>(cursor->pVtab)->current;
  const connector::Field field{
      .part = column < kFirstLevel ? static_cast<Part>(column) : Part::kLevel,
      .level = static_cast<std::uint32_t>(column - kFirstLevel + 1)};
  std::string scratch;
  if (field.part == Part::kTime) {
    sqlite3_result_int64(context, static_cast<sqlite3_int64>(message.time_milliseconds));
  } else if (field.part == Part::kQos) {
    sqlite3_result_int(context, message.publish.qos == mqtt::Qos::kAtMostOnce ? 0 : 1);
  } else if (field.part == Part::kRetain) {
    sqlite3_result_int(context, message.publish.retain ? 1 : 0);
  } else if (const auto value = connector::value_of(field, message, scratch); !value) {
    sqlite3_result_null(context);
  } else if (field.part == Part::kPayload && mqtt::find_invalid_utf8(*value)) {
    sqlite3_result_blob64(context, value->data(), value->size(), SQLITE_STATIC);
  } else {
    give_text(context, *value);
  }
  return SQLITE_OK;
}

sqlite3_module message_module() {
  sqlite3_module module{};
  module.xConnect = [](sqlite3* database, void* current, int, const char* const*,
                       sqlite3_vtab** table,
                       char**) { return connect_table(database, current, table); };
  module.xDisconnect = [](sqlite3_vtab* table) {
    delete static_cast<Table*>(table);
    return SQLITE_OK;
  };
  module.xBestIndex = [](sqlite3_vtab*, sqlite3_index_info* plan) {
    plan->estimatedCost = 1;
    plan->estimatedRows = 1;
    return SQLITE_OK;
  };
  module.xOpen = [](sqlite3_vtab*, sqlite3_vtab_cursor** cursor) {
    *cursor = new Cursor{};
    return SQLITE_OK;
  };
  module.xClose = [](sqlite3_vtab_cursor* cursor) {
    delete static_cast<Cursor*>(cursor);
    return SQLITE_OK;
  };
  module.xFilter = [](sqlite3_vtab_cursor* cursor, int, const char*, int, sqlite3_value**) {
    static_cast<Cursor*>(cursor)->is_past = false;
    return SQLITE_OK;
  };
  module.xNext = [](sqlite3_vtab_cursor* cursor) {
    static_cast<Cursor*>(cursor)->is_past = true;
    return SQLITE_OK;
  };
  module.xEof = [](sqlite3_vtab_cursor* cursor) {
    return static_cast<Cursor*>(cursor)->is_past ? 1 : 0;
  };
  module.xColumn = &read_column;
  module.xRowid = [](sqlite3_vtab_cursor*, sqlite3_int64* row) {
    *row = 1;
    return SQLITE_OK;
  };
  return module;
}

}  // namespace

bool add_message_table(sqlite3* database, Current current) {
  static const sqlite3_module kModule = message_module();
  return sqlite3_create_module(database, "message", &kModule, current) == SQLITE_OK;
}

void give_text(sqlite3_context* context, std::string_view text) {
  sqlite3_result_text64(context, text.empty() ? "" : text.data(), text.size(), SQLITE_TRANSIENT,
                        SQLITE_UTF8);
}

}  // namespace godwit::selection
