#include "broker/cli/import/bridges.h"

#include <fmt/format.h>

#include <algorithm>
#include <span>

#include "base/encoding/plain_text.h"
#include "broker/config/sources/value.h"
#include "broker/connector/checks.h"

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
    {" cleansession local_cleansession ", NoteKind::kDiffers, "both sessions are always kept"},
    {" notifications notifications_local_only notification_topic ", NoteKind::kLeftOut,
     "no state is published; see `godwit ctl connectors list` and godwit_connector_up"},
    {" start_type idle_timeout threshold ", NoteKind::kDiffers,
     "a connector stays connected until it is paused", "automatic"},
    {" try_private ", NoteKind::kNotNeeded, "MQTT 5.0 prevents echoes"},
    {" round_robin ", NoteKind::kLeftOut, "a connector has one address"},
    {" local_clientid local_username local_password ", NoteKind::kAllowsMore,
     "a connector has no local login, so no rules of a user restrict it"},
    {" bridge_insecure ", NoteKind::kDiffers,
     "the name in the remote broker's certificate is always checked"},
    {" bridge_tls_version bridge_require_ocsp bridge_ciphers bridge_ciphers_tls1.3 ",
     NoteKind::kAllowsMore,
     "a connector takes TLS 1.2 and 1.3 with the usual ciphers, without OCSP", "tlsv1.2"},
    {" bridge_attempt_unsubscribe bridge_bind_address bridge_max_topic_alias bridge_reload_type "
     "bridge_tcp_keepalive bridge_tcp_user_timeout bridge_fatal_sub_errors ",
     NoteKind::kLeftOut, "a connector has no such option"},
};

// A word may stand in quotes. A # begins a comment, except in the first word.
std::vector<std::string> bridge_words(std::string_view text) {
  std::vector<std::string> words;
  while (!text.empty() && (words.empty() || !text.starts_with('#'))) {
    const std::size_t end = text.starts_with('"') ? text.find('"', 1) : std::string_view::npos;
    if (end == std::string_view::npos) {
      words.emplace_back(take_first_word(text));
    } else {
      words.emplace_back(text.substr(1, end - 1));
      text = without_blanks_around(text.substr(end + 1));
    }
  }
  return words;
}

std::string unused_connector_name(std::string_view wanted, const Connectors& others) {
  std::string stem(wanted.substr(0, 44));
  std::ranges::replace_if(
      stem,
      [](char one) {
        return !outbound::is_valid_name({&one, 1});
      },
      '-');
  std::string name = stem;
  for (int number = 2; std::ranges::count(others, name, &connector::Definition::name) > 0;
       ++number) {
    name = fmt::format("{}-{}", stem, number);
  }
  return name;
}

