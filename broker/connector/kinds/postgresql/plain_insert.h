// Recognizes INSERT INTO table [(columns)] VALUES (row) [ON CONFLICT [(columns)] DO NOTHING], whose
// row reads no table. Many rows in one such statement mean the same as one statement for each, and
// cost the server much less. Whatever is in doubt is not recognized. The code is pure.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

namespace godwit::postgresql {

// The fields are views of the statement.
struct PlainInsert {
  std::string_view table;
  std::string_view head;
  std::string_view row;
  std::string_view tail;

  // Each row gets the next `parameters` numbers.
  [[nodiscard]] std::string repeated(std::size_t rows, std::size_t parameters) const;
};

// The server must have accepted the statement.
[[nodiscard]] std::optional<PlainInsert> as_plain_insert(std::string_view statement);

}  // namespace godwit::postgresql
