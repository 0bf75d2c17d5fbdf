// Writes peer batches as protobuf.
#include <utility>

#include "broker/records/commands/command_proto.h"
#include "broker/records/peers/answer_writer.h"
#include "broker/records/peers/peer_batch_codec.h"
#include "broker/records/protobuf/proto_bytes.h"
#include "broker/records/protobuf/scratch.h"
#include "proto/shard/v1/peer_batch.pb.h"

namespace godwit::records {
namespace {

namespace pb = godwit::shard::v1;

void write_questions(pb::PeerBatch& to, PeerBatch& peer_batch) {
  to.set_lease_request(peer_batch.lease_request);
  to.set_lease_ms(static_cast<std::uint32_t>(peer_batch.lease_length.count()));
  to.set_lease_fresh_ms(static_cast<std::uint32_t>(peer_batch.lease_fresh_length.count()));
  for (const RoutesKnown& known : peer_batch.routes_known) {
    pb::RoutesKnown& one = *to.add_routes_known();
    one.set_shard(known.shard.value());
    one.set_index(known.index);
  }
  for (AttachRequest& attach_request : peer_batch.attach_requests) {
    to.add_attach_requests(attach_request.shard.value());
    if (attach_request.clients.empty()) {
      continue;
    }
    pb::AttachClients& clients = *to.add_attach_clients();
    clients.set_shard(attach_request.shard.value());
    for (Open& open : attach_request.clients) {
      Command command = std::move(open);
      records::write(*clients.add_opens(), command);
    }
  }
  for (const Unregistered& client : peer_batch.unregistered) {
    pb::Unregistered& one = *to.add_unregistered();
    one.set_shard(client.shard.value());
    one.set_client_hash(client.client_hash);
    one.set_epoch(client.epoch.value());
  }
  for (LaneBatch& batch : peer_batch.batches) {
    pb::LaneBatch& one = *to.add_batches();
    one.set_shard(batch.to.value());
    one.set_is_on_beat(batch.is_on_beat);
    records::write(*one.mutable_batch(), batch.batch);
  }
  for (Request& request : peer_batch.requests) {
    pb::Request& one = *to.add_requests();
    one.set_thread(request.from.value());
    one.set_shard(request.shard.value());
    one.set_token(request.token.value());
    records::write(*one.mutable_command(), request.command);
  }
  for (const ReadQuery& query : peer_batch.read_queries) {
    pb::ReadQuery& one = *to.add_read_queries();
    one.set_shard(query.shard.value());
    one.set_number(query.number);
    one.set_behind(static_cast<std::uint32_t>(query.behind));
    if (query.reader) {
      one.set_reader(query.reader->value());
    }
  }
}

void write_answers(pb::PeerBatch& to, PeerBatch& peer_batch, bool shares_messages) {
  for (const Lease& lease : peer_batch.leases) {
    pb::Lease& one = *to.add_leases();
    one.set_shard(lease.shard.value());
    one.set_request(lease.request);
    one.set_routes(lease.routes);
    one.set_attachment(lease.attachment.value());
    one.set_delayed_messages(lease.delayed.messages);
    one.set_delayed_bytes(lease.delayed.bytes);
    one.set_time_ms(to_milliseconds(lease.time));
    one.set_waited_ms(static_cast<std::uint64_t>(lease.waited.count()));
  }
  for (const AttachReply& attach_reply : peer_batch.attach_replies) {
    pb::AttachReply& one = *to.add_attach_replies();
    one.set_shard(attach_reply.shard.value());
    one.set_attachment(attach_reply.attachment.value());
    one.set_taken(attach_reply.taken.value());
    one.set_last_extended(attach_reply.last_extended.value());
  }
  for (const LaneStatus& news : peer_batch.lanes) {
    pb::LaneStatus& one = *to.add_lanes();
    one.set_shard(news.of.value());
    one.set_lane(text_of(news.lane));
    one.set_sequence(news.sequence.value());
    one.set_is_taken(news.is_taken);
    one.set_last_extended(news.last_extended.value());
    write_each(*one.mutable_cutoffs(), news.cutoffs);
  }
  write_shard_answers(to, peer_batch, shares_messages);
  for (const ReadIndex& index : peer_batch.read_indexes) {
    pb::ReadIndex& one = *to.add_read_indexes();
    one.set_shard(index.shard.value());
    one.set_number(index.number);
    one.set_index(index.index);
    one.set_version(index.version);
    if (index.reader) {
      one.set_reader(index.reader->value());
    }
  }
}

void write_outlines(pb::PeerBatch& to, PeerBatch& peer_batch) {
  for (const LeaderNews& news : peer_batch.leaders) {
    pb::LeaderNews& one = *to.add_leaders();
    one.set_shard(news.shard.value());
    one.set_term(news.term);
    one.set_leads(news.leads);
  }
  for (const OutlineRequest& request : peer_batch.outline_requests) {
    pb::OutlineRequest& one = *to.add_outline_requests();
    one.set_shard(request.shard.value());
    one.set_number(request.number);
    one.set_index(request.index);
  }
  for (OutlinePiece& piece : peer_batch.outline_pieces) {
    pb::OutlinePiece& one = *to.add_outline_pieces();
    one.set_shard(piece.shard.value());
    one.set_request(piece.request);
    one.set_part(piece.part);
    one.set_from(piece.from);
    one.set_to(piece.to);
    one.set_is_awaited(piece.is_awaited);
    one.set_changes(std::move(piece.changes));
    one.set_time_ms(to_milliseconds(piece.time));
    one.set_last_epoch(piece.last_epoch.value());
    for (const NodeId node : piece.witnesses) {
      one.add_witnesses(node.value());
    }
  }
  to.set_is_farewell(peer_batch.is_farewell);
}

void write_witnesses(pb::PeerBatch& to, const PeerBatch& peer_batch) {
  to.set_witness_query(peer_batch.witness_query.number);
  for (const ShardId shard : peer_batch.witness_query.shards) {
    to.add_witness_shards(shard.value());
  }
  to.set_witness_reply(peer_batch.witness_reply.number);
  for (const std::uint64_t epoch : peer_batch.witness_reply.epochs) {
    to.add_witness_epochs(epoch);
  }
  for (const Revocation& revocation : peer_batch.revocations) {
    pb::Revocation& one = *to.add_revocations();
    one.set_shard(revocation.shard.value());
    one.set_node(revocation.node.value());
    one.set_number(revocation.number);
    one.set_is_done(revocation.is_done);
  }
}

void write_outages(pb::PeerBatch& to, const PeerBatch& peer_batch) {
  for (const Parked& parked : peer_batch.parked) {
    pb::Parked& one = *to.add_parked();
    one.set_from(parked.from.value());
    one.set_to(parked.to.value());
    one.set_last(parked.last.value());
    one.set_rank(parked.rank);
  }
  to.set_outage_query(peer_batch.outage_query.number);
  for (const ShardId shard : peer_batch.outage_query.silent) {
    to.add_outage_silent(shard.value());
  }
  for (const ShardId shard : peer_batch.outage_query.lacking) {
    to.add_outage_lacking(shard.value());
  }
  for (const OutageReport& report : peer_batch.outage_reports) {
    pb::OutageReport& one = *to.add_outage_reports();
    one.set_shard(report.shard.value());
    one.set_query(report.query);
    one.set_is_down(report.is_down);
    one.set_is_excluded(report.is_excluded);
    one.set_loan_ms(static_cast<std::uint32_t>(report.loan.count()));
    one.set_routes(report.routes);
    one.set_applied(report.applied);
  }
}

void write_asks(pb::PeerBatch& to, const PeerBatch& peer_batch) {
  for (const RetainedAsk& ask : peer_batch.retained_asks) {
    pb::RetainedAsk& one = *to.add_retained_asks();
    one.set_thread(ask.from.value());
    one.set_number(ask.number);
    one.set_shard(ask.shard.value());
    one.set_tenant(ask.tenant.value());
    one.set_topic(ask.topic);
    one.set_version(ask.version);
  }
  for (const HistoryAsk& ask : peer_batch.history_asks) {
    pb::HistoryAsk& one = *to.add_history_asks();
    one.set_thread(ask.from.value());
    one.set_number(ask.number);
    one.set_shard(ask.shard.value());
    one.set_client_id(ask.client_id);
    one.set_kind(static_cast<std::uint32_t>(ask.kind));
    one.set_sequence(ask.sequence);
    one.set_since_ms(to_milliseconds(ask.since));
    one.set_filter(ask.filter);
  }
}

void write_groups(pb::PeerBatch& to, const PeerBatch& peer_batch) {
  for (const GroupQuery& query : peer_batch.group_queries) {
    pb::GroupQuery& one = *to.add_group_queries();
    one.set_tenant(query.tenant.value());
    one.set_group_id(query.group.value());
    one.set_number(query.number);
    one.set_after(query.after);
    one.set_awaits_room(query.awaits_room);
    one.set_awaits_lanes(query.awaits_lanes);
  }
  for (const GroupHint& hint : peer_batch.group_hints) {
    pb::GroupHint& one = *to.add_group_hints();
    one.set_group_id(hint.group.value());
    one.set_number(hint.number);
    one.set_filter(hint.filter);
    one.set_waiting(hint.waiting);
    one.set_served(hint.served);
    for (const GroupHint::Member& member : hint.members) {
      pb::HintedMember& named = *one.add_members();
      named.set_client_id(member.client_id);
      named.set_shard(member.shard.value());
    }
  }
}

void write(pb::NodeRoute& to, NodeRoute& route) {
  to.set_tenant(route.tenant.value());
  to.set_filter(std::move(route.filter));
  to.set_takes_all(route.takes_all);
  to.set_removed(!route.add);
  to.set_members(route.members);
  to.set_full(route.full);
}

void write(pb::NodeRoutes& to, NodeRoutes& routes) {
  to.set_version(routes.version);
  if (routes.slice) {
    to.mutable_slice()->set_is_first(routes.slice->is_first);
    to.mutable_slice()->set_is_last(routes.slice->is_last);
    for (NodeRoute& route : routes.slice->routes) {
      write(*to.mutable_slice()->add_routes(), route);
    }
  }
  for (NodeRoute& route : routes.changes) {
    write(*to.add_changes(), route);
  }
}

void write(pb::Relayed& to, Relayed& relayed) {
  to.set_from(relayed.from.value());
  to.set_to(relayed.to.value());
  to.set_process(text_of(relayed.process));
  to.set_number(relayed.number);
  to.set_peer_epoch(relayed.peer_epoch);
  to.set_message(std::move(relayed.record));
  to.set_age_ms(static_cast<std::uint64_t>(relayed.age.count()));
}

void write(pb::PayloadNote& to, PayloadNote& note) {
  Bytes ref;
  append_ref(ref, note.ref);
  to.set_kind(static_cast<std::uint32_t>(note.kind));
  to.set_ref(ref.data(), ref.size());
  to.set_piece(note.piece);
  to.set_content(std::move(note.bytes));
}

void write(pb::NodeStatus& to, const NodeStatus& status) {
  to.set_node(status.node.value());
  to.set_version(status.version);
  for (const NodeId node : status.reached) {
    to.add_reached(node.value());
  }
  to.set_is_leaving(status.is_leaving);
  to.set_waits_for_disk(status.waits_for_disk);
  to.set_holds_wills(status.holds_wills);
  to.set_lacks_space(status.lacks_space);
  to.set_clients(status.clients);
  to.set_shards_led(status.shards_led);
  to.set_routes_version(status.routes_version);
  to.set_routes_digest(status.routes_digest);
  to.set_started_ms(status.started_ms);
  to.set_client_address(status.rebalancing.client_address);
  to.set_rebalance_order(status.rebalancing.order.id);
  to.set_rebalance_rate(status.rebalancing.order.rate);
  to.set_moves_clients(status.rebalancing.moves_clients);
}

}  // namespace

Bytes encode(PeerBatch peer_batch, bool shares_messages) {
  Scratch<pb::PeerBatch, google::protobuf::Arena> scratch;
  pb::PeerBatch& to = *scratch;
  to.set_from(text_of(peer_batch.from));
  to.set_peer_epoch(peer_batch.peer_epoch);
  to.set_number(peer_batch.number);
  to.set_to(text_of(peer_batch.to));
  to.set_hears(peer_batch.hears);
  to.set_has_read(peer_batch.has_read);
  to.set_written_ms(static_cast<std::uint64_t>(peer_batch.written.count()));
  to.set_knows_version(peer_batch.knows_version);
  to.set_drain_request(peer_batch.drain_request);
  to.set_drained(peer_batch.drained);
  write_each(*to.mutable_cutoffs(), peer_batch.cutoffs);
  if (peer_batch.node_routes.version > 0) {
    write(*to.mutable_node_routes(), peer_batch.node_routes);
  }
  for (Relayed& relayed : peer_batch.relayed) {
    write(*to.add_relayed(), relayed);
  }
  for (const NodeStatus& status : peer_batch.statuses) {
    write(*to.add_statuses(), status);
  }
  write_questions(to, peer_batch);
  write_outlines(to, peer_batch);
  write_witnesses(to, peer_batch);
  write_outages(to, peer_batch);
  write_groups(to, peer_batch);
  write_asks(to, peer_batch);
  write_answers(to, peer_batch, shares_messages);
  if (peer_batch.note) {
    write(*to.mutable_note(), *peer_batch.note);
  }
  return bytes_of(to);
}

}  // namespace godwit::records
