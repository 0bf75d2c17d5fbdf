// `godwit passwd` and `godwit token`.

#include "broker/cli/common/flags.h"
#include "broker/cli/users/passwd.h"
#include "broker/cli/users/token.h"

namespace godwit::cli {
namespace {

constexpr const char* kPasswdFooter =
    "The file is replaced in one step, and its comments stay. A file that is mounted by itself is "
    "written in place.\n\n"
    "Exit codes: 0 done, 1 the token could not be printed, 2 the command line, the password or the "
    "file is wrong.";

class Passwd final : public PlainSubcommand<PasswdCommand> {
 public:
  explicit Passwd(CLI::App& root)
      : PlainSubcommand(root.add_subcommand("passwd", "Set or remove a user of a password file")) {
    app_.footer(kPasswdFooter);
    app_.add_option("FILE", command_.file, "The password file; made if need be")->required();
    app_.add_option("USER", command_.user_name, "The user name")->required();
    app_.add_flag("--delete", command_.erase, "Remove the user");
    CLI::Option* scram =
        app_.add_flag("--scram", command_.scram,
                      "Let the user prove the password by SCRAM-SHA-256 too, without sending it");
    app_.add_option("--iterations", command_.iterations,
                    "What a proof costs the client, and a stolen file the thief")
        ->check(CLI::Range(access::kScramIterationsMin, access::kScramIterationsMax))
        ->needs(scram)
        ->capture_default_str();
    app_.add_flag("--stdin", command_.from_standard_input,
                  "Read the password as one line from standard input, without asking");
    app_.add_flag("--token", command_.token,
                  "Set a random password, and print it as a token for the HTTP gateway. `godwit "
                  "token FILE NAME` makes those of the administration")
        ->excludes("--stdin", "--delete");
  }
};

constexpr const char* kTokenFooter =
    "Prints a new token once, and keeps only its hash in the file. An earlier token of that name "
    "ends. Name the file in http.tokens_file of every node, and reload them. The role viewer (or "
    "look) may read, operator (steer) may also change clients and messages, and admin (all) may "
    "also change users, rules and the cluster. The role backup may only make backups. `godwit "
    "passwd FILE USER --token` makes the tokens of the HTTP gateway.\n\n"
    "Exit codes: 0 done, 1 the token could not be printed, 2 the command line or the file is "
    "wrong.";

class TokenSubcommand final : public PlainSubcommand<TokenCommand> {
 public:
  explicit TokenSubcommand(CLI::App& root)
      : PlainSubcommand(
            root.add_subcommand("token", "Make or remove a token for the administration")) {
    app_.footer(kTokenFooter);
    app_.add_option("FILE", command_.file, "The tokens file; made if need be")->required();
    app_.add_option("NAME", command_.name, "Who uses the token; the audit lines say it")
        ->required();
    CLI::Option* role = app_.add_option("--role", command_.role, "What the token allows")
                            ->type_name("viewer|operator|admin|backup|look|steer|all")
                            ->check(CLI::IsMember(
                                {"viewer", "operator", "admin", "backup", "look", "steer", "all"}))
                            ->capture_default_str();
    app_.add_flag("--delete", command_.erase, "Remove the token")->excludes(role);
  }
};

}  // namespace

std::unique_ptr<Subcommand> add_token(CLI::App& root) {
  return std::make_unique<TokenSubcommand>(root);
}

std::unique_ptr<Subcommand> add_passwd(CLI::App& root) { return std::make_unique<Passwd>(root); }

}  // namespace godwit::cli
