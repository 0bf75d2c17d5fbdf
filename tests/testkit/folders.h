// Where the files of the tests are. Only one generated source has these paths, so that the compiler
// cache serves all other objects to every checkout.
#pragma once

#include <string>

namespace godwit::testkit {

// Returns the absolute path of a file or folder in tests/data.
[[nodiscard]] std::string data_path(const std::string& name);

// Returns the absolute path of another program of this build.
[[nodiscard]] std::string program_path(const std::string& name);

}  // namespace godwit::testkit