// Says whether what one part carries out overlaps what another carries in, below their prefixes.
bool parts_overlap(const Connectors& parts, std::string connector::Definition::*prefix) {
  for (const connector::Definition& sender : parts) {
    connector::Definition both;
    for (const connector::Definition& part : parts) {
      for (const std::string& filter : &part == &sender ? part.out : part.in) {
        (&part == &sender ? both.out : both.in).push_back(part.*prefix + filter);
      }
    }
    if (connector::overlaps(both)) {
      return true;
    }
  }
  return false;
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
  BridgeTranslator(MosquittoConf& conf, const Directive& connection, Connectors earlier)
      : conf_(conf), connection_(connection), all_(std::move(earlier)) {
    shared_.connectors.emplace_back();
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
    } else if (line.name == "bridge_outgoing_retain") {
      shared().retain = words.front() == "true" || words.front() == "1";
    } else if (line.name == "bridge_protocol_version") {
      read_protocol(line, words.front());
    } else if (line.name == "bridge_tls_use_os_certs") {
      trusts_system_ = trusts_system_ || (words.front() != "false" && words.front() != "0");
    } else if (line.name == "bridge_capath") {
      ca_folder_ = &line;
    } else if (line.name == "bridge_psk" || line.name == "bridge_identity") {
      give_up(line, "is for pre-shared keys, which a connector lacks");
    } else {
      remark(line, words.front());
    }
  }

  // Adds the bridge to `all` and `result`, or says why it is left out.
  void finish(Connectors& all, ImportedBridges& result, ImportNotes& notes) {
    choose_url();
    prevent_echoes();
    const std::string name = unused_connector_name(connection_.value, all_);
    shared().password_file = password_.empty() ? "" : fmt::format("godwit.{}.password", name);
    std::string tables;
    for (std::size_t part = 0; part < parts_.size() && obstacle_.empty(); ++part) {
      tables += add_part(part);
    }
    if (!obstacle_.empty()) {
      return notes.add(NoteKind::kLeftOut, connection_.place,
                       fmt::format("the bridge `{}`: {}", connection_.value, obstacle_));
    }
    notes.add(NoteKind::kDiffers, connection_.place, summary(name));
    notes.add(notes_);
    all = all_;
    result.tables += tables;
    if (!password_.empty()) {
      result.password_files.emplace_back(shared().password_file, password_ + '\n');
    }
  }

 private:
  connector::Definition& shared() { return shared_.connectors.front(); }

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
      option.field.write(shared_, 0, *value);
    } else {
      give_up(line, value.error().text);
    }
  }

  void remark(const Directive& line, std::string_view word) {
    for (const BridgeRemark& row : kBridgeRemarks) {
      if (row.names.find(' ' + line.name + ' ') != std::string_view::npos) {
        return word == row.as_godwit ? note(NoteKind::kNotNeeded, line, "it changes nothing here")
                                     : note(row.kind, line, row.why);
      }
    }
    note(NoteKind::kAllowsMore, line, kWhyUnknownOption);
  }

  void read_protocol(const Directive& line, std::string_view version) {
    if (version == "mqttv50" || version == "mqttv311") {
      shared().protocol = version == "mqttv50" ? "5.0" : "3.1.1";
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
    if (++topic_lines_ > config::kTextsMax) {
      return give_up(line, fmt::format("is one of more than {}", config::kTextsMax));
    }
    auto part = std::ranges::find_if(parts_, [&](const connector::Definition& one) {
      return one.local_prefix == words[3] && one.remote_prefix == words[4];
    });
    if (part == parts_.end()) {
      part = parts_.insert(part, {.name = {}, .local_prefix = words[3], .remote_prefix = words[4]});
    }
    if (direction != "in") {
      part->out.push_back(words[0]);
    }
    if (direction != "out") {
      part->in.push_back(words[0]);
    }
    if (words[2] != "1") {
      note(NoteKind::kDiffers, line,
           "messages of QoS 1 and 2 cross at QoS 1, so some may come twice");
    }
  }

  void choose_url() {
    const bool has_ca_file = !shared().ca_file.empty();
    if (has_ca_file && (trusts_system_ || ca_folder_ != nullptr)) {
      note(NoteKind::kDiffers, connection_, "only the authorities in bridge_cafile are trusted");
    } else if (ca_folder_ != nullptr && ca_folder_->value != "/etc/ssl/certs" &&
               ca_folder_->value != "/etc/ssl/certs/") {
      give_up(*ca_folder_, "is not read; join its certificates into a bridge_cafile");
    }
    if (address_.empty() || parts_.empty()) {
      give_up(connection_, "needs an address and a topic");
    }
    const bool has_tls = has_ca_file || trusts_system_ || ca_folder_ != nullptr;
    shared().url = (has_tls ? "mqtts://" : "mqtt://") + address_;
  }

  void prevent_echoes() {
    if (shared().protocol != "5.0" &&
        (std::ranges::any_of(parts_, connector::overlaps) ||
         parts_overlap(parts_, &connector::Definition::remote_prefix))) {
      shared().protocol = "5.0";
      note(NoteKind::kDiffers, connection_,
           "some topics go both ways, so the remote broker has to speak MQTT 5.0");
    }
    if (parts_overlap(parts_, &connector::Definition::local_prefix)) {
      note(NoteKind::kAllowsMore, connection_,
           "what comes in by one of its connectors may go out again by another");
    }
  }

  // Returns the table of the part.
  std::string add_part(std::size_t number) {
    connector::Definition part = shared();
    part.name = unused_connector_name(connection_.value, all_);
    part.out = parts_[number].out;
    part.in = parts_[number].in;
    part.local_prefix = parts_[number].local_prefix;
    part.remote_prefix = parts_[number].remote_prefix;
    // No part may keep the id, because its remote session has the subscriptions of all parts.
    if (parts_.size() > 1 && !part.client_id.empty()) {
      part.client_id += fmt::format("-{}", number + 1);
    }
    const auto table = connector_table(part);
    if (!table) {
      obstacle_ = table.error().text;
    } else if (const auto flaws = connector::flaws_of(part, all_); !flaws.empty()) {
      obstacle_ = fmt::format("connector.{}: {}", flaws.front().option, flaws.front().text);
    } else if (all_.size() == config::kSectionInstancesMax) {
      obstacle_ = fmt::format("a file has at most {} connectors", config::kSectionInstancesMax);
    }
    all_.push_back(std::move(part));
    return table.value_or("");
  }

  std::string summary(std::string_view name) {
    const bool is_split = parts_.size() > 1;
    return fmt::format(
        "the bridge `{}` is the connector `{}`{}. {}", connection_.value, name,
        is_split ? fmt::format(" and {} more, one for each pair of prefixes", parts_.size() - 1)
                 : "",
        is_split || shared().client_id.empty()
            ? "The client id changes, so what waits for Mosquitto at the remote broker stays there"
            : "It has the same client id, so stop Mosquitto first");
  }

  MosquittoConf& conf_;
  const Directive& connection_;
  Connectors all_;
  config::Config shared_;  // Its one connector has what all parts share.
  Connectors parts_;       // Each has the filters of one pair of prefixes.
  std::size_t topic_lines_ = 0;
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
  for (const std::vector<const Directive*>& lines : conf.take_bridges()) {
    BridgeTranslator translator(conf, *lines.front(), all);
    for (const Directive* line : std::span(lines).subspan(1)) {
      translator.read(*line);
    }
    translator.finish(all, result, notes);
  }
  if (!all.empty()) {
    notes.add(NoteKind::kDiffers, {},
              "a connector publishes no state below $SYS, does not send out messages that were "
              "retained before it began, and refuses matching publishes while its queue is full");
  }
  return result;
}

}  // namespace godwit::cli
