// In the header, these functions would cost each of its readers a second for the large variants.
#include "broker/records/shard_mail.h"

namespace godwit::records {

void ShardMail::clear() {
  publishes.clear();
  node_publishes.clear();
  clients_left.clear();
  requests.clear();
  routes_heard.clear();
  node_routes.clear();
  full_members.clear();
  members_here.clear();
  node_barriers.clear();
  retained_barriers.clear();
  given_up.clear();
  payloads.clear();
  retained_asks.clear();
  history_asks.clear();
}

Answer& Answers::add(ThreadIndex to, NodeId node) {
  One& one = all.emplace_back();
  one.to = to;
  one.node = node;
  return one.answer;
}

void Answers::tell_every(std::uint16_t thread_count, const Answer& answer) {
  for (std::uint16_t thread = 0; thread < thread_count; ++thread) {
    tell(ThreadIndex(thread), answer);
  }
}

void Answers::tell_every(std::uint16_t thread_count, RoutesTold routes) {
  for (std::uint16_t thread = 0; thread < thread_count; ++thread) {
    routes.to = ThreadIndex(thread);
    tell(routes.to, routes);
  }
}

}  // namespace godwit::records
