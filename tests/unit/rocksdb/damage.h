// These helpers damage files, as a bad disk or a careless person would.
#pragma once

#include <cstddef>
#include <string>
#include <vector>

namespace godwit::storage::rocks {

// Returns the sorted files of `folder` whose names have this beginning and this end.
[[nodiscard]] std::vector<std::string> files_of(const std::string& folder, std::string_view begins,
                                                std::string_view ends);
[[nodiscard]] std::string content_of(const std::string& path);
void set_content(const std::string& path, const std::string& content);
// Flips one bit of the byte at `offset`.
void flip_bit(const std::string& path, std::size_t offset, unsigned bit = 0);
// Removes the last `bytes` of the file.
void cut(const std::string& path, std::size_t bytes);
// Returns the offsets of the records in a RocksDB log.
[[nodiscard]] std::vector<std::size_t> records_of(const std::string& log);

}  // namespace godwit::storage::rocks
