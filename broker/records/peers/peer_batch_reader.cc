// Reads peer batches from protobuf.
#include <algorithm>
#include <utility>

#include "base/encoding/big_endian.h"
#include "broker/mqtt/text/topic.h"
#include "broker/records/commands/command_proto.h"
#include "broker/records/peers/command_check.h"
#include "broker/records/peers/peer_batch_codec.h"
#include "broker/records/protobuf/scratch.h"
#include "proto/shard/v1/peer_batch.pb.h"

namespace godwit::records {
namespace {

namespace pb = godwit::shard::v1;

std::chrono::milliseconds duration(std::uint64_t milliseconds) {
  // This limit is above any clock's value, and a sum of several does not overflow an Instant.
  constexpr std::uint64_t kMax = std::uint64_t{1} << 40U;
  return std::chrono::milliseconds(static_cast<std::int64_t>(std::min(milliseconds, kMax)));
}

NodeStatus read(const pb::NodeStatus& from) {
  NodeStatus status{.node = NodeId(from.node()),
                    .version = from.version(),
                    .is_leaving = from.is_leaving(),
                    .waits_for_disk = from.waits_for_disk(),
                    .holds_wills = from.holds_wills(),
                    .lacks_space = from.lacks_space(),
                    .clients = from.clients(),
                    .shards_led = from.shards_led(),
                    .routes_version = from.routes_version(),
                    .routes_digest = from.routes_digest(),
                    .started_ms = from.started_ms()};
  for (const std::uint64_t node : from.reached()) {
    status.reached.emplace_back(node);
  }
  status.rebalancing = {.order = {from.rebalance_order(), from.rebalance_rate()},
                        .moves_clients = from.moves_clients()};
  // The address goes to clients, where it has to be valid text.
  const auto is_visible = [](char letter) { return letter > ' ' && letter <= '~'; };
  if (from.client_address().size() <= kClientAddressBytesMax &&
      std::ranges::all_of(from.client_address(), is_visible)) {
    status.rebalancing.client_address = from.client_address();
  }
  return status;
}

class PeerBatchReader {
 public:
  explicit PeerBatchReader(std::uint16_t shard_count) : check_(shard_count) {}

  void read_questions(pb::PeerBatch& from, PeerBatch& peer_batch) {
    peer_batch.lease_request = from.lease_request();
    peer_batch.lease_length = std::chrono::milliseconds(from.lease_ms());
    peer_batch.lease_fresh_length = std::chrono::milliseconds(from.lease_fresh_ms());
    for (const pb::RoutesKnown& known : from.routes_known()) {
      peer_batch.routes_known.push_back({shard(known.shard()), known.index()});
    }
    for (const std::uint32_t attach_request : from.attach_requests()) {
      peer_batch.attach_requests.push_back({shard(attach_request)});
    }
    for (pb::AttachClients& clients : *from.mutable_attach_clients()) {
      read_clients(clients, peer_batch.attach_requests);
    }
    for (const pb::Unregistered& client : from.unregistered()) {
      peer_batch.unregistered.push_back(
          {shard(client.shard()), client.client_hash(), Epoch(client.epoch())});
    }
    for (pb::LaneBatch& batch : *from.mutable_batches()) {
      peer_batch.batches.push_back({shard(batch.shard()),
                                    records::read(fields_, *batch.mutable_batch()),
                                    batch.is_on_beat()});
      fields_.expect(check_(peer_batch.batches.back().batch));
    }
    peer_batch.requests.reserve(static_cast<std::size_t>(from.requests_size()));
    for (pb::Request& request : *from.mutable_requests()) {
      auto command = records::read(fields_, *request.mutable_command());
      if (!command) {
        knows_all_ = false;
        return;
      }
      fields_.expect(std::visit(check_, *command));
      peer_batch.requests.push_back({fields_.narrow<ThreadIndex>(request.thread()),
                                     shard(request.shard()), Token(request.token()),
                                     *std::move(command)});
    }
    for (const pb::ReadQuery& query : from.read_queries()) {
      peer_batch.read_queries.push_back({shard(query.shard()), query.number(),
                                         reason(query.behind(), ReadQuery::Behind::kAll),
                                         reader_in(query)});
    }
  }

