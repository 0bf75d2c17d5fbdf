#include "cluster/replica/disk/recovery.h"

#include <fmt/format.h>

#include <array>

namespace godwit::replica {
namespace {

using storage::StorageError;
using storage::Table;

// Reads a row that must exist and decodes it with `read`.
template <class Value>
Result<Value, StorageError> read_row(const storage::Reader& store, ByteView key,
                                     Result<Value, StorageError> (*read)(ByteView, ByteView)) {
  const auto row = store.get(Table::kNode, key);
  if (!row) {
    return fail(row.error());
  }
  if (!*row) {
    return fail(StorageError{storage::ErrorKind::kDamaged, "a row of a replica is missing"});
  }
  return read(key, **row);
}

// Reads the entries after the applied index while each is intact and follows the one before. If
// some cannot be used, `recovery.damage` gets the reason.
Result<void, StorageError> read_log(const storage::Reader& store, raft::GroupId group,
                                    Recovery& recovery) {
  raft::Recovered& found = recovery.recovered;
  raft::LogIndex expected = next(recovery.state.applied.last.index);
  const auto cursor = store.scan(Table::kLog, log_range(group, expected));
  while (true) {
    const auto row = cursor->next();
    if (!row) {
      recovery.damage = row.error().text;
      return row.error().kind == storage::ErrorKind::kDamaged
                 ? Result<void, StorageError>()
                 : Result<void, StorageError>(fail(row.error()));
    }
    if (!*row) {
      return {};
    }
    recovery.log_end = index_of((*row)->key);
    if (!recovery.damage.empty()) {
      continue;  // The entry is unusable, but `log_end` must include its index.
    }
    auto entry = read_entry((*row)->key, (*row)->value);
    if (!entry) {
      recovery.damage = entry.error().text;
    } else if (entry->index != expected) {
      recovery.damage = fmt::format("entry {} of the log is missing", expected.value());
    } else {
      expected = next(expected);
      found.entries.push_back(*std::move(entry));
    }
  }
}

// Estimates the size of the applied part of the log from samples: a full read could take minutes.
Result<std::size_t, StorageError> old_log_bytes(const storage::Reader& store, raft::GroupId group,
                                                const StateRow& state) {
  constexpr std::uint64_t kLooks = 32;
  const std::uint64_t first = state.log_first.value();
  const std::uint64_t end = next(state.applied.last.index).value();
  if (first >= end) {
    return std::size_t{0};
  }
  std::size_t bytes = 0;
  for (std::uint64_t look = 0; look < kLooks; ++look) {
    const raft::LogIndex index(first + (end - first) * look / kLooks);
    const auto row = store.get(Table::kLog, log_key(group, index));
    if (!row) {
      return fail(row.error());
    }
    bytes += *row ? (*row)->size() : 0;
  }
  return bytes * (end - first) / kLooks;
}

EndMarker marker_of(const raft::Recovered& recovered, const std::optional<EndMarker>& marker) {
  return {.hard_state = recovered.hard_state,
          .acknowledged = marker ? marker->acknowledged : raft::LogPosition{}};
}

// Describes what is missing according to the marker.
std::string missing(const Recovery& recovery, const std::optional<EndMarker>& marker) {
  if (!marker) {
    return "the end marker is missing or damaged";
  }
  const raft::LogPosition wanted = marker->acknowledged;
  const raft::LogPosition end = end_of(recovery.recovered);
  return fmt::format("the log ends at term {} index {}, and term {} index {} was acknowledged",
                     end.term.value(), end.index.value(), wanted.term.value(),
                     wanted.index.value());
}

std::optional<EndMarker> read_marker(const storage::MarkerStore& markers, raft::GroupId group) {
  const auto bytes = markers.read(group.value());
  return bytes ? decode_marker(*bytes) : std::nullopt;
}

// Returns the position of entry `index` from the log or the durable state, if either has it.
Result<std::optional<raft::LogPosition>, StorageError> position_at(const storage::Reader& store,
                                                                   raft::GroupId group,
                                                                   raft::LogIndex index) {
  if (index == raft::LogIndex(0)) {
    return raft::LogPosition{};
  }
  const auto state = read_row(store, state_key(group), &read_state);
  if (!state) {
    return fail(state.error());
  }
  if (state->applied.last.index == index) {
    return state->applied.last;
  }
  const Bytes key = log_key(group, index);
  const auto row = store.get(Table::kLog, key);
  if (!row) {
    return fail(row.error());
  }
  if (!*row) {
    return std::nullopt;
  }
  const auto entry = read_entry(key, **row);
  if (!entry) {
    return fail(entry.error());
  }
  return entry->position();
}

}  // namespace

Result<std::optional<Recovery>, StorageError> recover(const storage::Reader& store,
                                                      const storage::MarkerStore& markers,
                                                      raft::GroupId group) {
  const auto there = store.get(Table::kNode, replica_key(group));
  if (!there) {
    return fail(there.error());
  }
  const auto marker = read_marker(markers, group);
  if (!*there && !marker) {
    return std::nullopt;
  }
  Recovery recovery;
  const auto replica = read_row(store, replica_key(group), &read_replica);
  const auto hard_state = read_row(store, hard_state_key(group), &read_hard_state);
  auto state = read_row(store, state_key(group), &read_state);
  if (!replica || !hard_state || !state) {
    return fail(!replica ? replica.error() : !hard_state ? hard_state.error() : state.error());
  }
  recovery.replica = *replica;
  recovery.state = *std::move(state);
  recovery.log_end = recovery.state.applied.last.index;
  recovery.recovered.hard_state = *hard_state;
  recovery.recovered.applied = recovery.state.applied;
  recovery.recovered.log_first = recovery.state.log_first;
  if (auto read = read_log(store, group, recovery); !read) {
    return fail(read.error());
  }
  const auto old_bytes = old_log_bytes(store, group, recovery.state);
  recovery.recovered.old_log_bytes = old_bytes ? *old_bytes : 0;  // Damage there is harmless.
  const bool was_amnesiac = hard_state->amnesiac;
  recovery.recovered = judge(
      {.recovered = std::move(recovery.recovered), .damaged = !recovery.damage.empty()}, marker);
  if (recovery.recovered.hard_state.amnesiac && !was_amnesiac && recovery.damage.empty()) {
    recovery.damage = missing(recovery, marker);
  }
  recovery.marker = marker_of(recovery.recovered, marker);
  return std::optional(std::move(recovery));
}

std::string loss_of(const Recovery& recovery) {
  return recovery.damage.empty() && recovery.recovered.hard_state.amnesiac
             ? "it was found earlier to have lost something"
             : recovery.damage;
}

void mark_amnesiac(storage::MarkerStore& markers, std::uint32_t groups) {
  const Bytes amnesiac = encode_marker({.hard_state = {.amnesiac = true}});
  std::vector<storage::Marker> all;
  all.reserve(groups);
  for (std::uint32_t group = 0; group < groups; ++group) {
    all.push_back({group, amnesiac});
  }
  markers.write(all, storage::Sync::kYes);
}

void accept_loss(storage::Store& store, storage::MarkerStore& markers, raft::GroupId group,
                 const Recovery& recovery) {
  EndMarker whole{.hard_state = recovery.recovered.hard_state,
                  .acknowledged = end_of(recovery.recovered)};
  whole.hard_state.amnesiac = false;
  storage::Batch rows;
  put_hard_state(rows, group, whole.hard_state);
  // Remove the entries after a hole, or the next start would find them again.
  const storage::KeyRange behind = log_range(group, next(whole.acknowledged.index));
  rows.remove_range(Table::kLog, behind.first, behind.end);
  store.write(rows, storage::Sync::kYes);
  // The marker is written last, because it is the evidence that something is missing.
  markers.write(std::array{storage::Marker{group.value(), encode_marker(whole)}},
                storage::Sync::kYes);
}

Result<raft::Fetched, StorageError> read_entries(const storage::Reader& store, raft::GroupId group,
                                                 const raft::Fetch& fetch) {
  raft::Fetched fetched{.to = fetch.to};
  const auto before = position_at(store, group, raft::previous(fetch.first));
  if (!before) {
    return fail(before.error());
  }
  if (!*before) {
    return fetched;
  }
  fetched.previous = **before;
  const auto cursor = store.scan(Table::kLog, log_range(group, fetch.first));
  std::size_t bytes = 0;
  while (fetched.entries.size() < fetch.entries_max && bytes < fetch.bytes_max) {
    const auto row = cursor->next();
    if (!row) {
      return fail(row.error());
    }
    if (!*row || index_of((*row)->key) != plus(fetch.first, fetched.entries.size())) {
      break;
    }
    auto entry = read_entry((*row)->key, (*row)->value);
    if (!entry) {
      return fail(entry.error());
    }
    bytes += entry->size_bytes();
    fetched.entries.push_back(*std::move(entry));
  }
  return fetched;
}

}  // namespace godwit::replica
