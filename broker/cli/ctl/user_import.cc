#include "broker/cli/ctl/user_import.h"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <cstdio>
#include <deque>
#include <filesystem>

#include "base/encoding/plain_text.h"
#include "base/os/user_file.h"
#include "broker/access/crypto/drawn_hasher.h"
#include "broker/access/passwords/password_limits.h"
#include "broker/cli/ctl/user_list.h"

namespace godwit::cli {
namespace {

constexpr std::size_t kUserListBytesMax = std::size_t{1} << 30U;
// Escapes may double a batch, and a request has at most 256 KiB.
constexpr std::size_t kUserBatchBytesMax = std::size_t{120} << 10U;

class UserImport {
 public:
  UserImport(const RunningNode& node, const CtlCommand& command, Console& console)
      : node_(node), command_(command), console_(console) {}

  Result<void, ApiFailure> run() {
    if (auto prepared = prepare(); !prepared || is_set("check")) {
      return prepared;
    }
    auto stored = send_all(false);
    if (!stored) {
      stored.error().text += fmt::format(
          "\n{} of {} users are confirmed. Run the same command again to store the rest.",
          sums_.users(), users_.size());
    }
    return stored;
  }

  [[nodiscard]] std::string summary() const {
    if (command_.json) {
      return admin::text_of({{"stored", !is_set("check")},
                             {"added", sums_.added},
                             {"replaced", sums_.replaced},
                             {"unchanged", sums_.unchanged},
                             {"missing", console_.missing()}}) +
             '\n';
    }
    return fmt::format(
        "{}: {} added, {} replaced, {} unchanged.\n",
        is_set("check") ? "Nothing is changed. The users would be stored" : "The users are stored",
        sums_.added, sums_.replaced, sums_.unchanged);
  }

 private:
  struct Sums {
    std::size_t added = 0;
    std::size_t replaced = 0;
    std::size_t unchanged = 0;
    std::size_t records = 0;
    std::size_t room = 0;
    [[nodiscard]] std::size_t users() const { return added + replaced + unchanged; }
  };

  [[nodiscard]] bool is_set(const char* flag) const {
    return command_.arguments.contains(flag) && command_.arguments.at(flag) == "true";
  }

  // Does everything that may refuse the import, and then writes the secrets.
  Result<void, ApiFailure> prepare() {
    if (const auto read = read_users(); !read) {
      return fail(ApiFailure{read.error().text, 400});
    }
    if (auto checked = send_all(true); !checked) {
      return checked;
    }
    Result<void> ready = is_set("replace") ? Result<void>() : replacing_.result();
    if (ready && sums_.records > sums_.room) {
      ready = fail(Error{
          fmt::format("nothing is changed, because {} users are new and only {} more can be stored",
                      sums_.records, sums_.room)});
    }
    ready = ready && !is_set("check") && !new_secrets_.empty() ? write_secrets() : ready;
    if (!ready) {
      return fail(ApiFailure{ready.error().text});
    }
    return {};
  }

  [[nodiscard]] std::optional<DigestForm> digest_form() const {
    const auto* name = std::ranges::find(kDigestForms, command_.hash);
    const auto form = static_cast<access::ImportedHash::Form>(name - kDigestForms.begin());
    return name == kDigestForms.end() ? std::nullopt
                                      : std::optional(DigestForm{form, command_.iterations});
  }

  Result<void> read_users() {
    auto text = os::read_text_file(command_.users_file, kUserListBytesMax);
    if (!text) {
      return fail(std::move(text.error()));
    }
    const bool draws = !command_.secrets_file.empty();
    auto users = read_user_list(texts_.emplace_back(*std::move(text)), command_.users_file,
                                draws ? ListOf::kHashesOrNames : ListOf::kHashes, digest_form());
    if (!users || users->users.empty()) {
      return fail(users ? Error{command_.users_file + ": has no users"} : users.error());
    }
    users_ = std::move(users->users);
    cells_ = std::move(users->texts);
    for (const std::string& note : users->notes) {
      fmt::print(stderr, "godwit: {}: {}\n", printable(command_.users_file), note);
    }
    return draws ? draw_secrets() : Result<void>();
  }