  void read_clients(pb::AttachClients& from, std::vector<AttachRequest>& attach_requests) {
    const auto attach_request =
        std::ranges::find(attach_requests, shard(from.shard()), &AttachRequest::shard);
    fields_.expect(attach_request != attach_requests.end());
    for (pb::Command& one : *from.mutable_opens()) {
      auto command = records::read(fields_, one);
      auto* open = command ? std::get_if<Open>(&*command) : nullptr;
      fields_.expect(open != nullptr && !open->will);
      if (!fields_.ok()) {
        return;
      }
      attach_request->clients.push_back(std::move(*open));
    }
  }

  void read_answers(pb::PeerBatch& from, PeerBatch& peer_batch) {
    for (const pb::Lease& lease : from.leases()) {
      peer_batch.leases.push_back({shard(lease.shard()),
                                   lease.request(),
                                   lease.routes(),
                                   Attachment(lease.attachment()),
                                   {lease.delayed_messages(), lease.delayed_bytes()},
                                   from_milliseconds(lease.time_ms()),
                                   duration(lease.waited_ms())});
    }
    for (const pb::AttachReply& attach_reply : from.attach_replies()) {
      peer_batch.attach_replies.push_back(
          {shard(attach_reply.shard()), Attachment(attach_reply.attachment()),
           LaneSequence(attach_reply.taken()), LaneSequence(attach_reply.last_extended())});
    }
    for (const pb::LaneStatus& news : from.lanes()) {
      peer_batch.lanes.push_back({shard(news.shard()), fields_.lane(news.lane()),
                                  LaneSequence(news.sequence()), news.is_taken(), cutoffs_in(news),
                                  LaneSequence(news.last_extended())});
    }
    peer_batch.answers.reserve(static_cast<std::size_t>(from.answers_size()));
    for (pb::Answer& answer : *from.mutable_answers()) {
      if (auto read = read_answer(answer, peer_batch.answers)) {
        peer_batch.answers.push_back(
            {fields_.narrow<ThreadIndex>(answer.thread()), *std::move(read), {}});
      } else {
        knows_all_ = false;
        return;
      }
    }
    for (const pb::ReadIndex& index : from.read_indexes()) {
      peer_batch.read_indexes.push_back(
          {shard(index.shard()), index.number(), index.index(), reader_in(index), index.version()});
    }
  }

  void read_outlines(pb::PeerBatch& from, PeerBatch& peer_batch) {
    for (const pb::LeaderNews& news : from.leaders()) {
      peer_batch.leaders.push_back({shard(news.shard()), news.term(), news.leads()});
    }
    for (const pb::OutlineRequest& one : from.outline_requests()) {
      peer_batch.outline_requests.push_back({shard(one.shard()), one.number(), one.index()});
    }
    for (pb::OutlinePiece& one : *from.mutable_outline_pieces()) {
      fields_.expect(for_each_change(one.changes(), [&](const OutlineChange& change) {
        fields_.expect(change.kind == OutlineChange::Kind::kRetain || is_filter(change.text));
      }));
      peer_batch.outline_pieces.push_back(
          {shard(one.shard()), one.request(), one.part(), one.from(), one.to(), one.is_awaited(),
           std::move(*one.mutable_changes()), from_milliseconds(one.time_ms()),
           Epoch(one.last_epoch()),
           std::vector<NodeId>(one.witnesses().begin(), one.witnesses().end())});
    }
    peer_batch.is_farewell = from.is_farewell();
  }

  void read_witnesses(const pb::PeerBatch& from, PeerBatch& peer_batch) {
    peer_batch.witness_query = {from.witness_query(), shards(from.witness_shards())};
    peer_batch.witness_reply = {from.witness_reply(),
                                {from.witness_epochs().begin(), from.witness_epochs().end()}};
    for (const pb::Revocation& one : from.revocations()) {
      peer_batch.revocations.push_back(
          {shard(one.shard()), NodeId(one.node()), one.number(), one.is_done()});
    }
  }

  void read_outages(const pb::PeerBatch& from, PeerBatch& peer_batch) {
    for (const pb::Parked& one : from.parked()) {
      peer_batch.parked.push_back(
          {shard(one.from()), shard(one.to()), LaneSequence(one.last()), one.rank()});
    }
    peer_batch.outage_query = {from.outage_query(), shards(from.outage_silent()),
                               shards(from.outage_lacking())};
    for (const pb::OutageReport& one : from.outage_reports()) {
      peer_batch.outage_reports.push_back(
          {shard(one.shard()), one.query(), one.is_down(), one.is_excluded(),
           std::chrono::milliseconds(one.loan_ms()), one.routes(), one.applied()});
    }
  }

