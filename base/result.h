// Result is the only way for a function to report a failure caused by a peer or the environment.
//
// A bug in our own code is a CHECK (base/check.h), not a Result. Each room has its own small error
// types; `Error` is for start-up, where the reader needs a clear sentence.
#pragma once

#include <expected>
#include <string>
#include <type_traits>
#include <utility>
#include <vector>

namespace godwit {

// An Error tells a human what went wrong, where (file and line), and what to do about it.
struct Error {
  std::string text;
};
using Problems = std::vector<Error>;

// Holds a T or an E. Ignoring a Result is a compiler warning, and so an error.
template <class T, class E = Error>
using Result = std::expected<T, E>;

template <class E>
[[nodiscard]] std::unexpected<std::decay_t<E>> fail(E&& error) {
  return std::unexpected<std::decay_t<E>>(std::forward<E>(error));
}

}  // namespace godwit
