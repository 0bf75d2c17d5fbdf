#include "broker/cli/ctl/ctl.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstdio>

#include "base/encoding/base64.h"
#include "base/encoding/percent.h"
#include "base/encoding/plain_text.h"
#include "base/encoding/split.h"
#include "base/encoding/whole_number.h"
#include "base/os/user_file.h"
#include "broker/admin/api/api.h"
#include "broker/cli/common/ask_password.h"
#include "broker/cli/common/table_text.h"
#include "broker/cli/ctl/connector_options.h"
#include "broker/cli/ctl/live_views.h"
#include "broker/cli/ctl/user_import.h"
#include "broker/config/print/report.h"
#include "broker/http/parts.h"
#include "broker/mqtt/text/utf8.h"

namespace godwit::cli {
namespace {

using Arguments = std::map<std::string, std::string>;

bool takes(const admin::Route& route, std::string_view name) {
  return std::ranges::count(route.parameters, name, &admin::Parameter::name) > 0;
}

// Adds the password, the options or the payload, which may come from standard input.
Result<void> complete_arguments(const CtlCommand& command, Arguments& arguments) {
  if (takes(*command.route, "password")) {
    const auto password =
        command.from_standard_input ? read_password_line(0) : ask_password_twice();
    if (!password) {
      return fail(password.error());
    }
    arguments["password"] = as_text(password->view());
  } else if (takes(*command.route, "options")) {
    auto options = read_connector_options(
        command.from_standard_input ? "/dev/stdin" : command.options_file, command.options);
    if (!options) {
      return fail(options.error());
    }
    arguments["options"] = *std::move(options);
  } else if (command.from_standard_input) {
    auto payload = os::read_file("/dev/stdin", admin::Api::kBodyBytesMax / 2);
    if (!payload || arguments.contains("payload")) {
      return fail(payload ? Error{"give the payload or --stdin, not both"} : payload.error());
    }
    arguments["payload"] = *std::move(payload);
  }
  if (arguments.contains("payload") && arguments["encoding"] != "base64") {
    arguments["payload"] = to_base64(as_bytes(arguments["payload"]));
    arguments["encoding"] = "base64";
  }
  for (const auto& [name, text] : arguments) {
    if (mqtt::find_invalid_utf8(text)) {
      return fail(Error{name + ": must be UTF-8"});
    }
  }
  return {};
}

// A proxy may decode a path, and then take a character of it for a separator.
bool survives_in_path(std::string_view text) {
  return !text.empty() && text != "." && text != ".." && std::ranges::all_of(text, [](char letter) {
    return letter > ' ' && letter <= '~' && !std::string_view("/\\%?#;").contains(letter);
  });
}

// The node checks the values.
Result<admin::Json, ApiFailure> send_route(const RunningNode& node, const admin::Route& route,
                                           const Arguments& arguments) {
  using enum admin::Parameter::Type;
  constexpr std::size_t kQueryTextBytesMax = 512;  // A longer text travels in the body.
  std::string path(route.path);
  std::string query;
  admin::Json body = admin::Json::object();
  for (const admin::Parameter& parameter : route.parameters) {
    const auto given = arguments.find(std::string(parameter.name));
    if (given == arguments.end()) {
      continue;
    }
    const auto& [name, text] = *given;
    const admin::Route::Place place = route.place_of(parameter);
    const std::string pair = place == admin::Route::Place::kBody
                                 ? ""
                                 : (query.empty() ? '?' : '&') + name + '=' + percent_encoded(text);
    if (place == admin::Route::Place::kPath) {
      // A node of 0.2.0 knows only the path, so that is used wherever it is safe.
      const bool fits = node.is_local() || survives_in_path(text);
      path.replace(path.find('{' + name + '}'), name.size() + 2,
                   fits ? percent_encoded(text) : http::kInQuery);
      query += fits ? "" : pair;
    } else if (place == admin::Route::Place::kQuery && text.size() <= kQueryTextBytesMax) {
      query += pair;
    } else if (parameter.type == kObject) {
      body[name] = admin::parse_json(text).value_or(admin::Json(text));
    } else if (parameter.type == kFlag) {
      body[name] = text == "true";
    } else if (const auto number = whole_number(text); number && parameter.type == kNumber) {
      body[name] = *number;
    } else {
      body[name] = text;
    }
  }
  return node.call(route.method, path + query, body);
}

// A Listing collects the items of a list, and returns them piece by piece as JSON or as a table.
class Listing {
 public:
  Listing(std::string_view columns, bool is_json) : columns_(columns), is_json_(is_json) {}

