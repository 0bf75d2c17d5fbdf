#include "broker/admin/api/connectors/requeues.h"

#include "broker/mqtt/text/connector_names.h"
#include "broker/shard/delivery/session_delivery.h"

namespace godwit::admin {
namespace {

// Returns the place of the first record for which the queue has no room.
std::size_t end_of_fitting(const Requeues::Chain& chain, Addressee now) {
  std::size_t end = chain.taken;
  for (; end < chain.records.size(); ++end) {
    const std::size_t bytes = shard::cost_of(as_bytes(chain.records[end]), {});
    if (now.messages_free == 0 || now.bytes_free < bytes) {
      break;
    }
    --now.messages_free;
    now.bytes_free -= bytes;
  }
  return end;
}

}  // namespace

std::unexpected<Problem> letters_unconfirmed() {
  return problem(kUnconfirmed,
                 "The last step is not confirmed. No letter is lost, but some may now be there "
                 "twice. Repeat the request.");
}

Outcome<Addressee> Requeues::look_for(const std::string& client_id) {
  return shards_.ask(call_.visits().shard_of(client_id).value(), AddresseeQuestion{client_id});
}

Outcome<Requeues::Chain*> Requeues::chain_for(std::string_view client_id) {
  const std::string id(client_id);
  if (!chains_.contains(id)) {
    const auto addressee = look_for(id);
    if (!addressee) {
      return fail(addressee.error());
    }
    chains_.emplace(id, Chain{*addressee, call_.host().random()});
  }
  return &chains_.at(id);
}

Outcome<void> Requeues::advance(const std::string& client_id, Chain& chain, Instant until) {
  const auto now = look_for(client_id);
  if (!now) {
    return {};  // The next round asks again.
  }
  if (now->session != chain.to.session) {
    chain.has_ended = true;
    return {};
  }
  const std::uint64_t taken =
      now->requeued == chain.to.requeued ? 0 : now->requeued - chain.first_mark + 1;
  if (taken > chain.records.size()) {
    return letters_unconfirmed();  // The mark is that of an earlier request.
  }
  if (std::exchange(chain.taken, taken) != taken) {
    chain.again = call_.host().now() + kLetterRepeatTime;
  }
  // A queue that is full now may have room when the commands under way arrive.
  if (chain.taken < chain.sent && call_.host().now() < chain.again) {
    return {};
  }
  chain.sent =
      client_id == mqtt::kDeadLetterSession ? chain.records.size() : end_of_fitting(chain, *now);
  chain.has_ended = chain.sent == chain.taken;
  chain.again = call_.host().now() + kLetterRepeatTime;
  for (std::size_t index = chain.taken; index < chain.sent; ++index) {
    const std::uint64_t mark = chain.first_mark + index;
    call_.host().request(
        call_.visits().shard_of(client_id),
        records::Requeue{records::SessionNumber(chain.to.session),
                         index == 0 ? chain.to.requeued : mark - 1, mark, chain.records[index]},
        until);
  }
  return {};
}

Outcome<void> Requeues::run(Instant until) {
  do {
    bool have_all_ended = true;
    for (auto& [client_id, chain] : chains_) {
      if (chain.has_ended || chain.records.empty()) {
        continue;
      }
      if (call_.host().now() >= until || !advance(client_id, chain, until)) {
        return letters_unconfirmed();
      }
      have_all_ended = have_all_ended && chain.has_ended;
    }
    if (have_all_ended) {
      return {};
    }
  } while (call_.visits().pause(until));
  return letters_unconfirmed();
}

}  // namespace godwit::admin
