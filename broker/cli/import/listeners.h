// Translates the listeners of a mosquitto.conf. A listener that Godwit could only open with fewer
// restrictions than it had is left out.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "broker/cli/import/conf.h"

namespace godwit::cli {

// An ImportedTenant is the tenant that the import makes of a listener's mount_point. Listeners with
// the same mount_point get the same tenant.
struct ImportedTenant {
  std::string name;  // It is empty if the listener has no mount_point.
  std::string mount;

  // Returns the name of the tenant's listeners. No listener has such a name by default.
  [[nodiscard]] std::string listener() const { return "mount-" + name; }
};

struct ImportedListener {
  std::size_t index = 0;  // Same numbering as Directive::listener.
  std::string place;
  std::string bind = {};
  std::string section = {};                                       // Such as "listener.tls".
  std::vector<std::pair<std::string, std::string>> options = {};  // All options except `bind`.
  bool logs_in_by_certificate = false;  // A pre-shared key counts as a certificate.
  bool is_local_only = false;           // Mosquitto's default when the file names no listener.
  ImportedTenant tenant = {};
  ImportNotes notes = {};  // Reported only if the listener is kept.
};

// Each returned listener has passed the checks of a start, including its certificates.
[[nodiscard]] std::vector<ImportedListener> import_listeners(MosquittoConf& conf,
                                                             ImportNotes& notes);

// Returns each tenant of the listeners once.
[[nodiscard]] std::vector<ImportedTenant> tenants_of_listeners(
    const std::vector<ImportedListener>& listeners);

// Takes the lines of the listener and says why they are not carried over.
void leave_out_listener(const ImportedListener& listener, std::string_view why, MosquittoConf& conf,
                        ImportNotes& notes);

}  // namespace godwit::cli
