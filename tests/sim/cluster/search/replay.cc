// Reads and replays kept scripts.

#include <fmt/format.h>
#include <algorithm>
#include <fstream>
#include <set>
#include <sstream>

#include "tests/sim/cluster/search/apart.h"
#include "tests/sim/cluster/search/search.h"

namespace godwit::cluster_sim {

namespace {

std::set<std::filesystem::path> scripts_in(const std::filesystem::path& path) {
  if (!is_directory(path)) {
    return {path};
  }
  std::set<std::filesystem::path> files;
  for (const auto& entry : std::filesystem::directory_iterator(path)) {
    if (entry.path().extension() == ".txt") {
      files.insert(entry.path());
    }
  }
  return files;
}

bool passes(const std::filesystem::path& file, const Outcome& outcome) {
  for (const auto& [kind, text] : outcome.findings) {
    fmt::print("FAILED: script {}: {}: {}\n", file.filename().string(), kind, text);
  }
  return outcome.findings.empty();
}

}  // namespace

Script read_script(const std::filesystem::path& file) {
  std::ostringstream text;
  if (!(text << std::ifstream(file).rdbuf())) {
    throw std::invalid_argument("this script cannot be read: " + file.string());
  }
  return parse_script(text.str());
}

bool replay(const std::filesystem::path& path, std::size_t jobs) {
  const std::set<std::filesystem::path> files = scripts_in(path);
  std::size_t passed = 0;
  Children children;
  for (const std::filesystem::path& file : files) {
    const Script script = read_script(file);
    children.start([&] { play_and_print(script); },
                   [&passed, file](const std::string& output) {
                     passed += passes(file, outcomes_in(output).back()) ? 1U : 0U;
                   });
    children.wait(jobs - 1);
  }
  children.wait();
  fmt::print("{} of {} scripts pass\n", passed, files.size());
  return passed == files.size() && passed > 0;
}

}  // namespace godwit::cluster_sim