  void read_asks(const pb::PeerBatch& from, PeerBatch& peer_batch) {
    for (const pb::RetainedAsk& one : from.retained_asks()) {
      peer_batch.retained_asks.push_back({fields_.narrow<ThreadIndex>(one.thread()), one.number(),
                                          shard(one.shard()), TenantId(one.tenant()), one.topic(),
                                          one.version()});
    }
    for (const pb::HistoryAsk& one : from.history_asks()) {
      fields_.expect(!mqtt::TopicFilter::check(one.filter(), {.topic_levels_max = UINT16_MAX}) &&
                     one.kind() <= static_cast<std::uint32_t>(HistoryAsk::Kind::kFollow));
      peer_batch.history_asks.push_back({fields_.narrow<ThreadIndex>(one.thread()), one.number(),
                                         shard(one.shard()), one.client_id(),
                                         static_cast<HistoryAsk::Kind>(one.kind()), one.sequence(),
                                         from_milliseconds(one.since_ms()), one.filter()});
    }
  }

  HistorySlice history_slice(pb::HistorySlice& from) {
    HistorySlice slice{from.number(),
                       static_cast<std::uint8_t>(from.parts()),
                       from.life(),
                       from_milliseconds(from.now_ms()),
                       from_milliseconds(from.trimmed_ms()),
                       from_milliseconds(from.restored_ms()),
                       from.first(),
                       from.end(),
                       from.next(),
                       {},
                       std::move(*from.mutable_messages()),
                       std::move(*from.mutable_record())};
    for (int at = 1; at < from.places_size(); at += 2) {
      slice.places.push_back({from.places(at - 1), from_milliseconds(from.places(at))});
    }
    std::size_t count = slice.record.empty() ? 0 : 1;
    for (BigEndianReader reader(as_bytes(slice.messages)); reader.left() > 0 && fields_.ok();
         ++count) {
      const auto message = take_record(reader);
      fields_.expect(message && !message->is_ref);
    }
    fields_.expect(from.parts() <= mqtt::kPartsMax && count == slice.places.size() &&
                   (slice.record.empty() || check_.is_message(slice.record)));
    return slice;
  }

  void read_groups(const pb::PeerBatch& from, PeerBatch& peer_batch) {
    for (const pb::GroupQuery& one : from.group_queries()) {
      peer_batch.group_queries.push_back({TenantId(one.tenant()), GroupId(one.group_id()),
                                          one.number(), one.after(), one.awaits_room(),
                                          one.awaits_lanes()});
    }
    for (const pb::GroupHint& one : from.group_hints()) {
      GroupHint hint{GroupId(one.group_id()), one.number(), one.filter(), {},
                     one.waiting(),           one.served()};
      for (const pb::HintedMember& member : one.members()) {
        hint.members.push_back({member.client_id(), shard(member.shard())});
      }
      peer_batch.group_hints.push_back(std::move(hint));
    }
  }

  void read_routes(pb::NodeRoutes& from, NodeRoutes& routes) {
    routes.version = from.version();
    if (from.has_slice()) {
      routes.slice = {from.slice().is_first(), from.slice().is_last(), {}};
      for (pb::NodeRoute& route : *from.mutable_slice()->mutable_routes()) {
        fields_.expect(!route.removed());
        routes.slice->routes.push_back(read_route(route));
      }
    }
    for (pb::NodeRoute& route : *from.mutable_changes()) {
      routes.changes.push_back(read_route(route));
    }
  }

  NodeRoute read_route(pb::NodeRoute& from) {
    fields_.expect(is_filter(from.filter()));
    return {TenantId(from.tenant()), std::move(*from.mutable_filter()),
            from.takes_all(),        !from.removed(),
            from.members(),          from.full()};
  }

  void read_relayed(pb::PeerBatch& from, std::vector<Relayed>& relayed) {
    for (pb::Relayed& one : *from.mutable_relayed()) {
      fields_.expect(check_.is_message(one.message()) && !ref_in(as_bytes(one.message())));
      relayed.push_back({NodeId(one.from()), NodeId(one.to()), fields_.lane(one.process()),
                         one.peer_epoch(), std::move(*one.mutable_message()),
                         duration(one.age_ms()), one.number()});
    }
  }

