// A LocalPath names a Unix socket in a folder of any depth. The address of such a socket has room
// for 107 bytes only, so this one leads through a descriptor of the folder.
//
// Thread: any.
#pragma once

#include <string>
#include <utility>

#include "base/result.h"
#include "broker/net/sockets/owned_socket.h"

namespace godwit::net {

class LocalPath {
 public:
  // The path has a folder, and a short name in it. The error names the folder.
  [[nodiscard]] static Result<LocalPath> open(const std::string& path);

  // The text is valid in this process, while this object exists.
  [[nodiscard]] const std::string& text() const { return text_; }

 private:
  LocalPath(OwnedSocket folder, std::string text)
      : folder_(std::move(folder)), text_(std::move(text)) {}

  OwnedSocket folder_;
  std::string text_;
};

}  // namespace godwit::net
