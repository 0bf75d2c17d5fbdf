#include "broker/shard_server/client/shard_client.h"

#include <algorithm>
#include <set>
#include <tuple>
#include <utility>

#include "base/telemetry/rare_branch.h"
#include "broker/records/commands/command_codec.h"
#include "broker/shard_server/common/command_size.h"
#include "broker/shard_server/common/first_number.h"
#include "broker/shard_server/common/mutant.h"

namespace godwit::shard_server {
namespace {

// This epoch marks an Open whose client disconnected before the answer. Work that was done for the
// client must be undone, and any other connection that has the session by now must keep it.
constexpr records::Epoch kGone{1};
constexpr Duration kAttachRetry = std::chrono::seconds(2);

}  // namespace

void ShardClient::ask(Request request, Answers& answers) {
  if (auto* open = std::get_if<records::Open>(&request.command);
      open != nullptr && open->registered != records::Epoch()) {
    const auto client = registered_.find(open->connection);
    if (client == registered_.end()) {
      answers.tell(request.from, Done{request.token});  // The client has a session by now.
      return;
    }
    *open = client->second;
  }
  const std::size_t bytes = bytes_of(request.command);
  const bool is_full = asked_.size() >= limits_.waiting_requests_max ||
                       (bytes_ + bytes > limits_.waiting_bytes_max && !asked_.empty());
  const auto refuse = [&](Refusal reason) {
    refused_publishers_.refused(request.command);
    answers.tell(request.from, Refused{request.token, reason});
  };
  if (bytes > limits_.record_bytes_max) {
    refuse(Refusal::kTooLarge);
  } else if (is_down_ && (std::holds_alternative<records::Open>(request.command) ||
                          std::holds_alternative<records::Qos2Receive>(request.command))) {
    refuse(Refusal::kUnavailable);
  } else if (refused_publishers_.includes(request.command) ||
             (is_full && can_be_refused(request.command))) {
    refuse(Refusal::kBusy);
  } else {
    refused_publishers_.taken(request.command);
    bytes_ += bytes;
    const std::uint64_t first =
        planted(Mutant::kTokensRepeat) ? 0 : first_number(lane_.id(), kTokenNumberBits - 1);
    const Token number(std::uint64_t{shard_.value()} << kTokenNumberBits | (first + ++numbers_));
    if (auto* open = std::get_if<records::Open>(&request.command)) {
      open->number = numbers_;
      opens_[open->connection] = number;
    } else if (std::holds_alternative<records::Qos2Receive>(request.command) ||
               std::holds_alternative<records::WillFire>(request.command)) {
      last_with_message_ = number;
    }
    asked_.emplace_hint(asked_.end(), number, Asked{bytes, std::move(request)});
  }
}

bool ShardClient::join(const Request& request) {
  constexpr std::size_t kFewAcks = 4;
  constexpr std::size_t kJoinedMax = 64;
  const auto* acks = std::get_if<records::Acks>(&request.command);
  if (acks == nullptr || acks->acks.size() > kFewAcks || !has_requests()) {
    return false;
  }
  Asked& last = asked_.rbegin()->second;
  auto* waiting = std::get_if<records::Acks>(&last.request.command);
  // The answer to a request that was sent before may still come, and would end it.
  if (waiting == nullptr || last.again || waiting->others.size() >= kJoinedMax) {
    return false;
  }
  last.request.has_time &= request.has_time;
  waiting->others.reserve(2 * kFewAcks);
  for (const records::Ack ack : acks->acks) {
    waiting->others.push_back({acks->by, ack});
  }
  bytes_ -= std::exchange(last.bytes, bytes_of(last.request.command));
  bytes_ += last.bytes;
  return true;
}

void ShardClient::append_to_lane(Publish publish, Instant now, Answers& answers) {
  if (is_down_ && publish.is_acknowledged && !lane_.is_lost()) {
    answers.tell(publish.from, Done{std::exchange(publish.token, {})});
  }
  // The fronts bound what they have acknowledged (front/shards/pending_acks.h).
  const bool has_room = publish.is_acknowledged || lane_.bytes() == 0 ||
                        lane_.bytes() + publish.record.size() <= limits_.waiting_bytes_max;
  const auto refuse = [&](Refusal reason) {
    if (!publish.is_acknowledged) {
      refused_connections_.add(publish, now);
    }
    answers.tell(publish.from, Refused{publish.token, reason});
  };
  if (!has_begun_ || lane_.is_lost() || (is_down_ && publish.token != Token()) ||
      (lane_.shuts_out(publish, answers) && !publish.is_acknowledged)) {
    refuse(Refusal::kUnavailable);
  } else if (publish.record.size() > limits_.record_bytes_max) {
    refuse(Refusal::kTooLarge);
  } else if (!has_room || (refused_connections_.includes(publish, now) &&
                           !planted(Mutant::kTakesBehindRefused))) {
    rare_branch<"a lane is full">();
    refuse(Refusal::kBusy);
  } else {
    lane_.add(std::move(publish), now);
  }
}

void ShardClient::serve(std::optional<NodeId> leader, Answers& answers) {
  has_begun_ = true;
  leader_ = leader;
  if (leader && leader != believed_) {
    believed_.reset();
  }
  attach_again(answers);
}

// The client resends its QoS 2 publish, and the next leader has a due will matched again.
bool ShardClient::set_down(bool is_down, Answers& answers) {
  if (std::exchange(is_down_, is_down) || !is_down) {
    return false;
  }
  const bool has_given_up = lane_.give_up_awaited(answers);
  for (auto one = asked_.begin(); one != asked_.end();) {
    const records::Command& command = one->second.request.command;
    if (std::holds_alternative<records::Qos2Receive>(command) ||
        std::holds_alternative<records::WillFire>(command)) {
      one = end(one, Refusal::kUnavailable, answers);
    } else {
      ++one;
    }
  }
  return has_given_up;
}

void ShardClient::attach_again(Answers& answers) {
  if (!planted(Mutant::kReleasesAgain)) {
    forget_repeats(answers);
  }
  has_sent_attach_ = false;
  attachment_ = {};
  batches_out_ = 0;
  const auto unsent = asked_.upper_bound(sent_);
  for (auto one = asked_.begin(); one != unsent; ++one) {
    one->second.again = true;
  }
  sent_ = planted(Mutant::kAsksOnlyOnce) && !asked_.empty() ? asked_.rbegin()->first : Token();
}

// At QoS 2 a client continues once a step is acknowledged (section 4.3.3), even if it has sent that
// step twice. Such a repeat is not resent if the client's next step already waits here: a repeated
// PUBREL would end the next message with its packet id, and a repeated PUBLISH would be published
// again.
void ShardClient::forget_repeats(Answers& answers) {
  using Exchange = std::tuple<records::SessionNumber, records::Epoch, mqtt::PacketId>;
  std::set<Exchange> begun;
  std::set<Exchange> released;
  for (auto one = asked_.end(); one != asked_.begin();) {
    const Request& request = (--one)->second.request;
    const auto* receive = std::get_if<records::Qos2Receive>(&request.command);
    const auto* release = std::get_if<records::Qos2Release>(&request.command);
    if (receive == nullptr && release == nullptr) {
      continue;
    }
    const records::Owned& by = receive != nullptr ? receive->by : release->by;
    const Exchange exchange{by.session, by.epoch,
                            receive != nullptr ? receive->packet_id : release->packet_id};
    const bool is_repeat = (receive != nullptr ? released : begun).contains(exchange);
    (receive != nullptr ? begun : released).insert(exchange);
    if (is_repeat) {
      one = end(one, std::nullopt, answers);
    }
  }
}

ShardClient::AllAsked::iterator ShardClient::end(AllAsked::iterator one,
                                                 std::optional<Refusal> refused, Answers& answers) {
  const Request& request = one->second.request;
  if (request.token != Token()) {
    answers.tell(request.from,
                 refused ? Answer(Refused{request.token, *refused}) : Answer(Done{request.token}));
  }
  bytes_ -= one->second.bytes;
  if (const auto* open = std::get_if<records::Open>(&request.command)) {
    opens_.erase(open->connection);
  }
  return asked_.erase(one);
}

void ShardClient::take_attach_reply(const records::AttachReply& attach_reply, Answers& answers) {
  believed_ = leader_;
  // Two attach requests get two replies. If the attachments differ, requests under the first fail.
  const bool is_first = attachment_ == records::Attachment();
  set_attachment(attach_reply.attachment, answers);
  if (is_first) {
    attachment_ = attach_reply.attachment;
  }
  lane_.note_extended(attach_reply.last_extended);
  lane_.take_attach_reply(attach_reply.taken, answers);
}

void ShardClient::set_attachment(records::Attachment attachment, Answers& answers) {
  if (attachment_ != records::Attachment() && attachment_ != attachment &&
      !planted(Mutant::kKeepsOldAttachment)) {
    rare_branch<"a lease names another attachment">();
    attach_again(answers);
  }
}

void ShardClient::answered(const Answer& answer, Answers& answers) {
  const auto* refused = std::get_if<Refused>(&answer);
  const Token number = refused != nullptr ? refused->token : std::get<Done>(answer).token;
  const auto found = asked_.find(number);
  if (found == asked_.end()) {
    return;  // The request was sent twice and is already answered.
  }
  if (refused == nullptr) {
    const bool is_registered = remember(found->second.request.command);
    end(found, std::nullopt, answers);
    if (is_registered && number > sent_ && has_sent_attach_) {
      attach_again(answers);  // The attach request in flight does not name this client yet.
    }
  } else if (std::holds_alternative<records::Qos2Receive>(found->second.request.command)) {
    refuse_publisher(found, answers);
  } else {
    end(found, refused->reason, answers);
  }
}

// The next leader does not know of the refusal, and might accept the client's later publishes.
void ShardClient::refuse_publisher(AllAsked::iterator refused, Answers& answers) {
  rare_branch<"a leader refuses a publish at QoS 2">();
  refused_publishers_.refused(refused->second.request.command);
  for (auto one = refused; one != asked_.end();) {
    const records::Command& command = one->second.request.command;
    if (refused_publishers_.includes(command)) {
      one = end(one, Refusal::kBusy, answers);
    } else {
      refused_publishers_.taken(command);
      ++one;
    }
  }
}

bool ShardClient::remember(records::Command& done) {
  auto* open = std::get_if<records::Open>(&done);
  const auto client = open == nullptr ? registered_.end() : registered_.find(open->connection);
  if (client == registered_.end() || client->second.client_hash != 0) {
    return false;
  }
  open->attachment = client->second.attachment;
  open->registered = client->second.registered;
  open->number = 0;  // The leader stores it with this number too.
  client->second = *open;
  return true;
}

void ShardClient::hear(const records::SessionEvent& event) {
  if (const auto* opened = std::get_if<records::Opened>(&event)) {
    const records::Owner& owner = opened->owner;
    if (owner.session == records::SessionNumber()) {
      records::Open& open = registered_[owner.connection];
      open.attachment = owner.attachment;
      open.registered = owner.epoch;
    } else {
      registered_.erase(owner.connection);
    }
  } else if (const auto* refused = std::get_if<records::OpenRefused>(&event)) {
    registered_.erase(refused->connection);
  } else if (const auto* fence = std::get_if<records::Fence>(&event)) {
    registered_.erase(fence->former.connection);
  }
}

void ShardClient::leave(records::ConnectionNumber connection) {
  if (const auto client = registered_.extract(connection)) {
    left_.push_back({shard_, client.mapped().client_hash, client.mapped().registered});
  } else if (const auto open = opens_.find(connection); open != opens_.end()) {
    asked_.at(open->second).is_gone = true;
  }
}

std::vector<records::Open> ShardClient::registered() const {
  std::vector<records::Open> clients;
  for (const auto& [connection, open] : registered_) {
    if (open.client_hash != 0) {
      clients.push_back(open);
    }
  }
  return clients;
}

void ShardClient::forgive(records::Qos2Completed& completed) const {
  const records::Owned by{completed.owner.session, completed.owner.epoch};
  completed.known = completed.known || std::ranges::any_of(asked_, [&](const auto& one) {
                      const Asked& asked = one.second;
                      const auto* release =
                          std::get_if<records::Qos2Release>(&asked.request.command);
                      return asked.again && release != nullptr && release->by == by &&
                             release->packet_id == completed.packet_id;
                    });
}

void ShardClient::add_refs(records::PayloadRefs& refs) const {
  lane_.add_refs(refs);
  for (const auto& [token, asked] : asked_) {
    records::add_refs(asked.request.command, refs);
  }
}

void ShardClient::attach_again_if_late(Instant now, Answers& answers) {
  if (has_sent_attach_ && now > attach_sent_at_ + kAttachRetry) {
    attach_again(answers);
  }
}

void ShardClient::write(records::PeerBatch& peer_batch, Instant now, bool may_own,
                        Answers& answers) {
  if (!std::exchange(has_sent_attach_, true)) {
    attach_sent_at_ = now;
    peer_batch.attach_requests.push_back({shard_, registered()});
    left_.clear();
  }
  if (attachment_ == records::Attachment()) {
    return;
  }
  for (const records::Unregistered& client : take_left()) {
    peer_batch.unregistered.push_back(client);
  }
  for (; batches_out_ < limits_.entries_in_flight_max; ++batches_out_) {
    const bool is_on_beat = lane_.is_on_beat();
    auto batch = lane_.next_batch(limits_.entry_bytes_max, now);
    if (!batch) {
      break;
    }
    peer_batch.batches.push_back({shard_, *std::move(batch), is_on_beat});
  }
  write_requests(peer_batch.requests, now, may_own, answers);
}

// An expired Open is still resent while its attachment lasts, because only the end of the
// attachment undoes an applied Open. An expired QoS 2 publish is not resent: if it was applied, the
// shard recognises its packet id when the client resends it.
bool ShardClient::is_too_late(const Asked& asked, Instant now) const {
  return now >= asked.request.until &&
         (asked.sent_under != attachment_ ||
          std::holds_alternative<records::Qos2Receive>(asked.request.command));
}

void ShardClient::write_requests(std::vector<Request>& requests, Instant now, bool may_own,
                                 Answers& answers) {
  // A slice of retained messages must not overtake their live copies in the lane (P-10).
  if (attachment_ == records::Attachment() || !may_own || lane_.holds_back()) {
    return;
  }
  RefusedPublishers late;
  for (auto next = asked_.upper_bound(sent_); next != asked_.end();) {
    Asked& asked = next->second;
    const records::Command& command = asked.request.command;
    if (is_too_late(asked, now) || late.includes(command)) {
      rare_branch<"a request expires before it is sent">();
      late.refused(command);
      refused_publishers_.refused(command);
      next = end(next, Refusal::kUnavailable, answers);
      continue;
    }
    late.taken(command);
    refused_publishers_.taken(command);
    asked.sent_under = attachment_;
    sent_ = next->first;
    Request& request = requests.emplace_back(asked.request);
    request.token = sent_;
    if (auto* open = std::get_if<records::Open>(&request.command)) {
      open->attachment = attachment_;
      // This node may not know the client's previous connection yet, so a young Open never yields.
      constexpr Duration kYoungFor = std::chrono::seconds(1);
      asked.first_sent = std::min(asked.first_sent, now);
      if (now < asked.first_sent + kYoungFor) {
        open->yields_after = {};
      }
      if (asked.is_gone) {
        rare_branch<"an Open is sent for a client that has gone">();
        open->registered = kGone;
      }
    }
    ++next;
  }
}

}  // namespace godwit::shard_server