  PayloadNote read_note(pb::PayloadNote& from) {
    const auto ref = read_ref(as_bytes(from.ref()));
    const auto kind = reason(from.kind(), PayloadNote::Kind::kLack);
    fields_.expect(ref && from.piece() < ref->pieces() &&
                   from.content().size() ==
                       (kind == PayloadNote::Kind::kPiece ? ref->size_of(from.piece()) : 0));
    return {kind, ref.value_or(PayloadRef()), from.piece(), std::move(*from.mutable_content())};
  }

  Cutoffs cutoffs_in(const auto& from) {
    Cutoffs all = read_each(fields_, from.cutoffs());
    fields_.expect(
        std::ranges::all_of(all, [&](const Cutoff& one) { return check_.is_there(one.shard); }));
    return all;
  }

  LaneId lane(const std::string& bytes) { return fields_.lane(bytes); }
  // Returns false if the peer batch held something from a later version.
  [[nodiscard]] bool knows_all() const { return knows_all_; }
  [[nodiscard]] bool ok() const { return fields_.ok(); }

 private:
  std::vector<ShardId> shards(const google::protobuf::RepeatedField<std::uint32_t>& numbers) {
    std::vector<ShardId> all;
    std::ranges::for_each(numbers, [&](std::uint32_t one) { all.push_back(shard(one)); });
    return all;
  }

  ShardId shard(std::uint32_t value) {
    const auto shard = fields_.narrow<ShardId>(value);
    fields_.expect(check_.is_there(shard));
    return shard;
  }
  std::optional<ShardId> reader_in(const auto& from) {
    return from.has_reader() ? std::optional(shard(from.reader())) : std::nullopt;
  }
  // Each node has its own limit on a filter's levels, so no such limit applies here.
  static bool is_filter(std::string_view text) {
    return !mqtt::TopicFilter::check(text, {.topic_levels_max = UINT16_MAX}).has_value();
  }

  static Owner owner(const pb::Owner& from) {
    return {Attachment(from.attachment()), ConnectionNumber(from.connection()),
            SessionNumber(from.session()), Epoch(from.epoch())};
  }
  // Converts `value` to an enumerator, which must not be above `last`.
  template <class Reason>
  Reason reason(std::uint32_t value, Reason last) {
    fields_.expect(value <= static_cast<std::uint32_t>(last));
    return static_cast<Reason>(value);
  }

  std::optional<Answer> read_answer(pb::Answer& from, const std::vector<Answers::One>& earlier) {
    switch (from.answer_case()) {
      case pb::Answer::kDone:
        return Done{Token(from.done())};
      case pb::Answer::kRefused:
        return Refused{Token(from.refused().token()),
                       reason(from.refused().reason(), Refusal::kTooLarge)};
      case pb::Answer::kTold:
        if (auto event = read_event(*from.mutable_told())) {
          return Told{shard(from.told().shard()), *std::move(event)};
        }
        return std::nullopt;
      case pb::Answer::kDelivered:
        return delivered(from.delivered(), earlier);
      case pb::Answer::kForNode:
        return for_node(*from.mutable_for_node());
      case pb::Answer::kRetainedFound: {
        std::string& message = *from.mutable_retained_found()->mutable_message();
        fields_.expect(message.empty() || check_.is_message(message));
        return RetainedFound{from.retained_found().number(), std::move(message),
                             from.retained_found().is_as_far()};
      }
      case pb::Answer::kHistorySlice:
        return history_slice(*from.mutable_history_slice());
      case pb::Answer::ANSWER_NOT_SET:
        return std::nullopt;
    }
    return std::nullopt;
  }

  std::optional<SessionEvent> read_event(pb::Told& from) {
    switch (from.event_case()) {
      case pb::Told::kOpened:
        return opened(*from.mutable_opened());
      case pb::Told::kOpenRefused:
        return OpenRefused{Attachment(from.open_refused().attachment()),
                           ConnectionNumber(from.open_refused().connection()),
                           reason(from.open_refused().reason(), OpenRefusal::kTenantFull)};
      case pb::Told::kFence:
        return Fence{owner(from.fence().former()), owner(from.fence().by())};
      case pb::Told::kQos2Received:
        return Qos2Received{owner(from.qos2_received().owner()),
                            fields_.packet_id(from.qos2_received().packet_id())};
      case pb::Told::kQos2Completed:
        return exchange<Qos2Completed>(from.qos2_completed());
      case pb::Told::kSendPubrel:
        return exchange<SendPubrel>(from.send_pubrel());
      case pb::Told::kWrongAck:
        return WrongAck{owner(from.wrong_ack().owner()),
                        fields_.packet_id(from.wrong_ack().packet_id())};
      case pb::Told::kShareFreed:
        return ShareFreed{owner(from.share_freed().owner()),
                          std::move(*from.mutable_share_freed()->mutable_filter()),
                          reason(from.share_freed().room(), ShareFreed::Room::kAgain)};
      case pb::Told::EVENT_NOT_SET:
        return std::nullopt;
    }
    return std::nullopt;
  }

