// Reads a mosquitto.conf and the files of its include_dir into a list of options.
//
// The code that translates an option marks its line as taken. `note_the_rest` then reports all
// other lines, so no line can be dropped silently.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "broker/cli/import/notes.h"
#include "broker/cli/import/options.h"

namespace godwit::cli {

// The largest file that an import reads.
inline constexpr std::size_t kImportFileBytesMax = std::size_t{32} << 20U;

// One line of the configuration.
struct Directive {
  std::string place;
  std::string name;
  std::string value;
  std::int64_t number = 0;                  // The value of a number, or of a boolean as 0 or 1.
  const MosquittoOption* option = nullptr;  // Null if the name is unknown.
  std::size_t listener = 0;                 // Number of its `listener` line; 0: default listener.
  std::size_t plugin = 0;  // Number of the plugin that it loads, uses or configures; 0: none.
  bool is_taken = false;
};

class MosquittoConf {
 public:
  // `lines` are the lines of `file`. Mistakes go into `notes`, which outlives this object.
  MosquittoConf(const std::string& file, const std::vector<ImportLine>& lines, ImportNotes& notes);

  // Returns the last line with this option, or null. `listener` matters only for options that
  // belong to a listener.
  const Directive* take(std::string_view name, std::size_t listener = 0);
  [[nodiscard]] bool take_flag(std::string_view name, std::size_t listener = 0);
  [[nodiscard]] std::vector<const Directive*> take_all(std::string_view name,
                                                       std::size_t listener = 0);
  // Takes the line that loads a plugin.
  const Directive& take_plugin(std::size_t plugin);
  [[nodiscard]] std::vector<const Directive*> take_plugin_options(std::size_t plugin);
  // Takes the lines of each bridge. The first one is its `connection`.
  [[nodiscard]] std::vector<std::vector<const Directive*>> take_bridges();
  // Takes all lines of a listener that is left out, and returns the names of their options.
  [[nodiscard]] std::string take_listener(std::size_t listener);
  // Says whether any line belongs to the listener.
  [[nodiscard]] bool has_lines_of(std::size_t listener) const;
  [[nodiscard]] bool belongs_to_listener(const Directive& directive) const;
  [[nodiscard]] std::size_t listener_lines() const { return listener_lines_; }

  // Returns the absolute path of the file or folder that a line names. The path is also looked for
  // beside the configuration, which may have been copied from another machine or a container.
  [[nodiscard]] Result<std::string> locate(const Directive& directive);
  // Returns every file that was read or located.
  [[nodiscard]] const std::vector<std::string>& sources() const { return sources_; }

  void note_the_rest();

 private:
  void read_lines(const std::vector<ImportLine>& lines, bool is_included);
  void read_value(Directive& directive);
  void include(const Directive& directive);
  void number_plugins();

  ImportNotes& notes_;
  std::string folder_;
  std::vector<Directive> directives_;
  std::vector<std::size_t> plugin_lines_;  // The directive that loads each plugin.
  std::vector<std::string> sources_;
  std::size_t listener_lines_ = 0;
  std::size_t included_bytes_ = 0;
  bool is_per_listener_ = false;
};

}  // namespace godwit::cli
