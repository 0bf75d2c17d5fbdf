#include "broker/admin/api/route.h"

namespace godwit::admin {
namespace {

std::vector<Route> about_processes(std::vector<Route> all) {
  for (Route& route : all) {
    route.reads_replicas = false;
  }
  return all;
}

std::vector<Route> about_sessions(std::vector<Route> all) {
  for (Route& route : all) {
    route.needs_storage = true;
  }
  return all;
}

}  // namespace

Route::Place Route::place_of(const Parameter& parameter) const {
  if (path.contains('{' + std::string(parameter.name) + '}')) {
    return Place::kPath;
  }
  return method == "POST" || method == "PUT" ? Place::kBody : Place::kQuery;
}

std::vector<Route> joined(std::initializer_list<std::vector<Route>> lists) {
  std::vector<Route> all;
  for (const std::vector<Route>& some : lists) {
    all.append_range(some);
  }
  return all;
}

std::span<const Route> routes() {
  static const std::vector<Route> kAll =
      joined({list_routes(), about_sessions(client_routes()), retained_routes(), message_routes(),
              about_processes(trace_routes()), access_routes(), about_processes(flapping_routes()),
              about_sessions(tenant_routes()), about_sessions(connector_routes()),
              about_sessions(letter_routes()), past_routes(), about_sessions(delayed_routes()),
              about_processes(listener_routes()), about_processes(node_routes()),
              about_processes(history_routes()), about_processes(outage_routes())});
  return kAll;
}

}  // namespace godwit::admin