  template <class Event>
  SessionEvent exchange(const pb::Exchange& from) {
    return Event{owner(from.owner()), fields_.packet_id(from.packet_id()), !from.is_unknown()};
  }
  SessionEvent opened(pb::Opened& from) {
    Opened opened{.owner = owner(from.owner()), .session_present = from.session_present()};
    opened.client_hash = from.client_hash();
    opened.serial = from.serial();
    opened.is_counted = from.is_counted();
    opened.queued_qos0 = to_queued_qos0(from.queued_qos0());
    for (pb::Subscription& one : *from.mutable_subscriptions()) {
      opened.subscriptions.push_back(records::read(fields_, one));
    }
    return opened;
  }
  SharedText message_of(const pb::Delivered& from, const std::vector<Answers::One>& earlier) {
    if (from.same_as() == 0) {
      fields_.expect(check_.is_message(from.message()));
      return from.message();
    }
    const auto* same =
        from.same_as() <= earlier.size()
            ? std::get_if<Delivered>(&earlier[earlier.size() - from.same_as()].answer)
            : nullptr;
    fields_.expect(same != nullptr);
    return same == nullptr ? SharedText() : same->record;
  }

  Answer delivered(const pb::Delivered& from, const std::vector<Answers::One>& earlier) {
    return Delivered{
        .shard = shard(from.shard()),
        .delivery = {.owner = owner(from.owner()),
                     .sequence = QueueSequence(from.sequence()),
                     .packet_id = fields_.packet_id(from.packet_id()),
                     .dup = from.dup(),
                     .qos = fields_.qos(from.qos()),
                     .retain = from.retain(),
                     .identifiers = {from.identifiers().begin(), from.identifiers().end()},
                     .record = {},
                     .time = from_milliseconds(from.time_ms()),
                     .acks_have_time = from.acks_have_time()},
        .record = message_of(from, earlier),
        .age = duration(from.age_ms())};
  }
  Answer for_node(pb::ForNode& from) {
    fields_.expect(check_.is_message(from.message()));
    return ForNode{
        shard(from.shard()), LaneSequence(from.sequence()), std::move(*from.mutable_message()),
        from.is_old(),       duration(from.age_ms()),       from.hand_ons()};
  }

  const CommandCheck check_;
  FieldReader fields_;
  bool knows_all_ = true;
};

}  // namespace

Result<PeerBatch, RecordError> decode_peer_batch(ByteView bytes, std::uint16_t shard_count) {
  Scratch<pb::PeerBatch, google::protobuf::Arena> from;
  if (!from.parse(bytes)) {
    return fail(RecordError::kMalformed);
  }
  PeerBatchReader reader(shard_count);
  PeerBatch peer_batch{.from = reader.lane(from->from()),
                       .peer_epoch = from->peer_epoch(),
                       .number = from->number(),
                       .to = reader.lane(from->to()),
                       .hears = from->hears(),
                       .has_read = from->has_read(),
                       .written = duration(from->written_ms()),
                       .knows_version = from->knows_version(),
                       .drain_request = from->drain_request(),
                       .drained = from->drained(),
                       .cutoffs = reader.cutoffs_in(*from)};
  reader.read_questions(*from, peer_batch);
  reader.read_answers(*from, peer_batch);
  reader.read_outlines(*from, peer_batch);
  reader.read_witnesses(*from, peer_batch);
  reader.read_outages(*from, peer_batch);
  reader.read_groups(*from, peer_batch);
  reader.read_asks(*from, peer_batch);
  reader.read_routes(*from->mutable_node_routes(), peer_batch.node_routes);
  reader.read_relayed(*from, peer_batch.relayed);
  for (const pb::NodeStatus& status : from->statuses()) {
    peer_batch.statuses.push_back(read(status));
  }
  if (from->has_note()) {
    peer_batch.note = reader.read_note(*from->mutable_note());
  }
  if (!reader.knows_all()) {
    return fail(RecordError::kUnknownCommand);
  }
  if (!reader.ok()) {
    return fail(RecordError::kMalformed);
  }
  return peer_batch;
}

}  // namespace godwit::records
