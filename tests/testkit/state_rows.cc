// Reads the rows of a shard from the store of a node.
#include "base/encoding/hex.h"
#include "broker/records/rows/keys.h"
#include "broker/records/rows/row_codec.h"
#include "broker/shard_server/peers/incoming_snapshots.h"
#include "storage/seal.h"
#include "tests/testkit/server_cluster.h"

namespace godwit::shard_server {
namespace {

std::string difference_text(const std::string& key, const std::string& one,
                            const std::string& other) {
  return key + ": " + one + " and " + other;
}

replica::StateRow state_of(const Disk& disk, ShardId shard) {
  const Bytes key = replica::state_key(group_of(shard));
  const auto row = disk.store.get(storage::Table::kNode, key).value();
  return replica::read_state(key, row.value()).value();
}

// A page may still have messages that a history has trimmed, if the replica has saved before.
std::uint64_t first_of_history(const Disk& disk, const Bytes& key) {
  const auto row = disk.store.get(storage::Table::kSession, key).value();
  const auto session = row ? records::decode_session(storage::unseal(key, *row).value()).value()
                           : records::SessionRow();
  return session.history.keep_seconds == 0
             ? 0
             : session.next_sequence.value() - session.queued_messages;
}

// Adds a queue page as one row per message.
void add_page(const Disk& disk, const records::Keys& keys, storage::Row row, StateRows& rows) {
  const auto [key, value] = row;
  const records::SessionNumber session = records::session_of(key);
  const auto page = records::decode_page(value, records::sequence_of(key)).value();
  const std::uint64_t first = first_of_history(disk, keys.session(session));
  for (const records::QueueRow& one : page) {
    if (one.sequence.value() < first) {
      continue;
    }
    const Bytes at = keys.page(session, one.sequence);
    rows["queue " + to_hex(ByteView(at).subspan(keys.prefix().size()))] =
        to_hex(records::encode(records::QueuePage{one}, one.sequence));
  }
}

}  // namespace

StateRows state_rows(const Disk& disk, ShardId shard) {
  StateRows rows;
  const records::Keys keys(shard, state_of(disk, shard).generation);
  const std::size_t prefix_bytes = keys.prefix().size();
  for (const storage::Table table : replica::kStateTables) {
    const auto cursor = disk.store.scan(table, storage::with_prefix(keys.prefix()));
    while (const auto row = cursor->next().value()) {
      const ByteView value = storage::unseal(row->key, row->value).value();
      const ByteView key = row->key.subspan(prefix_bytes);
      if (table == storage::Table::kQueue && as_text(key).front() == 'q') {
        add_page(disk, keys, {row->key, value}, rows);
      } else if (table == storage::Table::kSession && as_text(key).front() == 's') {
        // Where the first page begins depends on when the replica has saved.
        records::SessionRow session = records::decode_session(value).value();
        session.head_page = session.head_sequence = {};
        rows["session " + to_hex(key)] = to_hex(records::encode(session));
      } else {
        rows[std::string(storage::name(table)) + " " + to_hex(key)] = to_hex(value);
      }
    }
  }
  return rows;
}

std::string difference(const StateRows& one, const StateRows& other) {
  for (const auto& [key, value] : one) {
    const auto found = other.find(key);
    if (found == other.end() || found->second != value) {
      return difference_text(key, value, found == other.end() ? "nothing" : found->second);
    }
  }
  for (const auto& [key, value] : other) {
    if (!one.contains(key)) {
      return difference_text(key, "nothing", value);
    }
  }
  return {};
}

bool has_remains(const Disk& disk, raft::GroupId group) {
  const auto has_rows = [&](storage::Table table, const storage::KeyRange& range) {
    return disk.store.scan(table, range)->next().value().has_value();
  };
  bool found = has_rows(storage::Table::kLog, replica::log_range(group, raft::LogIndex(0)));
  for (const storage::Table table : replica::kStateTables) {
    found = found || has_rows(table, all_generations(group));
  }
  for (const Bytes& key :
       {replica::replica_key(group), replica::hard_state_key(group), replica::state_key(group)}) {
    found = found || has_rows(storage::Table::kNode, storage::with_prefix(key));
  }
  return found || !disk.markers.read(group.value()).value_or(Bytes()).empty();
}

std::size_t leftover_rows(const Disk& disk, ShardId shard) {
  const Bytes current = prefix_of(group_of(shard), state_of(disk, shard).generation);
  const storage::KeyRange ours = storage::with_prefix(current);
  std::size_t left = 0;
  for (const storage::Table table : replica::kStateTables) {
    const auto cursor = disk.store.scan(table, storage::with_prefix(ByteView(current).first(2)));
    while (const auto row = cursor->next().value()) {
      left += ours.contains(row->key) ? 0 : 1;
    }
  }
  return left;
}

}  // namespace godwit::shard_server
