#include "broker/shard_server/server/routes/stored_values.h"

#include <algorithm>

#include "broker/records/rows/row_codec.h"
#include "broker/shard/maintenance/directory.h"
#include "broker/shard_server/payloads/whole_records.h"

namespace godwit::shard_server {
namespace {

records::Keys keys_of(const LocalShard& local) { return {local.id, local.replica->generation()}; }

std::optional<records::PayloadRef> ref_of(const RowRead& read) {
  return read.record.empty() ? std::nullopt : records::ref_in(as_bytes(read.record));
}

void read_record_of(const storage::Reader& rows, RowRead& read) {
  shard::StateReader reader(rows);
  const auto row = reader.get(storage::Table::kRetained, read.key);
  if (const auto block = row ? reader.take(records::decode_block(*row), read.key) : std::nullopt) {
    read.record = as_text(block->messages);
  }
  read.error = reader.error();
}

}  // namespace

void read_row(const storage::Reader& rows, RowRead& read) {
  if (read.record.empty()) {
    read_record_of(rows, read);
  }
  // Another node fetches a large payload in pieces, which the system then has in its cache. If they
  // cannot be read here, they are not written yet, gone or damaged; the shard server knows which.
  if (ref_of(read)) {
    if (const auto whole = whole_record(rows, read.record); whole && read.node == NodeId()) {
      read.record = whole->view();
    }
  }
}

StoredValues::StoredValues(const Needs& needs, MetricSheet& metrics)
    : needs_(needs),
      count_(metrics.add({MetricKind::kCounter, "godwit_retained_disk_reads_total",
                          "Retained messages that were read from this disk for any node."})),
      dropped_(metrics.add({MetricKind::kCounter, "godwit_retained_reads_put_off_total",
                            "Reads of retained payloads that found no replica or a busy disk."})) {}

bool StoredValues::may_hold(NodeId node, ShardId shard) const {
  const auto& state = needs_.members.membership().record().state;
  const std::size_t group = group_of(shard).value();
  return !state || group >= state->placement.size() ||
         std::ranges::count(state->placement[group].members(), node, &raft::Member::node) > 0;
}

void StoredValues::ask(records::RetainedAsk ask) {
  const LocalShard* local = needs_.shards.find(ask.shard);
  if (!needs_.peers.exist() || (local != nullptr && ask.attempt == 0)) {
    hear(NodeId(), ask);
    return;
  }
  // The leader comes first, because no replica is further.
  PeerSessions& sessions = needs_.peers.sessions();
  const auto leader = needs_.shards.leader_of(ask.shard);
  std::vector<NodeId> nodes(local != nullptr ? 1 : 0);
  for (const bool leads : {true, false}) {
    std::ranges::copy_if(sessions.partners(), std::back_inserter(nodes), [&](NodeId node) {
      return sessions.is_open(node) && (leader == node) == leads &&
             (leads || (!is_edge(node) && may_hold(node, ask.shard)));
    });
  }
  if (nodes.empty()) {
    dropped_.increment();
  } else if (const NodeId node = nodes[ask.attempt % nodes.size()]; node == NodeId()) {
    hear(node, ask);
  } else {
    sessions.to(node).retained_asks.push_back(std::move(ask));
  }
}

void StoredValues::hear(NodeId from, const records::RetainedAsk& ask) {
  RowRead read{from, ask.from, ask.number, {}};
  const LocalShard* local = needs_.shards.find(ask.shard);
  if (local == nullptr) {
    answer(std::move(read));
    return;
  }
  shard::Shard& shard = local->replica->shard();
  const shard::StateWriter& unflushed = shard::Directory(shard, shard.time()).unflushed();
  read.key = keys_of(*local).retained(ask.tenant, ask.topic);
  // A value without a version is that of a single node, or older than feature level 4.
  read.is_as_far =
      !needs_.peers.exist() || (shard.needs_level_4() && shard.last_version() >= ask.version);
  bool is_in_memory = true;
  if (unflushed.has_changed(storage::Table::kRetained, read.key)) {
    if (const Bytes* row = unflushed.changed(storage::Table::kRetained, read.key)) {
      read.record = as_text(records::decode_block(*row).value().messages);
    }
  } else if (local->replica->unwritten().has_changed(storage::Table::kRetained, read.key)) {
    read_record_of(local->replica->unwritten(), read);
  } else {
    is_in_memory = false;
  }
  // The pieces of a large payload are on the disk before its row is.
  if (is_in_memory && !ref_of(read)) {
    answer(std::move(read));
  } else if (unfinished_ < kReadsMax) {
    ++unfinished_;
    reads_.push_back(std::move(read));
  } else {
    dropped_.increment();
  }
}

void StoredValues::finish(std::vector<RowRead> reads) {
  const LocalShards& shards = needs_.shards;
  unfinished_ -= reads.size();
  count_.add(static_cast<std::int64_t>(reads.size()));
  for (RowRead& read : reads) {
    // A snapshot or a move may have removed the rows meanwhile.
    const auto has_key = [&](const LocalShard& local) {
      return as_text(read.key).starts_with(as_text(keys_of(local).prefix()));
    };
    read.is_as_far = read.is_as_far &&
                     (!read.record.empty() || std::any_of(shards.begin(), shards.end(), has_key));
    answer(std::move(read));
  }
}

void StoredValues::answer(RowRead read) {
  if (!read.error.empty()) {
    needs_.shards.fail_with(std::nullopt, read.error);
    return;
  }
  if (const auto ref = ref_of(read)) {
    PayloadStore& payloads = needs_.storage.payloads().store();
    payloads.touch(*ref);
    if (!payloads.has(*ref)) {
      read.record.clear();
      read.is_as_far = false;
    }
  }
  records::RetainedFound found{read.number, std::move(read.record), read.is_as_far};
  if (read.node == NodeId()) {
    needs_.router.to_fronts().tell(read.front, std::move(found));
  } else if (needs_.peers.sessions().is_open(read.node)) {
    needs_.router.send(read.node, read.front, std::move(found));
  }
}

}  // namespace godwit::shard_server
