#include "broker/cli/import/access.h"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <system_error>
#include <utility>

#include "base/os/user_file.h"
#include "broker/cli/import/acl.h"
#include "broker/cli/import/passwords.h"
#include "broker/cli/import/plugins.h"

namespace godwit::cli {
namespace {

// These settings of a listener decide which clients may connect.
struct ImportLogin {
  bool anonymous = false;
  std::string password_file;

  [[nodiscard]] bool admits_nobody() const { return !anonymous && password_file.empty(); }
  [[nodiscard]] bool admits_everybody() const { return anonymous && password_file.empty(); }
  [[nodiscard]] bool is_within(const ImportLogin& other) const {
    return admits_nobody() || other.admits_everybody() ||
           (password_file == other.password_file && (!anonymous || other.anonymous));
  }
  friend bool operator==(const ImportLogin&, const ImportLogin&) = default;
};

// These settings of a listener decide which topics its clients may use.
struct ImportRights {
  std::string acl_file;
  bool client_id_is_user_name = false;
  bool denies_all = false;  // A plugin decided access, and its rules are unknown.

  [[nodiscard]] bool is_within(const ImportRights& other) const {
    if (denies_all || other.denies_all) {
      return denies_all;
    }
    return other.acl_file.empty() || (acl_file == other.acl_file &&
                                      (client_id_is_user_name || !other.client_id_is_user_name));
  }
  friend bool operator==(const ImportRights&, const ImportRights&) = default;
};

struct ImportSecurity {
  ImportLogin login;
  ImportRights rights;
  bool by_certificate = false;  // If true, `login` does not apply.

