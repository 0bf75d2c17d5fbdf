// `godwit completion`, `godwit man` and `godwit version`.

#include <fmt/format.h>

#include "base/os/version.h"
#include "broker/cli/common/flags.h"
#include "broker/cli/manual/cli_tree.h"
#include "broker/cli/manual/completion.h"
#include "broker/cli/manual/man_page.h"
#include "broker/cli/manual/manual.h"

namespace godwit::cli {
namespace {

constexpr const char* kExitCodes =
    "Exit codes: 0 done, 1 the output could not be written, 2 the command line is wrong.";

class Completion final : public Subcommand {
 public:
  explicit Completion(CLI::App& root)
      : root_(root), app_(*root.add_subcommand("completion", "Print the completion of a shell")) {
    app_.footer(std::string("In bash: source <(godwit completion bash). In zsh: source <(godwit "
                            "completion zsh). In fish: godwit completion fish | source. The "
                            "package and `cmake --install` install all three.\n\n") +
                kExitCodes);
    app_.add_option("SHELL", shell_, "The shell")
        ->required()
        ->type_name("bash|zsh|fish")
        ->check(CLI::IsMember({"bash", "zsh", "fish"}));
  }

  [[nodiscard]] std::optional<Command> chosen() const override {
    if (!app_.parsed()) {
      return std::nullopt;
    }
    const auto script_of = shell_ == "zsh"    ? zsh_completion
                           : shell_ == "fish" ? fish_completion
                                              : bash_completion;
    return PrintCommand{script_of(read_command(root_))};
  }

 private:
  const CLI::App& root_;
  CLI::App& app_;
  std::string shell_;
};

class ManPage final : public Subcommand {
 public:
  explicit ManPage(CLI::App& root)
      : root_(root), app_(*root.add_subcommand("man", "Print the manual page, godwit(1)")) {
    app_.footer(std::string("To read it: godwit man | man -l -\n\n") + kExitCodes);
  }

  [[nodiscard]] std::optional<Command> chosen() const override {
    if (!app_.parsed()) {
      return std::nullopt;
    }
    return PrintCommand{man_page(read_command(root_))};
  }

 private:
  const CLI::App& root_;
  CLI::App& app_;
};

class Version final : public PlainSubcommand<PrintCommand> {
 public:
  explicit Version(CLI::App& root)
      : PlainSubcommand(root.add_subcommand("version", "Print the version")) {
    app_.footer("Exit codes: 0 done, 1 the output could not be written.");
    command_ = version_command();
  }
};

}  // namespace

std::unique_ptr<Subcommand> add_version(CLI::App& root) { return std::make_unique<Version>(root); }

PrintCommand version_command() {
  return {fmt::format("godwit {} ({}, {})\n", os::kVersion, os::kRevision, os::kBuild)};
}

std::unique_ptr<Subcommand> add_completion(CLI::App& root) {
  return std::make_unique<Completion>(root);
}

std::unique_ptr<Subcommand> add_man(CLI::App& root) { return std::make_unique<ManPage>(root); }

}  // namespace godwit::cli
