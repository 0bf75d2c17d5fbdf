#include "broker/cli/ctl/live_views.h"

#include <fmt/chrono.h>
#include <fmt/format.h>
#include <unistd.h>

#include <csignal>
#include <map>

#include "base/encoding/percent.h"
#include "base/os/clocks.h"
#include "broker/cli/common/table_text.h"

namespace godwit::cli {
namespace {

std::string trace_line(const admin::Json& event) {
  const auto milliseconds = event.at("time_ms").get<std::int64_t>();
  return fmt::format("{:%H:%M:%S}.{:03}  {}  {}  {}  {:<8}  {}\n",
                     fmt::gmtime(milliseconds / 1'000), milliseconds % 1'000,
                     cell_of(event, "node"), cell_of(event, "address"), cell_of(event, "client_id"),
                     cell_of(event, "kind"), cell_of(event, "text"));
}

// Rates need the counters of the previous frame.
class TopFrames {
 public:
  std::string nodes(const admin::Json& answer, Instant now) {
    std::vector<TableRow> rows{{"NODE", "READY", "CLIENTS", "SESSIONS", "QUEUED", "IN/S", "OUT/S",
                                "DROPPED/S", "REFUSED/S", "LEADS", "MIB"}};
    std::string notes;
    for (const admin::Json& node : answer.at("items")) {
      TableRow& row =
          rows.emplace_back(row_of(node, "node ready connections sessions queued_messages"));
      admin::Json& before = before_[row.front()];
      for (const char* counter : {"received", "sent", "dropped", "refused"}) {
        row.push_back(rate(node, before, counter, now));
      }
      row.push_back(cell_of(node, "shards_led"));
      row.push_back(std::to_string(node.at("memory_bytes").get<std::uint64_t>() >> 20U));
      before = node;
      for (const admin::Json& alarm : node.at("alarms")) {
        notes += fmt::format("{} {}: {}\n", row.front(), cell_of(alarm, "name"),
                             cell_of(alarm, "detail"));
      }
    }
    for (const admin::Json& away : answer.at("missing")) {
      before_.erase(cell_of(away, "node"));
      notes += fmt::format("{} node_away: {}\n", cell_of(away, "node"), cell_of(away, "reason"));
    }
    last_ = now;
    return layout_.lines_of(rows) + '\n' + (notes.empty() ? "No alarm is in force.\n" : notes);
  }

 private:
  std::string rate(const admin::Json& node, const admin::Json& before, const char* counter,
                   Instant now) const {
    // A node that has restarted counts from 0.
    if (before.is_null() || node.at(counter) < before.at(counter)) {
      return "-";
    }
    return fmt::format("{:.0f}",
                       (node.at(counter).get<double>() - before.at(counter).get<double>()) /
                           std::chrono::duration<double>(now - last_).count());
  }

  std::map<std::string, admin::Json> before_;
  Instant last_;
  TableLayout layout_;
};

std::string top_queues(const RunningNode& node) {
  constexpr std::string_view kColumns = "client_id connected messages bytes dropped";
  const auto queues = node.call("GET", "queues?limit=10");
  if (!queues || queues->at("items").empty()) {
    return (queues ? "No message waits in a queue." : queues.error().text) + '\n';
  }
  std::vector<TableRow> rows{heading_of(kColumns)};
  for (const admin::Json& queue : queues->at("items")) {
    rows.push_back(row_of(queue, kColumns));
  }
  return TableLayout().lines_of(rows);
}

}  // namespace

void follow_trace(const RunningNode& node, const std::string& id, bool as_json, Console& console) {
  constexpr Duration kInterval = std::chrono::milliseconds(100);
  static_cast<void>(std::signal(SIGPIPE, SIG_IGN));  // The trace is stopped if `head` has enough.
  const std::string path = "traces/" + percent_encoded(id);
  bool goes_on = wait_unless_interrupted({});
  fmt::print(stderr, "The trace runs. Times are UTC.\n");
  std::string cursor;
  std::string left_out = "0";
  while (true) {
    const auto events = node.call("GET", path + "?cursor=" + percent_encoded(cursor));
    if (!events) {
      return console.fail_with(events.error());
    }
    console.note_missing(*events);
    std::string lines;
    for (const admin::Json& event : events->at("items")) {
      lines += as_json ? admin::text_of(event) + '\n' : trace_line(event);
    }
    const bool is_printed = console.print(lines);
    left_out = cell_of(*events, "left_out");
    if (events->at("next").is_null() || (!goes_on && (lines.empty() || !is_printed))) {
      break;
    }
    cursor = events->at("next").get<std::string>();
    if (goes_on && !(is_printed && wait_unless_interrupted(kInterval))) {
      goes_on = false;
      static_cast<void>(node.call("DELETE", path));
    }
  }
  if (left_out != "0") {
    fmt::print(stderr, "{} events were left out. --per-second raises the limit.\n", left_out);
  }
}

void show_top(const RunningNode& node, std::uint32_t frames, Console& console) {
  // Finding the longest queues reads every session, so it happens in every fifth frame.
  constexpr std::uint32_t kFramesOfQueues = 5;
  const bool is_terminal = ::isatty(STDOUT_FILENO) != 0;
  TopFrames top;
  std::string queues;
  for (std::uint32_t frame = 0; frames == 0 || frame < frames; ++frame) {
    if (frame > 0 && !wait_unless_interrupted(std::chrono::seconds(1))) {
      return;
    }
    const auto answer = node.call("GET", "nodes");
    if (!answer && (frame == 0 || !is_terminal)) {
      return console.fail_with(answer.error());
    }
    const std::string text =
        answer ? top.nodes(*answer, os::BootClock().now()) : answer.error().text + '\n';
    queues = answer && frame % kFramesOfQueues == 0 ? top_queues(node) : queues;
    // The escape sequence moves the cursor home, and clears the screen.
    const char* const gap = frame > 0 ? "\n" : "";
    if (!console.print(
            fmt::format("{}{}\n{}", is_terminal ? "\x1b[H\x1b[2J" : gap, text, queues))) {
      return;
    }
  }
}

}  // namespace godwit::cli
