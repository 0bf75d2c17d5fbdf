// An Owned holds an object of OpenSSL, and frees it with the given function.
#pragma once

#include <memory>

namespace godwit::jwt {

template <auto Free>
struct FreeWith {
  template <class T>
  void operator()(T* object) const {
    Free(object);
  }
};

template <class T, auto Free>
using Owned = std::unique_ptr<T, FreeWith<Free>>;

}  // namespace godwit::jwt
