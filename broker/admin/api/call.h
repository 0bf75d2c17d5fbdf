// A handler of the administration is a function from a Call to a struct or a Problem. It runs on a
// thread that may block, so it asks the nodes one step after the other.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "broker/admin/agent/agent.h"
#include "broker/admin/agent/json_values.h"
#include "broker/admin/api/route.h"
#include "broker/admin/handlers.h"

namespace godwit::admin {

// A change that a majority has not confirmed after this time is reported as unconfirmed.
inline constexpr Duration kChangeTime = std::chrono::seconds(8);

// Another node has this long for its answer. It is a little more than a visit there may take.
inline constexpr Duration kAnswerTime = std::chrono::seconds(3);

// This node's part is not in the answer.
struct Missing {
  std::string node;
  std::string reason;
};
GODWIT_FIELDS(Missing, node, reason);

struct Done {
  std::string message;
  std::vector<Missing> missing = {};
};
GODWIT_FIELDS(Done, message, missing);

template <class Item>
struct Page {
  std::vector<Item> items;
  std::optional<std::string> next;  // This is the cursor of the next page. That may be empty.
  std::vector<Missing> missing;
};
template <class Item>
struct Fields<Page<Item>> {
  static constexpr std::string_view kName = {};
  template <class Self, class Visit>
  static void each(Self& self, const Visit& visit) {
    GODWIT_FIELD(items) GODWIT_FIELD(next) GODWIT_FIELD(missing)
  }
};

template <class Reply>
struct Gathered {
  std::vector<std::pair<std::string, Reply>> replies;  // Each has the name of its node.
  std::vector<Missing> missing;
  bool is_gone = false;      // A node has reported the problem kGone.
  bool has_problem = false;  // A missing node has answered, with any problem.
};

class Call {
 public:
  Call(Agent& agent, const Operator& who, const Json& arguments)
      : agent_(agent), who_(who), arguments_(arguments) {}

  // Waits until this node has all that was acknowledged before, if the route needs that. Without a
  // confirmation a change fails, and a read goes on with the note of `note_if_behind`.
  [[nodiscard]] Outcome<void> catch_up(const Route& route);
  // With Route::shard_by, this holds only for that shard.
  [[nodiscard]] bool has_caught_up() const { return has_caught_up_.value_or(false); }

  [[nodiscard]] const Operator& who() const { return who_; }
  [[nodiscard]] bool has(const char* name) const { return arguments_.contains(name); }
  // These return an empty text, 0 or false for an argument that is not given.
  [[nodiscard]] std::string text(const char* name) const { return arguments_.value(name, ""); }
  [[nodiscard]] std::uint32_t number(const char* name) const { return arguments_.value(name, 0U); }
  [[nodiscard]] std::uint64_t long_number(const char* name) const {
    return arguments_.value(name, std::uint64_t{0});
  }
  [[nodiscard]] bool flag(const char* name) const { return arguments_.value(name, false); }

  [[nodiscard]] Host& host() const { return agent_.host(); }
  [[nodiscard]] Visits& visits() const { return agent_.visits(); }
  [[nodiscard]] std::string own_name() const { return agent_.own_name(); }
  [[nodiscard]] std::mutex& letters_mutex() const { return agent_.letters_mutex(); }

  // Asks all nodes at once, or only the node of this name.
  template <class Question>
  [[nodiscard]] Gathered<typename Question::Reply> ask(const Question& question,
                                                       const std::string& only = {},
                                                       Duration time = kAnswerTime) const {
    const Gathered<std::string> texts =
        exchange({std::string(Fields<Question>::kName), text_of(json_of(question))}, only, time);
    Gathered<typename Question::Reply> all{{}, texts.missing, texts.is_gone, texts.has_problem};
    for (const auto& [node, answer] : texts.replies) {
      if (auto reply = parse_as<typename Question::Reply>(answer)) {
        all.replies.emplace_back(node, *std::move(reply));
      } else {
        all.missing.push_back({node, "Its answer cannot be read."});
      }
    }
    return all;
  }

