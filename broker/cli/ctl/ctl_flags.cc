// `godwit ctl`. Its subcommands are made from the routes of the administration.

#include <algorithm>
#include <array>
#include <deque>
#include <utility>

#include "base/check.h"
#include "base/encoding/split.h"
#include "broker/cli/common/flags.h"
#include "broker/cli/ctl/cluster_change.h"
#include "broker/cli/ctl/ctl.h"
#include "broker/cli/ctl/user_list.h"

namespace godwit::cli {
namespace {

constexpr const char* kCtlExitCodes =
    "Exit codes: 0 done, 1 refused, failed, or no node answered, 2 the command line is wrong, 4 "
    "there is no such thing, 5 the part of a node is missing, 6 the token does not allow it.";
constexpr const char* kCtlFooter =
    "Any node answers for the whole cluster. On its machine, root and the node's own user need no "
    "token. Elsewhere, give --http and --token-file. A noun without a verb gives its list.\n\n";

using Noun = std::pair<std::string_view, const char*>;
constexpr std::array kNouns{
    Noun{"clients", "Find connected clients, look at one, or disconnect it"},
    Noun{"sessions", "Find stored sessions, or end one"},
    Noun{"queues", "Find long queues, look into one, or clear it"},
    Noun{"subscriptions", "See who subscribes to what, or take a subscription away"},
    Noun{"groups", "Look at shared subscriptions"},
    Noun{"retained", "List, read or delete retained messages"},
    Noun{"users", "List or change users"},
    Noun{"rules", "List or change access rules"},
    Noun{"bans", "Keep clients out, or let them in again"},
    Noun{"tenants", "See what tenants use, or add, suspend or remove one"},
    Noun{"flapping", "See who is banned for connecting too often, or lift such a ban"},
    Noun{"connectors", "Look at connectors, or define, pause, test, unblock or remove one"},
    Noun{"dead", "List dead letters, give them back to their sessions, or discard them"},
    Noun{"histories", "List the histories, or read the past messages of one"},
    Noun{"delayed", "List the delayed messages, or cancel one"},
    Noun{"config", "Show or reload the configuration of running nodes"},
    Noun{"log", "Show or set log levels"},
};

std::string ctl_flag_of(std::string name) {
  std::ranges::replace(name, '_', '-');
  return "--" + name;
}

std::string ctl_placeholder_of(const admin::Parameter& parameter) {
  std::string choices(parameter.choices);
  std::ranges::replace(choices, ' ', '|');
  if (!choices.empty()) {
    return choices;
  }
  return parameter.type == admin::Parameter::Type::kNumber ? "N" : "TEXT";
}

// The one argument of a command that may come from standard input.
bool is_content(const admin::Parameter& parameter) {
  return parameter.name == "payload" || parameter.name == "password" || parameter.name == "options";
}

class CtlSubcommand final : public Subcommand {
 public:
  explicit CtlSubcommand(CLI::App& root)
      : app_(*root.add_subcommand("ctl", "Look into a running broker, and steer it")) {
    app_.require_subcommand(1);
    app_.footer(std::string(kCtlFooter) + kCtlExitCodes);
    for (const admin::Route& route : admin::routes()) {
      if (!route.command.empty()) {
        add_route(route);
      }
    }
    cluster_ = add_cluster(app_);
    CLI::App& top = add_leaf(app_, "top", "Watch nodes, rates, long queues and alarms", nullptr);
    top.add_option("--frames", command_.frames, "End after so many, which come a second apart")
        ->type_name("N");
  }

  [[nodiscard]] std::optional<Command> chosen() const override {
    const auto leaf =
        std::ranges::find_if(leaves_, [](const Leaf& one) { return one.app->parsed(); });
    if (leaf == leaves_.end()) {
      return cluster_->chosen();
    }
    CtlCommand command = command_;
    command.route = leaf->route;
    for (const auto& [name, option] : leaf->options) {
      if (option->count() > 0) {
        command.arguments[name] = option->results().back();
      }
    }
    return command;
  }

 private:
  struct Leaf {
    const CLI::App* app;
    const admin::Route* route;
    std::vector<std::pair<std::string, const CLI::Option*>> options = {};
  };

  CLI::App& add_leaf(CLI::App& parent, std::string_view name, std::string_view help,
                     const admin::Route* route) {
    CLI::App& leaf = *parent.add_subcommand(std::string(name), std::string(help));
    leaf.footer(kCtlExitCodes);
    add_node_flags(leaf, command_.sources, command_.directory, command_.remote);
    leaves_.push_back({&leaf, route});
    return leaf;
  }