  [[nodiscard]] bool is_within(const ImportSecurity& listener) const {
    return rights.is_within(listener.rights) &&
           (listener.by_certificate || login.is_within(listener.login));
  }
  [[nodiscard]] bool is_same(const ImportSecurity& listener) const {
    return rights == listener.rights && (listener.by_certificate || login == listener.login);
  }
};

std::string locate_access_file(MosquittoConf& conf, const Directive* directive,
                               ImportNotes& notes) {
  if (directive == nullptr) {
    return {};
  }
  const auto path = conf.locate(*directive);
  std::error_code error;
  if (path && std::filesystem::is_regular_file(*path, error)) {
    return *path;
  }
  notes.add_mistake(directive->place, path ? *path + " is no regular file" : path.error().text);
  return {};
}

bool admits_anonymous(MosquittoConf& conf, const ImportedListener& listener) {
  const Directive* line = conf.take("allow_anonymous", listener.index);
  if (const Directive* own = conf.take("listener_allow_anonymous", listener.index)) {
    // With per_listener_settings both set the same thing, and the later line counts.
    line = line != nullptr && conf.belongs_to_listener(*line) ? std::max(line, own) : own;
  }
  return line == nullptr ? listener.is_local_only : line->number != 0;
}

// A listener has one file of each kind, so a plugin with a second one counts as unknown.
void read_plugins(MosquittoConf& conf, ImportedListener& listener, ImportSecurity& security,
                  ImportNotes& notes) {
  std::vector<const Directive*> unknown;
  for (const MosquittoPlugin& plugin : take_plugins(conf, listener.index)) {
    std::string& kept =
        plugin.stands_for == "acl_file" ? security.rights.acl_file : security.login.password_file;
    const std::string file =
        locate_access_file(conf, take_plugin_file(conf, plugin, listener.notes), notes);
    if (!file.empty() && (kept.empty() || kept == file)) {
      kept = file;
    } else if (plugin.stands_for != "persistence") {
      unknown.push_back(plugin.line);
    }
  }
  security.rights.denies_all = !unknown.empty() && security.rights.acl_file.empty();
  for (const Directive* line : unknown) {
    listener.notes.add(
        security.rights.denies_all ? NoteKind::kLeftOut : NoteKind::kAllowsMore, line->place,
        fmt::format(
            "{} {}: Godwit has no plugins, so the users and refusals of this one are gone{}",
            line->name, line->value,
            security.rights.denies_all ? "; the rules deny everything until you write some" : ""));
  }
}

ImportSecurity read_security(MosquittoConf& conf, ImportedListener& listener, ImportNotes& notes) {
  const std::size_t index = listener.index;
  ImportSecurity security;
  security.by_certificate = listener.logs_in_by_certificate;
  security.login = {admits_anonymous(conf, listener),
                    locate_access_file(conf, conf.take("password_file", index), notes)};
  security.rights.acl_file = locate_access_file(conf, conf.take("acl_file", index), notes);
  read_plugins(conf, listener, security, notes);
  if (conf.take_flag("use_username_as_clientid", index)) {
    security.rights.client_id_is_user_name = !security.rights.acl_file.empty();
    // With this option Mosquitto refuses clients without a user name.
    security.login.anonymous = security.login.admits_everybody();
    listener.notes.add(NoteKind::kAllowsMore, listener.place,
                       "use_username_as_clientid: clients of Godwit choose their own ids, so a "
                       "user can connect several times; in the rules %c has become %u");
  }
  if (security.by_certificate) {
    security.login = {};
  }
  return security;
}

// Returns the settings that serve the most listeners. In a tie, the first candidate wins.
ImportSecurity choose_security(const std::vector<ImportSecurity>& all) {
  ImportSecurity best = all.front();
  std::pair<int, int> best_score{-1, -1};
  for (const ImportSecurity& for_login : all) {
    for (const ImportSecurity& for_rights : all) {
      const ImportSecurity candidate{for_login.login, for_rights.rights};
      std::pair<int, int> score;  // Number of usable listeners, then of unchanged listeners.
      for (const ImportSecurity& listener : all) {
        const bool is_of_use = !candidate.rights.denies_all &&
                               (listener.by_certificate || !candidate.login.admits_nobody());
        score.first += is_of_use && candidate.is_within(listener) ? 1 : 0;
        score.second += candidate.is_same(listener) ? 1 : 0;
      }
      if (score > best_score) {
        best = candidate;
        best_score = score;
      }
    }
  }
  return best;
}

std::string stricter_text(const ImportSecurity& chosen, const ImportSecurity& listener) {
  std::string text = "all listeners of Godwit have the same users and rules, so here";
  if (!listener.by_certificate && chosen.login != listener.login) {
    text += chosen.login.anonymous ? " a user name needs its password" : " clients have to log in";
    text += chosen.rights == listener.rights ? "" : " and";
  }
  return text + (chosen.rights == listener.rights ? "" : " the rules of another listener hold");
}

std::string read_access_file(const std::string& path, ImportNotes& notes) {
  auto text = os::read_text_file(path, kImportFileBytesMax);
  if (!text) {
    notes.add_mistake({}, text.error().text);
  }
  return text.value_or("");
}

ImportedAccess translate_security(const ImportSecurity& chosen, bool needs_login,
                                  ImportNotes& notes) {
  ImportedAccess access;
  access.allows_anonymous = chosen.login.anonymous;
  AclContext context{.user_names = {},
                     .client_id_is_user_name = chosen.rights.client_id_is_user_name};
  if (const std::string& file = chosen.login.password_file; !file.empty()) {
    const std::string text = read_access_file(file, notes);
    const access::PasswordFile users = import_passwords(import_lines(text, file, notes), notes);
    access.passwords = users.text();
    for (const auto& user : users.hashes()) {
      context.user_names.push_back(user.first);
    }
  } else if (chosen.login.admits_nobody() && needs_login) {
    access.passwords = "";
    notes.add(NoteKind::kDiffers, {},
              "there is no password_file and allow_anonymous is not true, so nobody can log in "
              "until you add users with `godwit passwd godwit.passwords USER`");
  }
  if (const std::string& file = chosen.rights.acl_file; !file.empty()) {
    const std::string text = read_access_file(file, notes);
    access.rules = import_acl(import_lines(text, file, notes), context, notes);
    if (chosen.login.admits_everybody()) {
      notes.add(NoteKind::kAllowsMore, {},
                "without a password file Mosquitto believes any user name. Godwit ignores the "
                "name, so such a client has the rights of anonymous clients in place of its own");
    }
  } else if (chosen.rights.denies_all) {
    access.rules = "# A plugin of Mosquitto decided. What no rule allows is denied.\n";
  }
  return access;
}

}  // namespace

ImportedAccess import_access(MosquittoConf& conf, std::vector<ImportedListener>& listeners,
                             ImportNotes& notes) {
  std::vector<ImportSecurity> all;
  for (ImportedListener& listener : listeners) {
    all.push_back(read_security(conf, listener, notes));
    if (!notes.mistakes().empty()) {
      return {};
    }
  }
  const ImportSecurity chosen = choose_security(all);
  std::vector<ImportedListener> kept;
  for (std::size_t i = 0; i < all.size(); ++i) {
    ImportedListener& listener = listeners[i];
    if (!chosen.is_within(all[i])) {
      leave_out_listener(listener,
                         "all listeners of Godwit have the same users and rules, and those that "
                         "are carried over would allow more here",
                         conf, notes);
      continue;
    }
    if (!chosen.is_same(all[i])) {
      notes.add(NoteKind::kDiffers, listener.place, stricter_text(chosen, all[i]));
    }
    notes.add(listener.notes);
    kept.push_back(std::move(listener));
  }
  listeners = std::move(kept);
  const bool needs_login =
      !std::ranges::all_of(listeners, &ImportedListener::logs_in_by_certificate);
  return translate_security(chosen, needs_login, notes);
}

}  // namespace godwit::cli
