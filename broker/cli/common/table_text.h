// These functions turn the JSON of the administration into text for people. What clients have
// chosen cannot steer a terminal, or begin a line. They are pure.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "broker/admin/json.h"

namespace godwit::cli {

using TableRow = std::vector<std::string>;

// A column never gets narrower, so the parts of a long table line up.
class TableLayout {
 public:
  [[nodiscard]] std::string lines_of(const std::vector<TableRow>& rows);

 private:
  std::vector<std::size_t> widths_;
};

// Returns the field at a path such as "queue.bytes", or "-" if it is null, empty or not there.
[[nodiscard]] std::string cell_of(const admin::Json& object, std::string_view path);

// `columns` has paths, separated by blanks.
[[nodiscard]] TableRow heading_of(std::string_view columns);
[[nodiscard]] TableRow row_of(const admin::Json& item, std::string_view columns);

// Returns a line for each field, with the fields of objects indented. `missing` is left out.
[[nodiscard]] std::string fields_of(const admin::Json& object);

}  // namespace godwit::cli