  // Returns the argument `node`, if it is empty or names a member.
  [[nodiscard]] Outcome<std::string> chosen_node() const;
  // Returns the argument `filter`, below the mount of the argument `tenant` if that is given.
  [[nodiscard]] Outcome<std::string> filter_in_tenant() const;
  // Adds a note if this node's replicas may be behind the cluster.
  void note_if_behind(std::vector<Missing>& missing) const;
  // Returns when no node can run the first release any more, which would not know the change.
  [[nodiscard]] Outcome<void> raise_level() const;
  // Refuses a feature above the level. A rise ends the way back, so it is left to the operator.
  [[nodiscard]] Outcome<void> require(membership::Feature feature) const;
  // Returns the text that the argument `cursor` stands for; it is empty for the first page.
  [[nodiscard]] Outcome<std::string> cursor() const;
  template <class Cursor>
  [[nodiscard]] Outcome<Cursor> cursor_as() const {
    const auto given = cursor();
    const auto parsed = given ? parse_as<Cursor>(given->empty() ? "{}" : *given) : std::nullopt;
    return parsed ? Outcome<Cursor>(*parsed) : bad_cursor();
  }

 private:
  [[nodiscard]] bool is_ready() const;
  [[nodiscard]] std::optional<ShardId> only_shard(const Route& route) const;
  [[nodiscard]] Gathered<std::string> exchange(const Envelope& question, const std::string& only,
                                               Duration time) const;
  [[nodiscard]] static std::unexpected<Problem> bad_cursor();

  Agent& agent_;
  const Operator& who_;
  const Json& arguments_;
  std::optional<bool> has_caught_up_;  // It is empty if the route does not wait.
  std::string why_behind_;
};

// Returns a cursor that needs no escapes in a query.
[[nodiscard]] std::string cursor_for(std::string_view text);
// Returns the cursor that Call::cursor_as reads.
template <HasFields Cursor>
[[nodiscard]] std::string cursor_for(const Cursor& cursor) {
  return cursor_for(text_of(json_of(cursor)));
}
// Returns a sentence for each missing node, each after a blank.
[[nodiscard]] std::string sentences_about(const std::vector<Missing>& missing);

// A handler that returns a Response sends bytes, and no JSON.
struct Handler {
  Outcome<Response> (*respond)(const Call& call);
  Json (*schema)(Json& components);
};

template <auto Function>
struct HandlerOf {
  using Value = typename decltype(Function(std::declval<const Call&>()))::value_type;
  static Outcome<Response> respond(const Call& call) {
    auto value = Function(call);
    if constexpr (std::is_same_v<Value, Response>) {
      return value;
    } else if (!value) {
      return fail(std::move(value.error()));
    } else {
      return Response{200, "application/json", text_of(json_of(*value)) + '\n'};
    }
  }
  static Json schema(Json& components) {
    if constexpr (std::is_same_v<Value, Response>) {
      return {};
    } else {
      return schema_of<Value>(components);
    }
  }
};
template <auto Function>
inline constexpr Handler kHandler{&HandlerOf<Function>::respond, &HandlerOf<Function>::schema};

inline constexpr Parameter kClientParameter{
    .name = "client_id", .help = "The client id", .is_required = true};
inline constexpr Parameter kTopicParameter{"topic", Parameter::Type::kTopic, "The topic name",
                                           true};
inline constexpr Parameter kLimitParameter{.name = "limit",
                                           .type = Parameter::Type::kNumber,
                                           .help = "The most items to list",
                                           .min = 1,
                                           .max = 1'000,
                                           .fallback = 100};
inline constexpr Parameter kCursorParameter{.name = "cursor",
                                            .help = "The field `next` of the previous page"};
inline constexpr Parameter kNodeParameter{.name = "node",
                                          .help = "Only the node with this address"};
inline constexpr Parameter kTenantParameter{
    .name = "tenant", .help = "Only those of this tenant", .max = tenancy::kNameBytesMax};
inline constexpr std::string_view kNoSuchTenant = "No tenant has this name.";
inline constexpr Parameter kPayloadBytesParameter{.name = "payload_bytes",
                                                  .type = Parameter::Type::kNumber,
                                                  .help = "The most bytes to show of each payload",
                                                  .max = 4'096,
                                                  .fallback = 64};

}  // namespace godwit::admin
