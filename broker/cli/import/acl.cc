#include "broker/cli/import/acl.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <string_view>

#include "broker/client/settings.h"
#include "broker/mqtt/text/topic.h"

namespace godwit::cli {
namespace {

// A pattern that is written out for each user can multiply the size of the file.
constexpr std::size_t kImportedRulesBytesMax = std::size_t{60} << 20U;
constexpr std::size_t kPatternCopiesMax = 1'000'000;

// One `topic` or `pattern` line.
struct AclEntry {
  std::string_view place;
  bool allows = true;
  std::string_view action;  // The action as a Godwit rule names it.
  std::string topic;
};

bool has_placeholder(std::string_view text) { return text.contains("%c") || text.contains("%u"); }

std::string with_replaced(std::string_view text, std::string_view part, std::string_view by) {
  std::string result;
  for (std::size_t at = text.find(part); at != std::string_view::npos; at = text.find(part)) {
    result.append(text.substr(0, at)).append(by);
    text.remove_prefix(at + part.size());
  }
  return result.append(text);
}

// Puts `+` in place of each level that a rule cannot express. In a pattern these are levels in
// which %c or %u is only a part. In a plain topic they are all levels that contain %c or %u.
std::string widened(std::string_view topic, bool is_pattern) {
  std::string result;
  mqtt::TopicLevels levels(topic);
  std::string_view level;
  while (levels.next(level)) {
    const bool is_whole = is_pattern && (level == "%c" || level == "%u");
    result.append(has_placeholder(level) && !is_whole ? "+" : level).append("/");
  }
  result.pop_back();
  return result;
}

std::string rule_word(std::string_view text) {
  if (text == "#" || text.find_first_of(" \t\"\\#") == std::string_view::npos ||
      (text.ends_with("/#") && text.find_first_of(" \t\"\\#") == text.size() - 1)) {
    return std::string(text);
  }
  return '"' + with_replaced(with_replaced(text, "\\", "\\\\"), "\"", "\\\"") + '"';
}

class AclTranslator {
 public:
  AclTranslator(const AclContext& context, ImportNotes& notes)
      : context_(context),
        notes_(notes),
        users_(context.user_names.begin(), context.user_names.end()) {}

  void read(const ImportLine& line) {
    std::string_view rest = line.text;
    const std::string_view keyword = take_first_word(rest);
    if (keyword != "user" && keyword != "topic" && keyword != "pattern") {
      notes_.add_mistake(line.place, "a line of an ACL file begins with user, topic or pattern");
    } else if (rest.empty()) {
      notes_.add_mistake(line.place, fmt::format("nothing follows `{}`", keyword));
    } else if (keyword == "user") {
      user_ = rest;
    } else if (std::optional<AclEntry> entry = read_entry(line.place, rest)) {
      keep(std::move(*entry), keyword == "pattern");
    }
  }

  std::string write() {
    text_ = "# Translated from an ACL file of Mosquitto. The first rule that applies decides.\n";
    for (const auto& [user, entries] : sections_) {
      text_ += '\n';
      write_section(user, entries);
    }
    write_patterns();
    if (text_.size() > kImportedRulesBytesMax || copies_ > kPatternCopiesMax) {
      notes_.add_mistake(
          {}, "the rules would be larger than 60 MiB, or have over a million copies of patterns");
    }
    return std::move(text_);
  }

 private:
  static std::string who(std::string_view user) {
    return user.empty() ? "anonymous" : "user " + rule_word(user);
  }

  // Writes the denials first.
  void write_section(std::string_view user, const std::vector<AclEntry>& entries) {
    for (const bool allows : {false, true}) {
      for (const AclEntry& entry : entries) {
        if (entry.allows == allows) {
          write_entry(entry, who(user), false);
        }
      }
    }
  }

  std::optional<AclEntry> read_entry(std::string_view place, std::string_view rest) {
    AclEntry entry{.place = place, .action = "any", .topic = std::string(rest)};
    const std::string_view access = take_first_word(rest);
    if (!rest.empty()) {  // A single word is the topic, even if it is `read`.
      if (access != "read" && access != "write" && access != "readwrite" && access != "deny") {
        notes_.add_mistake(place, "read, write, readwrite or deny stands before the topic");
        return std::nullopt;
      }
      entry.allows = access != "deny";
      entry.action = access == "read" ? "subscribe" : (access == "write" ? "publish" : "any");
      entry.topic = rest;
    }
    if (entry.topic.starts_with("$share/") || entry.topic == "$share") {
      notes_.add(NoteKind::kLeftOut, place,
                 "a topic below $share: the rules for a topic hold for its shared subscriptions");
      return std::nullopt;
    }
    if (mqtt::TopicFilter::check(entry.topic, client::ClientLimits{}.codec)) {
      notes_.add_mistake(place,
                         "the topic is no valid filter: + and # stand for whole levels, # comes "
                         "last, and no comment may follow");
      return std::nullopt;
    }
    return entry;
  }

  void keep(AclEntry entry, bool is_pattern) {
    if (entry.allows && entry.action != "subscribe" && entry.topic.starts_with("$SYS/")) {
      notes_.add(NoteKind::kDiffers, entry.place,
                 "no client may publish below $SYS/, whatever the rules say");
    }
    if (is_pattern) {
      if (context_.client_id_is_user_name) {
        entry.topic = with_replaced(entry.topic, "%c", "%u");
      }
      patterns_.push_back(std::move(entry));
    } else if (std::ranges::any_of(user_, [](unsigned char c) { return c < 0x20 || c == 0x7F; })) {
      notes_.add(NoteKind::kLeftOut, entry.place, "its user's name has a control character");
    } else {
      if (!user_.empty()) {
        users_.insert(user_);
      }
      sections_[user_].push_back(std::move(entry));
    }
  }

