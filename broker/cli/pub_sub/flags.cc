// `godwit pub` and `godwit sub`.

#include <fmt/format.h>

#include <array>
#include <utility>

#include "base/os/exit_code.h"
#include "broker/cli/common/flags.h"
#include "broker/cli/pub_sub/connection_flags.h"
#include "broker/cli/pub_sub/properties.h"
#include "broker/cli/pub_sub/pub_sub.h"
#include "broker/mqtt/text/history.h"

namespace godwit::cli {
namespace {

constexpr const char* kPubFooter =
    "Example: godwit pub -t home/door -m open\n\n"
    "Waits until the broker has every message at QoS 1 or 2. Does not reconnect.\n\n"
    "Exit codes: 0 done, 1 refused, or the connection was lost, 2 the command line or a file that "
    "it names is wrong.";

constexpr const char* kSubFooter =
    "Example: godwit sub -v -t 'home/#'\n\n"
    "Ends with --count, --timeout, SIGINT or SIGTERM. Does not reconnect.\n\n"
    "Exit codes: 0 done, or ended by a signal, 1 refused, or the connection was lost, 2 the "
    "command "
    "line or a file that it names is wrong, 27 --timeout has run out.";

constexpr double kSecondsMax = 86'400.0 * 365;

Command usage(std::string_view name, std::string_view text) {
  return PrintCommand{
      fmt::format("godwit {}: {}\nRun `godwit {} --help` for the flags.\n", name, text, name),
      os::kExitUsage};
}

mqtt::CodecLimits no_own_limits() { return client::ClientLimits{}.codec; }

class Pub final : public Subcommand {
 public:
  explicit Pub(CLI::App& root)
      : app_(*root.add_subcommand("pub", "Publish messages, like mosquitto_pub")) {
    app_.footer(kPubFooter);
    flags_.add_to(app_);
    app_.add_option("-t,--topic", topic_, "The topic")->type_name("TOPIC");
    app_.add_option("-m,--message", text_, "The message")->type_name("TEXT");
    app_.add_option("-f,--file", file_, "The message is the content of this file")
        ->type_name("FILE");
    app_.add_flag("-s,--stdin-file", stdin_file_, "The message is all of standard input");
    app_.add_flag("-l,--stdin-line", stdin_line_, "Each line of standard input is a message");
    app_.add_flag("-n,--null-message", null_message_,
                  "An empty message; with --retain it removes the retained one");
    app_.add_option("-q,--qos", qos_, "The QoS")
        ->type_name("N")
        ->check(CLI::Range(0, 2))
        ->capture_default_str();
    app_.add_flag("-r,--retain", retain_, "The broker keeps the message for later subscribers");
    app_.add_option("-D,--property", properties_,
                    "A user property, or as in mosquitto_pub PACKET PROPERTY VALUE; may be given "
                    "several times; MQTT 5")
        ->type_name("NAME=VALUE")
        ->allow_extra_args(false);
    app_.add_option("--repeat", repeat_, "Publish the message this many times")
        ->type_name("N")
        ->check(CLI::PositiveNumber)
        ->capture_default_str();
    app_.add_option("--repeat-delay", repeat_delay_seconds_,
                    "Seconds between two of them; may be a fraction [0]")
        ->type_name("SECONDS")
        ->check(CLI::Range(0.0, kSecondsMax));
  }

  [[nodiscard]] std::optional<Command> chosen() const override {
    if (!app_.parsed()) {
      return std::nullopt;
    }
    auto made = command();
    return made ? Command(std::move(*made)) : usage("pub", made.error().text);
  }

 private:
  [[nodiscard]] Result<PayloadSource> payload() const {
    const int sources = (text_ ? 1 : 0) + (file_ ? 1 : 0) + (stdin_file_ ? 1 : 0) +
                        (stdin_line_ ? 1 : 0) + (null_message_ ? 1 : 0);
    if (sources != 1) {
      return fail(
          Error{"say once what to publish: --message, --file, --stdin-file, --stdin-line "
                "or --null-message"});
    }
    if (text_) {
      return TextPayload{*text_};
    }
    if (file_) {
      return FilePayload{*file_};
    }
    if (stdin_file_) {
      return StandardInputPayload{};
    }
    if (stdin_line_) {
      return StandardInputLines{};
    }
    return NoPayload{};
  }

