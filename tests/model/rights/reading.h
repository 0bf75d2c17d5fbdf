// This is the model of the rules: a plain reading of their specification. It shares no code with
// the broker, and judges a filter by trying every topic.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

namespace godwit::rights {

using Words = std::vector<std::string>;
using Topic = Words;  // A topic, filter or pattern is the list of its levels.
using Topics = std::vector<Topic>;

struct Line {
  bool allow = false;
  std::string who;   // The lines of a grant are for "everyone".
  std::string what;  // In a grant, "filter" stands for a topic with `eq`.
  Topic pattern;
  std::optional<int> qos = {};  // Only the lines of a grant have these two conditions.
  std::optional<bool> retain = {};
  friend bool operator==(const Line&, const Line&) = default;
};
using Lines = std::vector<Line>;

struct Rules {
  Lines stored = {};
  std::optional<Lines> file = {};
  friend bool operator==(const Rules&, const Rules&) = default;
};

struct Claims {
  Words roles = {};
  std::map<std::string, std::string> attributes = {};
  std::optional<Lines> rules = {};
  bool is_superuser = false;
  bool is_unreadable = false;
  bool binds_client_id = false;
};

enum class Reach { kAll, kSome, kNone };

// A Standing holds everything that the rights of one client depend on, at one moment.
struct Standing {
  std::string user;  // It is empty for an anonymous client.
  std::string client_id;
  Rules rules = {};
  bool has_grant = false;
  Claims claims = {};
  std::string tenant = {};  // It is empty for a client without one. Its mount is this one level.

  // Topics and filters are those of the broker. Says whether the client has a name for one.
  [[nodiscard]] bool can_name(const Topic& topic) const;
  // Returns the text with which the client asks for a topic or filter below its mount.
  [[nodiscard]] std::string name_of(const Topic& topic) const;
  [[nodiscard]] bool may_publish(const Topic& topic, int qos, bool retain = false) const;
  [[nodiscard]] bool may_read(const Topic& topic) const;
  [[nodiscard]] Reach reach(const Topics& topics) const;
  // The topics stand for all that the filter matches.
  [[nodiscard]] bool may_subscribe(const Topic& filter, int qos, const Topics& topics) const;
  [[nodiscard]] bool is_of_gateway() const;
  // Returns the lines of the operator in their order, and those of the grant.
  [[nodiscard]] Lines all_lines() const;
  // Returns the filters that the line's pattern means for this client.
  [[nodiscard]] Topics meanings(const Line& line) const;
};

[[nodiscard]] Topics matching(const Topic& filter, const Topics& topics);
[[nodiscard]] std::string text_of(const Topic& topic);
[[nodiscard]] std::string text_of(const Lines& lines);

}  // namespace godwit::rights
