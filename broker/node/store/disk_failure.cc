#include "broker/node/store/disk_failure.h"

#include <cstdlib>

#include "base/os/exit_code.h"

namespace godwit::node {

void DiskFailure::end(std::string_view what) {
  log_.error("disk_failed",
             {{"what", what},
              {"detail",
               "the node stops, so that nothing is acknowledged that may not be there; look at the "
               "disk and its free space, then start again; if that does not help, `godwit recover "
               "--directory FOLDER` "
               "tells what is damaged"}});
  std::_Exit(os::kExitDisk);
}

}  // namespace godwit::node