  [[nodiscard]] Result<PubCommand> command() const {
    auto connection = flags_.connection();
    auto url_topic = flags_.url_topic();
    auto source = payload();
    if (!connection || !url_topic || !source) {
      return fail(!connection ? connection.error()
                              : (!url_topic ? url_topic.error() : source.error()));
    }
    PubCommand command{.connection = std::move(*connection),
                       .topic = topic_.value_or(*url_topic),
                       .payload = std::move(*source),
                       .qos = static_cast<mqtt::Qos>(qos_),
                       .retain = retain_,
                       .repeat = repeat_};
    command.repeat_delay = std::chrono::milliseconds(
        static_cast<std::chrono::milliseconds::rep>(repeat_delay_seconds_ * 1'000));
    if (auto applied = apply_properties(properties_, command); !applied) {
      return fail(std::move(applied.error()));
    }
    if (command.topic.empty()) {
      return fail(Error{"say where to publish: --topic"});
    }
    if (mqtt::TopicName::check(command.topic, no_own_limits())) {
      return fail(Error{fmt::format(
          "`{}` is no topic to publish to: it is too long, not UTF-8, or has a wildcard (+, #)",
          command.topic)});
    }
    return command;
  }

  CLI::App& app_;
  ConnectionFlags flags_;
  std::optional<std::string> topic_;
  std::optional<std::string> text_;
  std::optional<std::string> file_;
  bool stdin_file_ = false;
  bool stdin_line_ = false;
  bool null_message_ = false;
  std::uint32_t qos_ = 0;
  bool retain_ = false;
  std::vector<std::string> properties_;
  std::uint32_t repeat_ = 1;
  double repeat_delay_seconds_ = 0;
};

class Sub final : public Subcommand {
 public:
  explicit Sub(CLI::App& root)
      : app_(*root.add_subcommand("sub", "Print messages, like mosquitto_sub")) {
    app_.footer(kSubFooter);
    flags_.add_to(app_);
    app_.add_option("-t,--topic", topics_, "A topic filter; may be given several times")
        ->type_name("FILTER")
        ->allow_extra_args(false);
    app_.add_option("-U,--unsubscribe", unsubscribe_,
                    "A filter to drop from a persistent session; may be given several times")
        ->type_name("FILTER")
        ->allow_extra_args(false);
    app_.add_option("-q,--qos", qos_, "The highest QoS that messages come with")
        ->type_name("N")
        ->check(CLI::Range(0, 2))
        ->capture_default_str();
    app_.add_option("-C,--count", count_, "End after this many messages")
        ->type_name("N")
        ->check(CLI::PositiveNumber);
    app_.add_option("-W,--timeout", timeout_seconds_, "End after this many seconds, with code 27")
        ->type_name("SECONDS")
        ->check(CLI::Range(1U, static_cast<unsigned>(kSecondsMax)));
    app_.add_flag("-E,--exit-after-subscribe", exit_after_subscribe_,
                  "End once the broker has taken the subscriptions");
    app_.add_flag("--retain-as-published", retain_as_published_,
                  "Live messages keep their RETAIN flag; MQTT 5");
    app_.add_option(
            "-D,--property", properties_,
            "PACKET PROPERTY VALUE, as in mosquitto_sub; may be given several times; MQTT 5")
        ->type_name("WORDS")
        ->allow_extra_args(false);
    add_output_flags();
    add_selection_flags();
    add_history_flags();
  }

  [[nodiscard]] std::optional<Command> chosen() const override {
    if (!app_.parsed()) {
      return std::nullopt;
    }
    auto made = command();
    return made ? Command(std::move(*made)) : usage("sub", made.error().text);
  }

 private:
  void add_output_flags() {
    CLI::Option* verbose = app_.add_flag("-v,--verbose", verbose_, "Print topic and payload");
    CLI::Option* format =
        app_.add_option(
                "-F,--format", format_,
                "How to print a message: %t topic, %p payload, %x payload in hexadecimal, "
                "%l its length, %q QoS, %r RETAIN, %I time, %U Unix time, %j all as JSON, and "
                "the other % and \\ sequences of mosquitto_sub")
            ->type_name("TEXT")
            ->excludes(verbose);
    app_.add_flag("--json", json_, "Print an object a line")->excludes(verbose)->excludes(format);
    app_.add_flag("--pretty", pretty_, "Print JSON with a line for each member");
    app_.add_flag("-N,--no-line-end", no_line_end_,
                  "Add no line end to a message, as when it is saved to a file");
  }

  void add_selection_flags() {
    app_.add_option("-T,--filter-out", filter_out_,
                    "Leave out messages that match this filter; may be given several times")
        ->type_name("FILTER")
        ->allow_extra_args(false);
    app_.add_option("--random-filter", printed_percent_, "Print only this percentage of messages")
        ->type_name("N")
        ->check(CLI::Range(0.0, 100.0));
    app_.add_flag("--remove-retained", remove_retained_,
                  "Remove each retained message that comes, but for those of --filter-out");
    CLI::Option* retained = app_.add_flag("--retained-only", retained_only_,
                                          "Print retained messages, and end when only others come");
    app_.add_flag("-R,--no-retained", no_retained_, "Leave out retained messages")
        ->excludes(retained);
  }

  void add_history_flags() {
    CLI::Option* history =
        app_.add_option("--history", history_,
                        "Print the past messages of this history, and then the new ones")
            ->type_name("NAME");
    app_.add_option("--start", start_,
                    "Where the history begins: first, now, last-100, -2h, 2027-01-31T22:00:00Z, "
                    "kept:-2h or a position")
        ->type_name("START")
        ->needs(history)
        ->capture_default_str();
  }

  [[nodiscard]] Result<void> read_history(SubCommand& command) const {
    const auto start = mqtt::parse_history_start(start_);
    if (!start) {
      return fail(Error{"--start: " + start.error().text});
    }
    if (history_->empty() || history_->find_first_of("/+#") != std::string::npos) {
      return fail(Error{"--history: must be the name of a history"});
    }
    command.reads_history = true;
    if (command.topics.empty()) {
      command.topics.emplace_back("#");
    }
    for (std::string& filter : command.topics) {
      filter = mqtt::history_subscription(*history_, *start, filter);
    }
    return {};
  }

  [[nodiscard]] Result<MessageFormat> message_format() const {
    if (json_) {
      return MessageFormat::json();
    }
    if (format_) {
      return MessageFormat::parse(*format_);
    }
    return verbose_ ? MessageFormat::parse("%t %p") : MessageFormat();
  }

  [[nodiscard]] static Result<void> check_filters(const std::vector<std::string>& filters) {
    for (const std::string& filter : filters) {
      if (mqtt::TopicFilter::check(filter, no_own_limits())) {
        return fail(
            Error{fmt::format("`{}` is no topic filter: empty, too long, not UTF-8, or `+` "
                              "or `#` do not stand alone in a level",
                              filter)});
      }
    }
    return {};
  }

  [[nodiscard]] Result<SubCommand> command() const {
    auto connection = flags_.connection();
    auto url_topic = flags_.url_topic();
    auto format = message_format();
    if (!connection || !url_topic || !format) {
      return fail(!connection ? connection.error()
                              : (!url_topic ? url_topic.error() : format.error()));
    }
    SubCommand command{.connection = std::move(*connection),
                       .topics = topics_,
                       .unsubscribe = unsubscribe_,
                       .qos = static_cast<mqtt::Qos>(qos_),
                       .format = std::move(*format),
                       .count = count_,
                       .exit_after_subscribe = exit_after_subscribe_,
                       .filter_out = filter_out_,
                       .printed_percent = printed_percent_,
                       .remove_retained = remove_retained_,
                       .retain_as_published = retain_as_published_};
    if (no_line_end_) {
      command.format.omit_line_end();
    }
    if (pretty_) {
      command.format.indent_json();
    }
    if (retain_as_published_ && !mqtt::is_v5(command.connection.settings.version)) {
      return fail(Error{"--retain-as-published needs MQTT 5.0"});
    }
    if (auto applied = apply_properties(properties_, command); !applied) {
      return fail(std::move(applied.error()));
    }
    if (!url_topic->empty()) {
      command.topics.push_back(*url_topic);
    }
    if (timeout_seconds_) {
      command.timeout = std::chrono::seconds(*timeout_seconds_);
    }
    command.retained = retained_only_ ? RetainedChoice::kOnlyRetained
                       : no_retained_ ? RetainedChoice::kNoRetained
                                      : RetainedChoice::kAll;
    if (auto read = history_ ? read_history(command) : Result<void>(); !read) {
      return fail(std::move(read.error()));
    }
    if (command.topics.empty() && command.unsubscribe.empty()) {
      return fail(Error{"say what to subscribe to: --topic"});
    }
    for (const auto* filters : {&command.topics, &command.unsubscribe, &command.filter_out}) {
      if (auto checked = check_filters(*filters); !checked) {
        return fail(std::move(checked.error()));
      }
    }
    return command;
  }

  CLI::App& app_;
  ConnectionFlags flags_;
  std::vector<std::string> topics_;
  std::optional<std::string> history_;
  std::string start_ = "first";
  std::vector<std::string> unsubscribe_;
  std::uint32_t qos_ = 0;
  std::optional<std::uint64_t> count_;
  std::optional<std::uint32_t> timeout_seconds_;
  bool exit_after_subscribe_ = false;
  bool verbose_ = false;
  std::optional<std::string> format_;
  bool json_ = false;
  bool retained_only_ = false;
  bool no_retained_ = false;
  bool no_line_end_ = false;
  bool pretty_ = false;
  std::vector<std::string> filter_out_;
  double printed_percent_ = 100;
  bool remove_retained_ = false;
  bool retain_as_published_ = false;
  std::vector<std::string> properties_;
};

}  // namespace

std::optional<Command> refuse_mosquitto_flag(std::span<const char* const> words) {
  constexpr std::string_view kNoKeys = "use certificates (--ca-file, --cert-file) or a password";
  constexpr std::string_view kNoEngines = "give the key as a PEM file (--key-file)";
  constexpr std::array<std::pair<std::string_view, std::string_view>, 9> kRefused = {{
      {"--unix", "connect over TCP (--host, --port)"},
      {"--proxy", "connect directly, or through a forwarded port"},
      {"-S", "name the broker itself (--host, --port); SRV records are not looked up"},
      {"--ciphers", "leave it out; the ciphers cannot be chosen"},
      {"--psk", kNoKeys},
      {"--psk-identity", kNoKeys},
      {"--keyform", kNoEngines},
      {"--tls-engine", kNoEngines},
      {"--tls-engine-kpass-sha1", kNoEngines},
  }};
  const std::string_view name = words.size() > 1 ? words[1] : "";
  if (name != "pub" && name != "sub") {
    return std::nullopt;
  }
  for (const std::string_view word : words) {
    for (const auto& [flag, instead] : kRefused) {
      if (word.substr(0, word.find('=')) == flag) {
        return usage(name,
                     fmt::format("{} of mosquitto_{} is not supported: {}", flag, name, instead));
      }
    }
  }
  return std::nullopt;
}

std::unique_ptr<Subcommand> add_pub(CLI::App& root) { return std::make_unique<Pub>(root); }
std::unique_ptr<Subcommand> add_sub(CLI::App& root) { return std::make_unique<Sub>(root); }

}  // namespace godwit::cli
