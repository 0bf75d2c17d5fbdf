#include "broker/cli/import/bridges.h"

#include <fmt/format.h>

#include <algorithm>
#include <span>

#include "base/encoding/plain_text.h"
#include "broker/config/sources/value.h"
#include "broker/connector/checks.h"
#include "broker/connector/routes.h"

namespace godwit::cli {
namespace {

using Connectors = std::vector<connector::Definition>;

struct BridgeOption {
  std::string_view theirs;
  std::string_view ours;
};
constexpr BridgeOption kDirectBridgeOptions[] = {
    {"remote_clientid", "client_id"},
    {"clientid", "client_id"},
    {"remote_username", "user"},
    {"username", "user"},
    {"bridge_cafile", "ca_file"},
    {"bridge_certfile", "certificate_file"},
    {"bridge_keyfile", "key_file"},
    {"bridge_alpn", "alpn"},
    {"keepalive_interval", "keep_alive_seconds"},
    {"bridge_session_expiry_interval", "session_expiry_seconds"},
    {"bridge_max_packet_size", "packet_bytes_max"},
    {"bridge_receive_maximum", "in_flight_max"},
};

struct BridgeRemark {
  std::string_view names;  // Each has a blank on both sides.
  NoteKind kind;
  std::string_view why;
  std::string_view as_godwit = "false";  // This value makes Mosquitto behave like Godwit.
};
constexpr BridgeRemark kBridgeRemarks[] = {
    {" notifications notifications_local_only notification_topic ", NoteKind::kLeftOut,
     "no state is published; see `godwit ctl connectors list` and godwit_connector_up"},
    {" start_type idle_timeout threshold ", NoteKind::kDiffers,
     "a connector stays connected until it is paused", "automatic"},
    {" round_robin ", NoteKind::kLeftOut, "a connector has one address"},
    {" local_clientid local_username local_password ", NoteKind::kAllowsMore,
     "a connector has no local login, so no rules of a user restrict it"},
    {" bridge_tls_version bridge_require_ocsp bridge_ciphers bridge_ciphers_tls1.3 ",
     NoteKind::kAllowsMore,
     "a connector takes TLS 1.2 and 1.3 with the usual ciphers, without OCSP", "tlsv1.2"},
    {" bridge_attempt_unsubscribe bridge_bind_address bridge_max_topic_alias bridge_reload_type "
     "bridge_tcp_keepalive bridge_tcp_user_timeout bridge_fatal_sub_errors ",
     NoteKind::kLeftOut, "a connector has no such option"},
};

// A # begins a comment, except in the first word.
std::vector<std::string> bridge_words(std::string_view text) {
  std::vector<std::string> words;
  while (!text.empty() && (words.empty() || !text.starts_with('#'))) {
    words.emplace_back(connector::take_word(text));
  }
  return words;
}

std::string unused_connector_name(std::string_view wanted, const Connectors& others) {
  std::string stem(wanted.substr(0, 44));
  std::ranges::replace_if(stem, [](char one) { return !outbound::is_valid_name({&one, 1}); }, '-');
  std::string name = stem;
  for (int number = 2; std::ranges::count(others, name, &connector::Definition::name) > 0;
       ++number) {
    name = fmt::format("{}-{}", stem, number);
  }
  return name;
}

bool is_yes(std::string_view word) { return word == "true" || word == "1"; }

// Returns the word as a route of `topics` has it.
std::string route_word(const std::string& word) {
  return word.empty() || word.find_first_of(" \t") != std::string::npos ? '"' + word + '"' : word;
}

// Fails if a value is outside the bounds of its option.
Result<std::string> connector_table(const connector::Definition& definition) {
  config::Config one;
  one.connectors.push_back(definition);
  std::string table = "\n[[connector]]\n";
  for (const config::Option& option : config::options()) {
    if (!option.name.starts_with("connector.")) {
      continue;
    }
    const config::OptionValue value = option.field.read(one, 0);
    config::Setting setting;
    std::visit([&](const auto& typed) { setting.value = typed; }, value);
    if (const auto checked = config::to_option_value(option, setting); !checked) {
      return fail(Error{fmt::format("{} {}", option.name, checked.error().text)});
    }
    if (value != config::default_value(option) || option.name == "connector.kind") {
      table += fmt::format("{} = {}\n", config::key_of(option), config::value_text(option, value));
    }
  }
  return table;
}

class BridgeTranslator {
 public:
  // `earlier` holds the connectors of the bridges before this one.
  BridgeTranslator(MosquittoConf& conf, const Directive& connection, Connectors earlier,
                   bool queues_qos0)
      : conf_(conf), connection_(connection), all_(std::move(earlier)) {
    config_.connectors.push_back({.name = {},
                                  .queue_qos0 = queues_qos0,
                                  .tries_max = 3,
                                  .copy_retained = true,
                                  .try_private = true});
  }

