#include "broker/connector/selection/selection.h"

#include <fmt/format.h>
#include <sqlite3.h>

#include <algorithm>
#include <mutex>
#include <shared_mutex>
#include <string>
#include <utility>
#include <vector>

#include "base/os/clocks.h"
#include "broker/connector/field.h"
#include "broker/connector/selection/functions.h"
#include "broker/connector/selection/message_table.h"
#include "broker/mqtt/text/topic.h"

namespace godwit::selection {
namespace {

using connector::Shape;

constexpr int kStepsPerCheck = 100;
constexpr int kStepsMax = 100'000;
// Steps do not bound one function. This is time of the processor, so a busy machine changes
// nothing.
constexpr std::chrono::milliseconds kWorkMax(100);
constexpr std::size_t kColumnsMax = 64;
constexpr sqlite3_int64 kHeapBytesMax = sqlite3_int64{256} << 20U;  // All statements share it.
constexpr const char* kFileSystemName = "godwit";

// SQLite has one heap and one clock for the whole process.
// NOLINTBEGIN(cppcoreguidelines-avoid-non-const-global-variables)
thread_local std::uint64_t current_milliseconds = 0;  // `now` stands for the message's time.
thread_local bool lacks_memory = false;
std::shared_mutex heap_users;
// NOLINTEND(cppcoreguidelines-avoid-non-const-global-variables)

// One statement may fill the heap of all. So what fails for memory runs again while no other does.
template <class Work>
auto in_shared_heap(const Work& work) {
  lacks_memory = false;
  std::shared_lock beside_others(heap_users);
  auto result = work();
  beside_others.unlock();
  if (result || !lacks_memory) {
    return result;
  }
  const std::scoped_lock alone(heap_users);
  return work();
}

// This file system opens nothing, whatever the authorizer may overlook.
void register_file_system() {
  static sqlite3_vfs own = [] {
    sqlite3_hard_heap_limit64(kHeapBytesMax);
    sqlite3_vfs changed = *sqlite3_vfs_find(nullptr);
    changed.zName = kFileSystemName;
    changed.xOpen = [](sqlite3_vfs*, const char*, sqlite3_file* file, int, int*) {
      file->pMethods = nullptr;
      return SQLITE_CANTOPEN;
    };
    changed.xDelete = [](sqlite3_vfs*, const char*, int) { return SQLITE_IOERR_DELETE; };
    changed.xDlOpen = [](sqlite3_vfs*, const char*) -> void* { return nullptr; };
    changed.xCurrentTimeInt64 = [](sqlite3_vfs*, sqlite3_int64* julian_milliseconds) {
      constexpr sqlite3_int64 kJulian1970 = 210'866'760'000'000;
      *julian_milliseconds = kJulian1970 + static_cast<sqlite3_int64>(current_milliseconds);
      return SQLITE_OK;
    };
    return changed;
  }();
  [[maybe_unused]] static const int kCode = sqlite3_vfs_register(&own, 0);
}

class Statement final : public connector::Selection {
 public:
  explicit Statement(std::size_t bytes_max) : bytes_max_(bytes_max) {}

  Result<void> prepare(const std::string& text) {
    if (auto opened = open(); !opened) {
      return opened;
    }
    const char* rest = nullptr;
    statement_.reset(compiled(text.c_str(), &rest));
    if (statement_ == nullptr) {
      return fail(Error{!denial_.empty()                                ? denial_
                        : sqlite3_errcode(database_.get()) != SQLITE_OK ? error_text()
                                                                        : "it has no statement"});
    }
    const Compiled second(compiled(rest, nullptr), &sqlite3_finalize);
    sqlite3_stmt* first = statement_.get();
    if (second != nullptr || sqlite3_errcode(database_.get()) != SQLITE_OK || text.contains('\0') ||
        sqlite3_stmt_readonly(first) == 0 || sqlite3_stmt_isexplain(first) != 0 ||
        sqlite3_bind_parameter_count(first) > 0) {
      return fail(Error{"it must be one SELECT, without parameters"});
    }
    for (int column = 0; column < sqlite3_column_count(first); ++column) {
      names_.emplace_back(sqlite3_column_name(first, column));
      if (std::ranges::count(names_, names_.back()) > 1) {
        return fail(Error{fmt::format("it has two columns with the name `{}`", names_.back())});
      }
    }
    sqlite3_limit(database_.get(), SQLITE_LIMIT_LENGTH, static_cast<int>(bytes_max_));
    sqlite3_progress_handler(database_.get(), kStepsPerCheck, &must_stop, this);
    return {};
  }

  [[nodiscard]] bool has_column(std::string_view name) const {
    return std::ranges::count(names_, name) > 0;
  }

  Result<std::optional<Shape>> run(const connector::Outgoing& message) override {
    current_ = &message;
    current_milliseconds = message.time_milliseconds;
    auto row = in_shared_heap([&] {
      steps_ = 0;
      auto result = only_row();
      sqlite3_reset(statement_.get());
      return result;
    });
    current_ = nullptr;
    if (!row) {
      return fail(Error{"select: " + row.error().text});
    }
    return row;
  }

 private:
  using Compiled = std::unique_ptr<sqlite3_stmt, int (*)(sqlite3_stmt*)>;