  void add(const admin::Json& item) {
    if (is_json_) {
      json_ += (count_ == 0 ? "\n" : ",\n") + admin::text_of(item);
    } else {
      rows_.push_back(row_of(item, columns_));
    }
    ++count_;
  }
  void end(bool is_cut, const admin::Json& missing) {
    json_ += fmt::format("],\n\"more\":{},\"missing\":{}}}\n", is_cut, admin::text_of(missing));
  }
  [[nodiscard]] std::string take_text() {
    taken_ = count_;
    return is_json_ ? std::exchange(json_, {}) : layout_.lines_of(std::exchange(rows_, {}));
  }
  [[nodiscard]] std::uint64_t count() const { return count_; }
  [[nodiscard]] std::uint64_t waiting() const { return count_ - taken_; }

 private:
  const std::string_view columns_;
  const bool is_json_;
  TableLayout layout_;
  std::vector<TableRow> rows_{heading_of(columns_)};
  std::string json_ = R"({"items":[)";
  std::uint64_t count_ = 0;
  std::uint64_t taken_ = 0;
};

// Prints page after page, so that memory does not grow with the list.
void print_pages(const RunningNode& node, const CtlCommand& command, Arguments arguments,
                 Console& console) {
  constexpr std::uint64_t kPageMax = 1'000;
  const auto given = whole_number(arguments.emplace("limit", "100").first->second);
  if (!given) {
    return console.fail_with({"--limit: must be a whole number", 400});
  }
  const std::uint64_t limit = *given == 0 ? UINT64_MAX : *given;
  Listing listing(command.route->columns, command.json);
  bool has_more = true;
  while (has_more && listing.count() < limit) {
    if (listing.waiting() >= kPageMax && !console.print(listing.take_text())) {
      return;
    }
    arguments["limit"] = std::to_string(std::min(limit - listing.count(), kPageMax));
    const auto page = send_route(node, *command.route, arguments);
    if (!page) {
      return console.fail_with(page.error());
    }
    console.note_missing(*page);
    for (const admin::Json& item : page->at("items")) {
      listing.add(item);
    }
    has_more = !page->at("next").is_null();
    arguments["cursor"] = has_more ? page->at("next").get<std::string>() : "";
  }
  listing.end(has_more, console.missing());
  if (console.print(listing.take_text()) && has_more && !command.json) {
    fmt::print(stderr, "There may be more. --limit 0 lists all.\n");
  }
}

// The node deletes for some seconds at a time.
Result<admin::Json, ApiFailure> delete_until_done(const RunningNode& node,
                                                  const admin::Route& route, Arguments arguments) {
  for (std::uint64_t deleted = 0;;) {
    auto answer = send_route(node, route, arguments);
    if (!answer) {
      return answer;
    }
    deleted += answer->at("deleted").get<std::uint64_t>();
    if (answer->at("next").is_null()) {
      (*answer)["deleted"] = deleted;
      return answer;
    }
    arguments["cursor"] = answer->at("next").get<std::string>();
    fmt::print(stderr, "{} are deleted so far.\n", deleted);
  }
}

// Each answer about dead letters has the sums since the first request.
Result<admin::Json, ApiFailure> sweep_until_done(const RunningNode& node, const admin::Route& route,
                                                 Arguments arguments) {
  auto answer = send_route(node, route, arguments);
  while (answer && !answer->at("next").is_null()) {
    fmt::print(stderr, "{}\n", cell_of(*answer, "message"));
    arguments["cursor"] = answer->at("next").get<std::string>();
    answer = send_route(node, route, arguments);
  }
  return answer;
}

Result<admin::Json, ApiFailure> clear_until_done(const RunningNode& node, const admin::Route& route,
                                                 const Arguments& arguments) {
  Arguments in_steps = arguments;
  in_steps["cursor"] = "start";
  const auto answer = sweep_until_done(node, route, std::move(in_steps));
  // A node before 0.4.0 knows no steps. Its success also means that the queue is empty.
  return !answer && answer.error().status == 400 ? send_route(node, route, arguments) : answer;
}

Result<admin::Json, ApiFailure> send_until_done(const RunningNode& node, const admin::Route& route,
                                                const Arguments& arguments) {
  if (route.command == "retained delete") {
    return delete_until_done(node, route, arguments);
  }
  if (route.command == "queues clear") {
    return clear_until_done(node, route, arguments);
  }
  return takes(route, "cursor") ? sweep_until_done(node, route, arguments)
                                : send_route(node, route, arguments);
}

std::string answer_for_people(const admin::Route& route, admin::Json answer) {
  if (answer.contains("message")) {
    std::string text = cell_of(answer, "message") + '\n';
    for (const admin::Json& what : answer.value("remains", admin::Json::array())) {
      text += "  Remaining: " + printable(what.get<std::string>()) + '\n';
    }
    return text;
  }
  if (answer.contains("toml")) {
    std::string text;
    for (const auto line : split(answer.at("toml").get_ref<const std::string&>(), '\n')) {
      text += printable(line) + '\n';
    }
    return text;
  }
  answer.erase("next");
  std::string text = fields_of(answer);
  if (!route.columns.empty()) {
    std::vector<TableRow> rows{heading_of(route.columns)};
    for (const admin::Json& item : answer.at("items")) {
      rows.push_back(row_of(item, route.columns));
    }
    text += (text.empty() ? "" : "\n") + TableLayout().lines_of(rows);
  }
  return text;
}

void print_drawn_token(const RunningNode& node, const CtlCommand& command, Console& console) {
  const auto route = std::ranges::find(admin::routes(), "users/{name}/token", &admin::Route::path);
  const auto answer = send_route(node, *route, command.arguments);
  if (!answer) {
    return console.fail_with(answer.error());
  }
  console.note_missing(*answer);
  console.print(
      (command.json ? admin::text_of(*answer) : printable(answer->at("token").get<std::string>())) +
      '\n');
}

void run_route(const RunningNode& node, const CtlCommand& command, Console& console) {
  const admin::Route& route = *command.route;
  Arguments arguments = command.arguments;
  if (const auto completed = complete_arguments(command, arguments); !completed) {
    return console.fail_with({completed.error().text, 400});
  }
  if (takes(route, "cursor") && route.method == "GET") {
    return print_pages(node, command, std::move(arguments), console);
  }
  const auto answer = send_until_done(node, route, arguments);
  if (!answer) {
    return console.fail_with(answer.error());
  }
  console.note_missing(*answer);
  if (route.command == "trace") {
    return follow_trace(node, answer->at("id").get<std::string>(), command.json, console);
  }
  console.print(command.json ? admin::text_of(*answer) + '\n' : answer_for_people(route, *answer));
  if (route.command == "dead retry" && answer->at("failed") != 0) {
    console.fail_with({"some of the chosen letters were not given back."});
  }
  for (const admin::Json& item : answer->value("items", admin::Json::array())) {
    if (cell_of(item, "reload.applied") == "no") {
      console.fail_with({"node " + cell_of(item, "node") + " keeps its earlier configuration."});
      for (const admin::Json& what :
           item.at("reload").value("still_in_force", admin::Json::array())) {
        fmt::print(stderr, "  Still in force are {}\n", printable(what.get<std::string>()));
      }
    }
  }
}

}  // namespace

int run_command(const CtlCommand& command) {
  const auto node = RunningNode::find(command.sources, command.directory, command.remote);
  if (!node) {
    return config::report(node.error());
  }
  Console console;
  try {
    if (command.route == nullptr) {
      show_top(*node, command.frames, console);
    } else if (command.draws_token) {
      print_drawn_token(*node, command, console);
    } else if (command.route->command == "users import") {
      import_users(*node, command, console);
    } else {
      run_route(*node, command, console);
    }
  } catch (const admin::Json::exception&) {
    console.fail_with({"the answer is not that of a Godwit node"});
  }
  return console.exit_code();
}

}  // namespace godwit::cli
