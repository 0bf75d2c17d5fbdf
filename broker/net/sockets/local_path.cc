#include "broker/net/sockets/local_path.h"

#include <fcntl.h>
#include <fmt/format.h>

#include <cerrno>
#include <system_error>

namespace godwit::net {

Result<LocalPath> LocalPath::open(const std::string& path) {
  const std::size_t slash = path.rfind('/');
  const std::string folder = path.substr(0, slash);
  const int descriptor = ::open(folder.c_str(), O_PATH | O_DIRECTORY | O_CLOEXEC);
  if (descriptor < 0) {
    return fail(Error{folder + ": " + std::generic_category().message(errno)});
  }
  return LocalPath(OwnedSocket(descriptor, nullptr),
                   fmt::format("/proc/self/fd/{}{}", descriptor, path.substr(slash)));
}

}  // namespace godwit::net