  CLI::App& noun(std::string_view name) {
    CLI::App*& known = nouns_[name];
    if (known == nullptr) {
      const Noun* noun = std::ranges::find(kNouns, name, &Noun::first);
      CHECK(noun != kNouns.end());
      known = app_.add_subcommand(std::string(name), noun->second);
      known->require_subcommand(1)->footer(kCtlExitCodes);
    }
    return *known;
  }

  void add_route(const admin::Route& route) {
    const std::vector<std::string_view> words = split(route.command, ' ');
    CLI::App& leaf = add_leaf(words.size() == 1 ? app_ : noun(words.front()), words.back(),
                              route.summary, &route);
    leaf.add_flag("--json", command_.json, "Print JSON for scripts");
    for (const admin::Parameter& parameter : route.parameters) {
      if (parameter.name == "payload_base64" || parameter.name == "users" ||
          parameter.name == "more") {
        continue;  // The command has --encoding for the first, and makes the others from a file.
      }
      if (is_content(parameter)) {
        leaf.add_flag("--stdin", command_.from_standard_input,
                      "Read the " + std::string(parameter.name) + " from standard input");
      }
      if (parameter.name == "options") {
        leaf.add_option(
                "options", command_.options,
                "Each is OPTION=VALUE or a JSON object. Repeat out, in and parameters for a list")
            ->type_name("TEXT");
        leaf.add_option("--file", command_.options_file,
                        "Read the options from this JSON file first")
            ->type_name("FILE")
            ->excludes("--stdin");
        continue;
      }
      // Other users could read a password among the arguments of a process.
      if (parameter.name != "cursor" && parameter.name != "password") {
        leaves_.back().options.emplace_back(parameter.name, add_parameter(leaf, route, parameter));
      }
    }
    add_user_flags(leaf, route.command);
  }

  void add_user_flags(CLI::App& leaf, std::string_view command) {
    if (command == "users set") {
      leaf.add_flag("--token", command_.draws_token,
                    "Set a random password, and print it as a token for the HTTP gateway; --json "
                    "has both")
          ->excludes("--stdin", "--scram");
    } else if (command == "users import") {
      leaf.add_option("FILE", command_.users_file,
                      "Lines of NAME:HASH or of names, CSV with a heading, or JSON")
          ->required();
      leaf.add_option("--secrets", command_.secrets_file,
                      "Draw secrets for the names without a hash, and keep them in this file")
          ->type_name("FILE");
      leaf.add_option("--hash", command_.hash,
                      "The form of bare digests, as in the files of EMQX; prefix and suffix are "
                      "the place of the salt")
          ->check(
              CLI::IsMember(std::vector<std::string>(kDigestForms.begin(), kDigestForms.end())));
      leaf.add_option("--iterations", command_.iterations, "The iterations of PBKDF2 [4096]")
          ->type_name("N")
          ->needs("--hash")
          ->check(CLI::Range(1U, access::kPbkdf2IterationsMax));
    }
  }

  static CLI::Option* add_parameter(CLI::App& leaf, const admin::Route& route,
                                    const admin::Parameter& parameter) {
    const bool has_pages =
        std::ranges::count(route.parameters, "cursor", &admin::Parameter::name) > 0;
    const std::string name(parameter.name);
    std::string help(parameter.help);
    help += has_pages && name == "limit" ? "; 0 lists all" : "";
    help += parameter.fallback ? " [" + std::to_string(*parameter.fallback) + ']' : "";
    if (parameter.type == admin::Parameter::Type::kFlag) {
      return leaf.add_flag(ctl_flag_of(name), std::as_const(help));
    }
    const bool is_argument =
        parameter.is_required || (is_content(parameter) && route.command != "connectors try");
    return leaf.add_option(is_argument ? name : ctl_flag_of(name), CLI::callback_t(), help)
        ->type_name(ctl_placeholder_of(parameter))
        ->required(parameter.is_required);
  }

  CLI::App& app_;
  CtlCommand command_;
  std::map<std::string_view, CLI::App*> nouns_;
  std::deque<Leaf> leaves_;
  std::unique_ptr<Subcommand> cluster_;
};

}  // namespace

std::vector<const char*> with_default_verb(std::vector<const char*> words) {
  if (words.size() < 3 || std::string_view(words[1]) != "ctl") {
    return words;
  }
  const std::string_view next = words.size() > 3 ? words[3] : "-";
  const std::string command = std::string(words[2]) + " list";
  if (next.starts_with('-') && next != "-h" && next != "--help" &&
      std::ranges::count(admin::routes(), command, &admin::Route::command) > 0) {
    words.insert(words.begin() + 3, "list");
  }
  return words;
}

std::unique_ptr<Subcommand> add_ctl(CLI::App& root) {
  return std::make_unique<CtlSubcommand>(root);
}

}  // namespace godwit::cli