  [[nodiscard]] Result<std::string> read_secrets() const {
    const std::string& file = command_.secrets_file;
    if (!os::file_exists(file)) {
      return std::string();
    }
    if (std::error_code error; !std::filesystem::is_regular_file(file, error)) {
      return fail(Error{file + ": --secrets must name a regular file"});
    }
    return os::read_text_file(file, kUserListBytesMax);
  }

  Result<void> draw_secrets() {
    auto text = read_secrets();
    if (!text) {
      return fail(std::move(text.error()));
    }
    old_secrets_ = *std::move(text);
    const auto known = read_user_list(old_secrets_, command_.secrets_file, ListOf::kSecrets);
    if (!known) {
      return fail(known.error());
    }
    for (ListedUser& user : users_) {
      if (!user.value.empty()) {
        continue;
      }
      const auto found = std::ranges::lower_bound(known->users, user.name, {}, &ListedUser::name);
      if (found != known->users.end() && found->name == user.name) {
        user.value = texts_.emplace_back(crypto::DrawnHasher().hash(found->value).value());
      } else {
        const access::DrawnSecret secret = crypto::draw_secret();
        new_secrets_.append(user.name).append(":").append(secret.password).append("\n");
        user.value = texts_.emplace_back(secret.hash);
      }
    }
    return {};
  }

  [[nodiscard]] Result<void> write_secrets() const {
    const os::FolderLock lock(command_.secrets_file);
    if (const auto now = read_secrets(); !now || *now != old_secrets_) {
      return fail(Error{command_.secrets_file + ": has changed meanwhile; run the command again"});
    }
    const bool has_line_end = old_secrets_.empty() || old_secrets_.ends_with('\n');
    return os::replace_file(command_.secrets_file,
                            old_secrets_ + (has_line_end ? "" : "\n") + new_secrets_);
  }

  Result<void, ApiFailure> send_all(bool only_checks) {
    auto shown = std::chrono::steady_clock::now();
    for (sums_ = {}; sums_.users() < users_.size();) {
      if (auto sent = send_batch(only_checks); !sent) {
        return sent;
      }
      if (const auto now = std::chrono::steady_clock::now();
          now - shown >= std::chrono::seconds(1)) {
        shown = now;
        fmt::print(stderr, "{} of {} users are {}.\n", sums_.users(), users_.size(),
                   only_checks ? "checked" : "stored");
      }
    }
    return {};
  }

  Result<void, ApiFailure> send_batch(bool only_checks) {
    const std::size_t first = sums_.users();
    std::size_t end = first;
    std::string lines;
    for (; end < std::min(users_.size(), first + access::kBatchUsersMax) &&
           lines.size() < kUserBatchBytesMax;
         ++end) {
      lines.append(users_[end].name).append(":").append(users_[end].value).append("\n");
    }
    const auto answer = node_.call("POST", "users",
                                   {{"users", lines},
                                    {"check", only_checks},
                                    {"replace", is_set("replace")},
                                    {"more", end < users_.size()}});
    if (!answer) {
      return fail(answer.error().status == 405
                      ? ApiFailure{"this node runs a version that cannot import users"}
                      : answer.error());
    }
    const auto number = [&](const char* name) { return answer->at(name).get<std::size_t>(); };
    const Sums sums{sums_.added + number("added"), sums_.replaced + number("replaced"),
                    sums_.unchanged + number("unchanged"), sums_.records + number("records"),
                    number("room")};
    if (sums.users() <= first || sums.users() > end) {
      return fail(ApiFailure{"the answer is not that of a Godwit node"});
    }
    sums_ = sums;
    for (const admin::Json& line : answer->at("replacing_lines")) {
      replacing_.add(users_[std::min(first + line.get<std::size_t>() - 1, end - 1)].line,
                     "the user has another password, or is removed; --replace overrides that");
    }
    console_.note_missing(*answer);
    return {};
  }

  const RunningNode& node_;
  const CtlCommand& command_;
  Console& console_;
  // `users_` has views into these two.
  std::deque<std::string> texts_;
  std::deque<std::string> cells_;
  std::vector<ListedUser> users_;
  std::string old_secrets_;
  std::string new_secrets_;
  LineFaults replacing_{command_.users_file};
  Sums sums_;
};

}  // namespace

void import_users(const RunningNode& node, const CtlCommand& command, Console& console) {
  UserImport job(node, command, console);
  if (const auto done = job.run(); !done) {
    return console.fail_with(done.error());
  }
  console.print(job.summary());
}

}  // namespace godwit::cli
