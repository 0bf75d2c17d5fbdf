// Every source with flags includes this header, which brings CLI11.
#pragma once

#include <CLI/App.hpp>
#include <CLI/Config.hpp>
#include <CLI/Formatter.hpp>

#include "broker/cli/common/subcommand.h"

namespace godwit::cli {

// A PlainSubcommand has flags that fill the struct of its command directly.
template <class Values>
class PlainSubcommand : public Subcommand {
 public:
  explicit PlainSubcommand(CLI::App* app) : app_(*app) {}

  [[nodiscard]] std::optional<Command> chosen() const override {
    return app_.parsed() ? std::optional<Command>(command_) : std::nullopt;
  }

 protected:
  CLI::App& app_;
  Values command_;
};

}  // namespace godwit::cli