  Result<void> open() {
    register_file_system();
    sqlite3* database = nullptr;
    const int code = sqlite3_open_v2(":memory:", &database,
                                     SQLITE_OPEN_READWRITE | SQLITE_OPEN_NOMUTEX, kFileSystemName);
    database_.reset(database);
    // The authorizer would refuse what the first use of a virtual table does.
    if (code != SQLITE_OK || !add_message_table(database, &current_) ||
        !add_functions(database, &current_) ||
        sqlite3_exec(database,
                     "pragma temp_store = memory; "
                     "select 1 from message, json_each('1'), json_tree('1') where 0",
                     nullptr, nullptr, nullptr) != SQLITE_OK) {
      return fail(Error{error_text()});
    }
    sqlite3_db_config(database, SQLITE_DBCONFIG_DQS_DML, 0, nullptr);
    sqlite3_limit(database, SQLITE_LIMIT_COLUMN, kColumnsMax);
    sqlite3_limit(database, SQLITE_LIMIT_LIKE_PATTERN_LENGTH, 256);
    sqlite3_limit(database, SQLITE_LIMIT_EXPR_DEPTH, 100);
    sqlite3_limit(database, SQLITE_LIMIT_VDBE_OP, 25'000);
    sqlite3_limit(database, SQLITE_LIMIT_ATTACHED, 0);
    allow_only_reading(database, &denial_);
    return {};
  }

  sqlite3_stmt* compiled(const char* text, const char** rest) {
    sqlite3_stmt* statement = nullptr;
    sqlite3_prepare_v3(database_.get(), text, -1, SQLITE_PREPARE_PERSISTENT, &statement, rest);
    return statement;
  }

  // SQLite counts on from the last message, so the first call may come after any step.
  static int must_stop(void* self) {
    auto& its = *static_cast<Statement*>(self);
    its.steps_ += kStepsPerCheck;
    if (its.steps_ == kStepsPerCheck) {
      its.since_ = os::thread_time();
      return 0;
    }
    return its.steps_ > kStepsMax || os::thread_time() - its.since_ > kWorkMax ? 1 : 0;
  }

  [[nodiscard]] std::string error_text() const {
    lacks_memory = sqlite3_errcode(database_.get()) == SQLITE_NOMEM;
    switch (sqlite3_errcode(database_.get())) {
      case SQLITE_INTERRUPT:
        return fmt::format("it needs more than {} steps or {} ms", kStepsMax, kWorkMax.count());
      case SQLITE_TOOBIG:
        return fmt::format("a value has more than the {} bytes of select_bytes_max", bytes_max_);
      default:
        return sqlite3_errmsg(database_.get());
    }
  }

  Result<std::optional<Shape>> only_row() {
    int code = sqlite3_step(statement_.get());
    if (code != SQLITE_ROW) {
      return code == SQLITE_DONE ? Result<std::optional<Shape>>() : fail(Error{error_text()});
    }
    auto shape = read_row();
    if (sqlite3_errcode(database_.get()) == SQLITE_NOMEM) {
      return fail(Error{error_text()});  // A column may have been read as empty.
    }
    if (!shape) {
      return fail(shape.error());
    }
    code = sqlite3_step(statement_.get());
    if (code != SQLITE_DONE) {
      return fail(Error{code == SQLITE_ROW ? "it returns more than one row" : error_text()});
    }
    return *std::move(shape);
  }

  [[nodiscard]] std::optional<std::string> value_in(int column) const {
    if (sqlite3_column_type(statement_.get(), column) == SQLITE_NULL) {
      return std::nullopt;
    }
    const auto* bytes = static_cast<const char*>(sqlite3_column_blob(statement_.get(), column));
    const auto size = static_cast<std::size_t>(sqlite3_column_bytes(statement_.get(), column));
    return size == 0 ? std::string() : std::string(bytes, size);
  }

  [[nodiscard]] Result<Shape> read_row() const {
    constexpr mqtt::CodecLimits kAnyTopic{.topic_levels_max = UINT16_MAX};
    Shape shape;
    std::size_t bytes = 0;
    int column = 0;
    for (const std::string& name : names_) {
      auto value = value_in(column++);
      bytes += value ? value->size() : 0;
      if (name != "topic" && name != "payload") {
        shape.columns.push_back({name, std::move(value)});
      } else if (!value) {
        return fail(Error{fmt::format("its column {} is NULL", name)});
      } else {
        (name == "topic" ? shape.topic : shape.payload) = std::move(value);
      }
    }
    if (bytes > 2 * bytes_max_) {
      return fail(Error{"its row has more than twice select_bytes_max"});
    }
    if (const auto error =
            shape.topic ? mqtt::TopicName::check(*shape.topic, kAnyTopic) : std::nullopt) {
      return fail(Error{fmt::format("its column topic is no topic: {}", mqtt::explain(*error))});
    }
    return shape;
  }

  const std::size_t bytes_max_;
  const connector::Outgoing* current_ = nullptr;
  std::string denial_;
  std::unique_ptr<sqlite3, int (*)(sqlite3*)> database_{nullptr, &sqlite3_close};
  Compiled statement_{nullptr, &sqlite3_finalize};
  std::vector<std::string> names_;
  int steps_ = 0;
  std::chrono::nanoseconds since_{};
};

}  // namespace

Result<std::unique_ptr<connector::Selection>, outbound::Flaw> compile(
    const connector::Definition& definition) {
  if (definition.select.empty()) {
    return nullptr;
  }
  std::unique_ptr<Statement> statement;
  const auto prepared = in_shared_heap([&] {
    statement = std::make_unique<Statement>(definition.select_bytes_max);
    return statement->prepare(definition.select);
  });
  if (!prepared) {
    return fail(outbound::Flaw{"select", "is refused: " + prepared.error().text});
  }
  std::vector<std::string> fields = definition.parameters;
  fields.push_back(definition.key);
  for (const std::string& text : fields) {
    const auto field = connector::parse_field(text);
    if (field && field->part == connector::Field::Part::kColumn &&
        (!statement->has_column(field->name) || field->name == "topic" ||
         field->name == "payload")) {
      return fail(outbound::Flaw{"select", fmt::format("has no further column for `{}`", text)});
    }
  }
  return statement;
}

}  // namespace godwit::selection