  void write_rule(bool allows, std::string_view whom, std::string_view action,
                  std::string_view topic) {
    if (text_.size() <= kImportedRulesBytesMax) {
      text_ +=
          fmt::format("{:5} {} {} {}\n", allows ? "allow" : "deny", whom, action, rule_word(topic));
    }
  }

  void write_entry(const AclEntry& entry, std::string_view whom, bool is_pattern) {
    const std::string topic = widened(entry.topic, is_pattern);
    const std::string_view why = is_pattern ? "%c and %u stand only for whole levels in a rule"
                                            : "a rule cannot have %c or %u as mere letters";
    if (topic != entry.topic && entry.allows) {
      return notes_.add(NoteKind::kLeftOut, entry.place, fmt::format("{}: {}", entry.topic, why));
    }
    if (topic != entry.topic) {
      notes_.add(NoteKind::kDiffers, entry.place,
                 fmt::format("{} is denied in place of {}: {}", topic, entry.topic, why));
    }
    write_rule(entry.allows, whom, entry.action, topic);
  }

  // Counts a copy of a pattern for one user. Returns false when a limit is exceeded.
  bool may_copy() {
    return ++copies_ <= kPatternCopiesMax && text_.size() <= kImportedRulesBytesMax;
  }

  // Writes a pattern with the name of one user in place of %u.
  void write_for_user(const AclEntry& entry, const std::string& user) {
    const std::string topic = with_replaced(entry.topic, "%u", user);
    // Mosquitto does not substitute placeholders inside a user name.
    if (has_placeholder(user) || topic.contains("%u") || topic.starts_with("$share")) {
      if (!entry.allows) {
        write_rule(false, who(user), "any", widened(entry.topic, false));
      }
      return notes_.add(NoteKind::kLeftOut, entry.place,
                        fmt::format("this pattern cannot be written for the user `{:.256}`", user));
    }
    write_entry({entry.place, entry.allows, entry.action, topic}, who(user), true);
  }

  void write_pattern(const AclEntry& entry) {
    const bool names_user = entry.topic.contains("%u");
    const std::string without_name = with_replaced(entry.topic, "%u", "u");
    const bool is_for_each_user = entry.allows && !users_.empty() &&
                                  widened(entry.topic, true) != entry.topic &&
                                  widened(without_name, true) == without_name;
    if (is_for_each_user) {
      notes_.add(NoteKind::kDiffers, entry.place,
                 fmt::format("{} is written out for each user who is known today, because %u "
                             "stands only for a whole level in a rule",
                             entry.topic));
    }
    // A name with a slash is several levels for Mosquitto, and never fits %u in a rule.
    for (const std::string& user : is_for_each_user ? users_ : users_with_slash_) {
      if (!names_user || !may_copy()) {
        break;
      }
      if (user.find_first_of("+#") == std::string::npos) {
        write_for_user(entry, user);
      }
    }
    if (!is_for_each_user) {
      write_entry(entry, names_user ? "authenticated" : "everyone", true);
    }
  }

  void write_patterns() {
    if (patterns_.empty()) {
      return;
    }
    text_ += "\n# These were patterns.\n";
    for (const std::string& user : users_) {
      if (user.contains('/')) {
        users_with_slash_.insert(user);
      }
      // In Mosquitto a pattern grants nothing to a user name that contains a wildcard.
      const bool has_wildcard = user.find_first_of("+#") != std::string::npos;
      for (std::size_t i = 0; has_wildcard && i < patterns_.size() && may_copy(); ++i) {
        write_rule(false, who(user), "any", widened(patterns_[i].topic, false));
      }
    }
    for (const bool allows : {false, true}) {
      for (const AclEntry& entry : patterns_) {
        if (entry.allows == allows) {
          write_pattern(entry);
        }
      }
    }
    note_odd_names();
  }

  void note_odd_names() {
    const bool grants_without_id = std::ranges::any_of(patterns_, [](const AclEntry& entry) {
      return entry.allows && !(entry.topic.contains("%c") && entry.topic.contains("%u"));
    });
    if (grants_without_id) {
      notes_.add(NoteKind::kAllowsMore, patterns_.front().place,
                 "Mosquitto refuses all patterns to a client id or user name with + or #. In "
                 "Godwit such a name only fails to fit %c or %u");
    }
  }

  const AclContext& context_;
  ImportNotes& notes_;
  std::set<std::string> users_;  // Users in the password file and in the sections.
  std::set<std::string> users_with_slash_;
  std::string user_;  // User of the current section; empty for anonymous clients.
  std::map<std::string, std::vector<AclEntry>> sections_;
  std::vector<AclEntry> patterns_;
  std::string text_;
  std::size_t copies_ = 0;
};

}  // namespace

std::string import_acl(const std::vector<ImportLine>& lines, const AclContext& context,
                       ImportNotes& notes) {
  AclTranslator translator(context, notes);
  for (const ImportLine& line : lines) {
    translator.read(line);
  }
  notes.add(NoteKind::kDiffers, {},
            "Godwit refuses a subscription to which the rules allow no topic, and a CONNECT whose "
            "will they deny; Mosquitto accepts such a subscription and sends nothing");
  return translator.write();
}

}  // namespace godwit::cli