  void read(const Directive& line) {
    const std::vector<std::string> words = bridge_words(line.value);
    const auto* direct = std::ranges::find(kDirectBridgeOptions, line.name, &BridgeOption::theirs);
    if (words.empty()) {
      give_up(line, "needs a value");
    } else if (direct != std::end(kDirectBridgeOptions)) {
      set(line, direct->ours, words.front());
    } else if (line.name == "topic") {
      read_topic(line, words);
    } else if (line.name == "address" || line.name == "addresses") {
      read_address(line, words);
    } else if (line.name == "remote_password" || line.name == "password") {
      password_ = line.value;
    } else if (line.name == "restart_timeout") {
      set(line, "pause_seconds_max", words.at(words.size() > 1 ? 1 : 0));
    } else if (line.name == "bridge_protocol_version") {
      read_protocol(line, words.front());
    } else if (line.name == "bridge_tls_use_os_certs") {
      trusts_system_ = trusts_system_ || (words.front() != "false" && words.front() != "0");
    } else if (line.name == "bridge_capath") {
      ca_folder_ = &line;
    } else if (line.name == "bridge_psk" || line.name == "bridge_identity") {
      give_up(line, "is for pre-shared keys, which a connector lacks");
    } else if (!read_switch(line, is_yes(words.front()))) {
      remark(line, words.front());
    }
  }

  // Adds the bridge to `all` and `result`, or says why it is left out.
  void finish(Connectors& all, ImportedBridges& result, ImportNotes& notes) {
    choose_url();
    choose_sessions();
    ours().name = unused_connector_name(connection_.value, all_);
    ours().password_file = password_.empty() ? "" : fmt::format("godwit.{}.password", ours().name);
    const std::string tables = obstacle_.empty() ? table() : "";
    if (!obstacle_.empty()) {
      return notes.add(NoteKind::kLeftOut, connection_.place,
                       fmt::format("the bridge `{}`: {}", connection_.value, obstacle_));
    }
    notes.add(NoteKind::kDiffers, connection_.place, summary());
    notes.add(notes_);
    all = all_;
    result.tables += tables;
    if (!password_.empty()) {
      result.password_files.emplace_back(ours().password_file, password_ + '\n');
    }
  }

 private:
  connector::Definition& ours() { return config_.connectors.front(); }

  void note(NoteKind kind, const Directive& line, std::string_view why) {
    notes_.add(kind, line.place, fmt::format("{}: {}", line.name, why));
  }

  void give_up(const Directive& line, std::string_view why) {
    if (obstacle_.empty()) {
      obstacle_ = fmt::format("{} at {} {}", line.name, line.place, why);
    }
  }

  // A number is one word, and a text is the rest of the line.
  void set(const Directive& line, std::string_view ours, const std::string& word) {
    const config::Option& option = *config::find_option(fmt::format("connector.{}", ours));
    Result<std::string> text = option.type == config::OptionType::kText ? line.value : word;
    if (config::is_path(option.type)) {
      text = conf_.locate(line);
    }
    if (!text) {
      return give_up(line, "cannot be used: " + text.error().text);
    }
    config::Setting setting;
    setting.value = config::Untyped{*text};
    if (const auto value = config::to_option_value(option, setting)) {
      option.field.write(config_, 0, *value);
    } else {
      give_up(line, value.error().text);
    }
  }

  void remark(const Directive& line, std::string_view word) {
    for (const BridgeRemark& row : kBridgeRemarks) {
      if (row.names.contains(' ' + line.name + ' ')) {
        return word == row.as_godwit ? note(NoteKind::kNotNeeded, line, "it changes nothing here")
                                     : note(row.kind, line, row.why);
      }
    }
    note(NoteKind::kAllowsMore, line, kWhyUnknownOption);
  }

  // Returns false if the line is none of these switches.
  bool read_switch(const Directive& line, bool is_on) {
    if (line.name == "bridge_outgoing_retain") {
      ours().retain = is_on;
    } else if (line.name == "try_private") {
      ours().try_private = is_on;
    } else if (line.name == "cleansession") {
      is_remote_clean_ = is_on;
    } else if (line.name == "local_cleansession") {
      is_local_clean_ = is_on;
    } else if (line.name == "bridge_insecure") {
      ours().check_host_name = !is_on;
      if (is_on) {
        note(NoteKind::kDiffers, line,
             "it becomes check_host_name = false, of which each start warns: anybody with a "
             "certificate of the same authority can pose as the remote broker");
      }
    } else {
      return false;
    }
    return true;
  }

  void read_protocol(const Directive& line, std::string_view version) {
    if (version == "mqttv50" || version == "mqttv311") {
      ours().protocol = version == "mqttv50" ? "5.0" : "3.1.1";
    } else {
      note(NoteKind::kDiffers, line, "the connector tries MQTT 5.0, and then 3.1.1");
    }
  }

  void read_address(const Directive& line, const std::vector<std::string>& words) {
    const std::string& first = words.front();
    const std::size_t colon = first.rfind(':');
    if (colon == std::string::npos) {
      address_ = first + ":1883";  // Mosquitto takes this port with TLS too.
    } else if (first.find(':') != colon && !first.starts_with('[')) {
      address_ = fmt::format("[{}]{}", first.substr(0, colon), first.substr(colon));
    } else {
      address_ = first;
    }
    if (words.size() > 1) {
      note(NoteKind::kLeftOut, line, "only the first address is used");
    }
  }

