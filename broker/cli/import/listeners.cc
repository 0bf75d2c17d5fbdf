#include "broker/cli/import/listeners.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "broker/config/address.h"
#include "broker/config/files/loaded.h"
#include "broker/config/sources/value.h"
#include "broker/tenancy/definition.h"

namespace godwit::cli {
namespace {

std::unexpected<Error> cannot_listen(std::string_view why) { return fail(Error{std::string(why)}); }

// The listener's name has at most 48 characters, of which `mount-` and a number take some.
constexpr std::size_t kImportedTenantStemBytesMax = 36;

// Returns the rule for the mounts of tenants that this one breaks, or an empty text.
std::string_view flaw_of_mount_point(const std::string& mount) {
  if (mount.contains('%')) {
    return "takes a % for the beginning of a placeholder";
  }
  return tenancy::flaw_of_mount(mount);
}

// Joins the letters and digits of the mount with `-`, and adds a number if the name is taken.
std::string tenant_name_of_mount(std::string_view mount, const std::vector<ImportedTenant>& taken) {
  std::string stem;
  for (const char c : mount.substr(0, kImportedTenantStemBytesMax)) {
    if ((c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9')) {
      stem += c;
    } else if (!stem.empty() && !stem.ends_with('-')) {
      stem += '-';
    }
  }
  stem = stem.empty() ? "tenant" : stem.substr(0, stem.find_last_not_of('-') + 1);
  std::string name = stem;
  for (int number = 2; std::ranges::count(taken, name, &ImportedTenant::name) != 0; ++number) {
    name = fmt::format("{}-{}", stem, number);
  }
  return name;
}

class ListenerTranslator {
 public:
  // `tenants` are those of the listeners that are kept so far.
  ListenerTranslator(MosquittoConf& conf, ImportedListener& listener,
                     std::vector<ImportedTenant> tenants)
      : conf_(conf), listener_(listener), tenants_(std::move(tenants)) {}

  // The error says why the listener is left out.
  Result<void> translate() {
    if (auto bound = read_bind(); !bound) {
      return bound;
    }
    if (auto mounted = read_mount_point(); !mounted) {
      return mounted;
    }
    if (take("tls_engine") != nullptr || word_of("tls_keyform") == "engine") {
      return cannot_listen("Godwit reads keys from PEM files only");
    }
    if (flag("proxy_protocol_v2_require_tls")) {
      return cannot_listen("Godwit does not check whether a client came to the proxy with TLS");
    }
    if (flag("enable_proxy_protocol")) {
      listener_.options.emplace_back("proxy_protocol", "true");
    }
    const std::string protocol = word_of("protocol");
    if (!protocol.empty() && protocol != "mqtt" && protocol != "websockets") {
      return cannot_listen("its protocol is neither mqtt nor websockets");
    }
    if (take("psk_hint") != nullptr) {
      return read_pre_shared_keys();
    }
    const bool has_tls = take("certfile") != nullptr || take("keyfile") != nullptr;
    listener_.section = has_tls ? "listener.tls" : "listener.tcp";
    if (protocol == "websockets") {
      listener_.section = has_tls ? "listener.wss" : "listener.ws";
      read_websocket();
    }
    if (has_tls) {
      const Result<void> read = read_tls();
      return read ? read_client_certificates() : read;
    }
    if (flag("require_certificate") || flag("use_identity_as_username") ||
        flag("use_subject_as_username")) {
      return cannot_listen("it asks clients for certificates, but has no certfile and keyfile");
    }
    return {};
  }

 private:
  const Directive* take(std::string_view name) { return conf_.take(name, listener_.index); }
  bool flag(std::string_view name) { return conf_.take_flag(name, listener_.index); }
  void note(NoteKind kind, std::string_view text) {
    listener_.notes.add(kind, listener_.place, text);
  }

  // Returns the first word of an option's value, or an empty string.
  std::string word_of(std::string_view name) {
    const Directive* directive = take(name);
    std::string_view rest = directive == nullptr ? std::string_view() : directive->value;
    return std::string(take_first_word(rest));
  }

  Result<void> read_bind() {
    std::string port = word_of("port");
    std::string host = listener_.is_local_only ? "localhost" : word_of("bind_address");
    if (const Directive* line = take("listener")) {
      std::string_view rest = line->value;
      port = take_first_word(rest);
      host = rest.starts_with('#') ? std::string_view() : take_first_word(rest);
    }
    const std::int64_t number = port.empty() ? 1883 : config::parse_integer(port).value_or(-1);
    if (number == 0) {
      return cannot_listen("Godwit does not listen on Unix sockets");
    }
    if (number < 0 || number > 65'535) {
      return cannot_listen("its port is not a number from 1 to 65535");
    }
    if (const std::string device = word_of("bind_interface"); device == "lo") {
      host = "localhost";
    } else if (!device.empty()) {
      return cannot_listen("Godwit binds addresses, not interfaces; name the address instead");
    }
    const std::string domain = word_of("socket_domain");
    if (!domain.empty() && domain != "ipv4" && domain != "ipv6") {
      return cannot_listen("its socket_domain is neither ipv4 nor ipv6");
    }
    if (!domain.empty() && host.empty()) {
      host = domain == "ipv4" ? "0.0.0.0" : "::";
    } else if (!domain.empty() && host == "localhost") {
      host = domain == "ipv4" ? "127.0.0.1" : "::1";
    }
    listener_.bind =
        config::address_text(host.empty() ? "*" : host, static_cast<std::uint16_t>(number));
    if (!config::parse_bind(listener_.bind)) {
      return cannot_listen("Godwit binds addresses, not host names; name the address instead");
    }
    return {};
  }

  // The mount is the whole rest of the line, as in Mosquitto.
  Result<void> read_mount_point() {
    const Directive* line = take("mount_point");
    if (line == nullptr) {
      return {};
    }
    const std::string& mount = line->value;
    if (const std::string_view flaw = flaw_of_mount_point(mount); !flaw.empty()) {
      return cannot_listen(
          fmt::format("its mount_point cannot be the mount of a tenant, which {}", flaw));
    }
    listener_.tenant = {tenant_name_of_mount(mount, tenants_), mount};
    for (const ImportedTenant& other : tenants_) {
      if (other.mount == mount) {
        listener_.tenant = other;
      } else if (mount.starts_with(other.mount) || other.mount.starts_with(mount)) {
        return cannot_listen(
            fmt::format("its mount_point {} and the earlier one {} are nested, which those of "
                        "tenants cannot be",
                        mount, other.mount));
      }
    }
    listener_.options.emplace_back("name", listener_.tenant.listener());
    listener_.notes.add(
        NoteKind::kDiffers, line->place,
        fmt::format("mount_point: the clients of this listener belong to the tenant `{}`. It has "
                    "client ids and shared groups of its own, and most topics that begin with $ "
                    "are refused",
                    listener_.tenant.name));
    return {};
  }

  void read_websocket() {
    listener_.options.emplace_back("path", "*");
    std::vector<std::string_view> origins;
    for (const Directive* line : conf_.take_all("websockets_origin", listener_.index)) {
      std::string_view rest = line->value;
      origins.push_back(take_first_word(rest));
    }
    if (!origins.empty()) {
      listener_.options.emplace_back("origins", fmt::format("{}", fmt::join(origins, " ")));
      note(
          NoteKind::kAllowsMore,
          "websockets_origin: Godwit refuses other pages, but lets in a program without an origin");
    }
  }

  Result<void> add_file(std::string_view name, std::string key) {
    const Directive* directive = take(name);
    if (directive == nullptr) {
      return cannot_listen(fmt::format("it has no {}", name));
    }
    auto path = conf_.locate(*directive);
    if (!path) {
      return fail(std::move(path.error()));
    }
    listener_.options.emplace_back(std::move(key), std::move(*path));
    return {};
  }

  Result<void> read_tls_version() {
    const std::string version = word_of("tls_version");
    if (version == "tlsv1.3") {
      listener_.options.emplace_back("minimum_version", "1.3");
    } else if (version == "tlsv1.1" || version == "tlsv1") {
      note(NoteKind::kDiffers, "tls_version: Godwit speaks no TLS older than 1.2");
    } else if (!version.empty() && version != "tlsv1.2") {
      return cannot_listen("its tls_version is unknown");
    }
    return {};
  }

  // With a key, Godwit asks for no password, and takes the identity as the user name.
  Result<void> read_pre_shared_keys() {
    if (word_of("protocol") == "websockets") {
      return cannot_listen("the import takes pre-shared keys only with `protocol mqtt`");
    }
    if (!flag("use_identity_as_username")) {
      return cannot_listen(
          "Godwit takes the identity of a pre-shared key as the user name, and asks for no "
          "password; add `use_identity_as_username true` if you want that");
    }
    listener_.section = "listener.tls";
    listener_.logs_in_by_certificate = true;
    note(NoteKind::kDiffers,
         "psk_hint: Godwit sends no hint, and refuses a client that sends another user name than "
         "the identity of its key");
    // A certificate would open the listener to clients with passwords.
    for (const char* name :
         {"certfile", "keyfile", "cafile", "capath", "crlfile", "require_certificate"}) {
      if (take(name) != nullptr) {
        note(NoteKind::kLeftOut,
             fmt::format("{}: this listener admits only clients with a pre-shared key", name));
      }
    }
    const Result<void> read = read_tls_version();
    return read ? add_file("psk_file", "psk_file") : read;
  }

  Result<void> read_tls() {
    if (auto read = read_tls_version(); !read) {
      return read;
    }
    const Result<void> added = add_file("certfile", "certificate_file");
    return added ? add_file("keyfile", "key_file") : added;
  }

  Result<void> read_client_certificates() {
    listener_.logs_in_by_certificate = flag("use_identity_as_username");
    if (flag("use_subject_as_username") && !listener_.logs_in_by_certificate) {
      return cannot_listen(
          "Godwit takes the common name of a certificate as the user name, but not the whole "
          "subject");
    }
    if (!flag("require_certificate")) {
      if (listener_.logs_in_by_certificate) {
        return cannot_listen("use_identity_as_username needs require_certificate");
      }
      if (take("cafile") != nullptr) {
        note(NoteKind::kDiffers,
             "cafile is not used without require_certificate; if clients need an intermediate "
             "certificate from it, append that to the certificate file");
      }
      return {};
    }
    if (take("capath") != nullptr) {
      if (take("cafile") == nullptr) {
        return cannot_listen("Godwit has no capath; join its certificates in one cafile");
      }
      note(NoteKind::kLeftOut, "capath: only the certificates of cafile are trusted");
    }
    listener_.options.emplace_back("client_certificates", "required");
    if (listener_.logs_in_by_certificate) {
      listener_.options.emplace_back("identity", "common_name");
      note(NoteKind::kDiffers,
           "Godwit refuses a client that sends another user name than its certificate has; "
           "Mosquitto ignores that name");
    }
    const Result<void> added = add_file("cafile", "client_ca_file");
    return added && take("crlfile") != nullptr ? add_file("crlfile", "crl_file") : added;
  }

  MosquittoConf& conf_;
  ImportedListener& listener_;
  std::vector<ImportedTenant> tenants_;
};

config::ConfigSources sources_of_listeners(const std::vector<ImportedListener>& listeners) {
  config::ConfigSources sources{.file = std::nullopt};
  const auto set = [&](std::string option, std::size_t instance, const std::string& value,
                       const std::string& place) {
    sources.flags.push_back({std::move(option), instance, config::Untyped{value}, place, {}});
  };
  set("access.allow_anonymous", 0, "true", "import");
  set("http.bind", 0, "off", "import");
  std::map<std::string, std::size_t> counts;
  for (const ImportedListener& listener : listeners) {
    const std::size_t instance = counts[listener.section]++;
    set(listener.section + ".bind", instance, listener.bind, listener.place);
    for (const auto& [key, value] : listener.options) {
      set(listener.section + '.' + key, instance, value, listener.place);
    }
  }
  for (const ImportedTenant& tenant : tenants_of_listeners(listeners)) {
    const std::size_t instance = counts["tenant"]++;
    set("tenant.name", instance, tenant.name, "mount_point");
    set("tenant.listener", instance, tenant.listener(), "mount_point");
    set("tenant.mount", instance, tenant.mount, "mount_point");
  }
  return sources;
}

// Checks the last listener as a start would: its files alone, and its address against the others.
Result<void> try_last_listener(const std::vector<ImportedListener>& listeners) {
  if (const auto alone =
          config::load_all(sources_of_listeners({listeners.back()}), net::TlsTicketKey{});
      !alone) {
    return fail(alone.error().front());
  }
  if (const auto together = config::load_config(sources_of_listeners(listeners)); !together) {
    return fail(together.error().front());
  }
  return {};
}

void leave_out_default_listener(const ImportedListener& listener, MosquittoConf& conf,
                                ImportNotes& notes) {
  // Mosquitto refuses these too. Without them, the listener that they were meant for would be open.
  for (const std::string_view name : {"listener_allow_anonymous", "plugin_use"}) {
    if (const Directive* line = conf.take(name)) {
      notes.add_mistake(line->place,
                        fmt::format("{} needs a `listener` before it in its file", name));
    }
  }
  if (conf.has_lines_of(0)) {
    leave_out_listener(listener,
                       "these options stand before the first `listener` of their file, so they "
                       "belong to the default listener, which no `port` asks for",
                       conf, notes);
  }
}

}  // namespace

std::vector<ImportedTenant> tenants_of_listeners(const std::vector<ImportedListener>& listeners) {
  std::vector<ImportedTenant> tenants;
  for (const ImportedListener& listener : listeners) {
    const std::string& name = listener.tenant.name;
    if (!name.empty() && std::ranges::count(tenants, name, &ImportedTenant::name) == 0) {
      tenants.push_back(listener.tenant);
    }
  }
  return tenants;
}

void leave_out_listener(const ImportedListener& listener, std::string_view why, MosquittoConf& conf,
                        ImportNotes& notes) {
  notes.add(NoteKind::kLeftOut, listener.place,
            fmt::format("the listener {}{}({}): {}", listener.bind,
                        listener.bind.empty() ? "" : " ", conf.take_listener(listener.index), why));
}

std::vector<ImportedListener> import_listeners(MosquittoConf& conf, ImportNotes& notes) {
  std::vector<ImportedListener> kept;
  if (conf.listener_lines() >= config::kSectionInstancesMax) {
    notes.add_mistake({},
                      fmt::format("there are {} listeners or more", config::kSectionInstancesMax));
    return kept;
  }
  for (std::size_t index = 0; index <= conf.listener_lines(); ++index) {
    const Directive* line = conf.take(index == 0 ? "port" : "listener", index);
    line = line == nullptr ? conf.take("bind_address") : line;
    ImportedListener listener{.index = index, .place = line == nullptr ? "" : line->place};
    if (line == nullptr && conf.listener_lines() > 0) {
      leave_out_default_listener(listener, conf, notes);
      continue;
    }
    if (line == nullptr) {
      listener.is_local_only = true;
      // Some options of the default listener make Mosquitto open it on all addresses.
      listener.notes.add(conf.has_lines_of(0) ? NoteKind::kDiffers : NoteKind::kNotNeeded, {},
                         "the file names no listener, so only this machine can connect; change "
                         "`bind` to let others in");
    }
    Result<void> done = ListenerTranslator(conf, listener, tenants_of_listeners(kept)).translate();
    kept.push_back(std::move(listener));
    if (done) {
      done = try_last_listener(kept);
    }
    if (!done) {
      leave_out_listener(kept.back(), done.error().text, conf, notes);
      kept.pop_back();
    }
  }
  return kept;
}

}  // namespace godwit::cli