  // The words are pattern, direction, QoS, local prefix and remote prefix.
  void read_topic(const Directive& line, std::vector<std::string> words) {
    words.resize(5);
    const std::string direction = words[1].empty() ? "out" : in_lower_case(words[1]);
    if ((direction != "out" && direction != "in" && direction != "both") ||
        words[2].find_first_not_of("012") != std::string::npos) {
      return give_up(line, "must be PATTERN [in|out|both [QOS [LOCAL_PREFIX REMOTE_PREFIX]]]");
    }
    if (ours().topics.size() == config::kTextsMax) {
      return give_up(line, fmt::format("is one of more than {}", config::kTextsMax));
    }
    std::string route =
        fmt::format("{} {} {}", route_word(words[0]), direction, words[2].empty() ? "0" : words[2]);
    if (!words[3].empty() || !words[4].empty()) {
      route += fmt::format(" {} {}", route_word(words[3]), route_word(words[4]));
    }
    ours().topics.push_back(std::move(route));
    if (words[2] == "2") {
      note(NoteKind::kDiffers, line, "messages of QoS 2 cross at QoS 1, so some may come twice");
    }
  }

  void choose_url() {
    const bool has_ca_file = !ours().ca_file.empty();
    if (has_ca_file && (trusts_system_ || ca_folder_ != nullptr)) {
      note(NoteKind::kDiffers, connection_, "only the authorities in bridge_cafile are trusted");
    } else if (ca_folder_ != nullptr && ca_folder_->value != "/etc/ssl/certs" &&
               ca_folder_->value != "/etc/ssl/certs/") {
      give_up(*ca_folder_, "is not read; join its certificates into a bridge_cafile");
    }
    if (address_.empty() || ours().topics.empty()) {
      give_up(connection_, "needs an address and a topic");
    }
    const bool has_tls = has_ca_file || trusts_system_ || ca_folder_ != nullptr;
    ours().url = (has_tls ? "mqtts://" : "mqtt://") + address_;
  }

  void choose_sessions() {
    const bool is_local_clean = is_local_clean_.value_or(is_remote_clean_);
    ours().clean_session = is_remote_clean_ && is_local_clean;
    if (is_remote_clean_ && !is_local_clean) {
      ours().session_expiry_seconds = 0;
    } else if (is_local_clean && !is_remote_clean_) {
      note(NoteKind::kDiffers, connection_, "the local session is kept, as the remote one is");
    }
    // The echo does no more harm than it does to Mosquitto.
    ours().try_private =
        ours().protocol != "5.0" && (ours().try_private || connector::Routes(ours()).overlap());
  }

  std::string table() {
    const auto text = connector_table(ours());
    if (!text) {
      obstacle_ = text.error().text;
    } else if (const auto flaws = connector::flaws_of(ours(), all_); !flaws.empty()) {
      obstacle_ = fmt::format("connector.{}: {}", flaws.front().option, flaws.front().text);
    } else if (all_.size() == config::kSectionInstancesMax) {
      obstacle_ = fmt::format("a file has at most {} connectors", config::kSectionInstancesMax);
    }
    all_.push_back(ours());
    return text.value_or("");
  }

  std::string summary() {
    return fmt::format(
        "the bridge `{}` is the connector `{}`. {}", connection_.value, ours().name,
        ours().client_id.empty()
            ? "The client id changes, so what waits for Mosquitto at the remote broker stays there"
            : "It has the same client id, so stop Mosquitto first");
  }

  MosquittoConf& conf_;
  const Directive& connection_;
  Connectors all_;
  config::Config config_;  // It has one connector.
  bool is_remote_clean_ = false;
  std::optional<bool> is_local_clean_;
  std::string address_;
  std::string password_;
  const Directive* ca_folder_ = nullptr;
  bool trusts_system_ = false;
  std::string obstacle_;  // This is the first reason to leave the bridge out.
  ImportNotes notes_;     // They are reported only if the bridge is kept.
};

}  // namespace

ImportedBridges import_bridges(MosquittoConf& conf, ImportNotes& notes) {
  ImportedBridges result;
  Connectors all;
  const bool queues_qos0 = conf.take_flag("queue_qos0_messages");
  if (queues_qos0) {
    result.tables = "\n[[queue]]\nclient_id = \"*\"\nqueue_qos0 = true\n";
    notes.add(NoteKind::kDiffers, {},
              "queue_qos0_messages: a persistent session gets such messages at QoS 1, and only for "
              "subscriptions at QoS 1 or 2");
  }
  for (const std::vector<const Directive*>& lines : conf.take_bridges()) {
    BridgeTranslator translator(conf, *lines.front(), all, queues_qos0);
    for (const Directive* line : std::span(lines).subspan(1)) {
      translator.read(*line);
    }
    translator.finish(all, result, notes);
  }
  if (!all.empty()) {
    notes.add(NoteKind::kDiffers, {},
              "a connector publishes no state below $SYS, and refuses matching publishes while its "
              "queue is full");
  }
  return result;
}

}  // namespace godwit::cli
