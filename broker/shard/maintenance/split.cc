#include "broker/shard/maintenance/split.h"

#include <map>
#include <string>
#include <utility>
#include <vector>

#include "broker/records/message_record.h"
#include "broker/records/rows/row_codec.h"
#include "broker/session/session_key.h"
#include "broker/shard/store/payload_uses.h"

namespace godwit::shard {
namespace {

using storage::Table;

constexpr std::size_t kSplitBatchBytes = std::size_t{4} << 20U;

Result<ByteView, records::RecordError> undecoded(ByteView value) { return value; }

// A Splitter reads the rows of one shard in order, and writes them to its parts.
class Splitter {
 public:
  Splitter(storage::Store& rows, ShardId shard, const Split& split)
      : rows_(rows), before_(rows.snapshot()), shard_(shard), split_(split), keys_(shard, 0) {}

  [[nodiscard]] Result<void> run() {
    copy_counters_and_wills();
    copy_sessions();
    copy_queues();
    for (const auto& [block, parts] : counts_) {
      copy_block(block, parts);
    }
    copy_retained();
    if (!reader_.error().empty() || is_misplaced_) {
      return fail(
          Error{is_misplaced_ ? "it has a row that belongs to another shard" : reader_.error()});
    }
    storage::Batch batch;
    writer_.flush(batch);
    const storage::KeyRange former = storage::with_prefix(keys_.prefix());
    for (const Table table :
         {Table::kShard, Table::kSession, Table::kQueue, Table::kMessage, Table::kRetained}) {
      batch.remove_range(table, former.first, former.end);
    }
    rows_.write(batch, storage::Sync::kNo);
    return {};
  }

 private:
  struct Home {
    ShardId part;
    TenantId tenant;
    records::QueueSequence head;
  };
  using Counts = std::vector<std::uint32_t>;

  [[nodiscard]] ShardId place_of(TenantId tenant, std::string_view name) const {
    const std::uint64_t hash = session::hash_of(split_.placement_key, tenant, name);
    return ShardId(static_cast<std::uint16_t>(hash % split_.count));
  }

  // A delayed message waits in the shard of its topic. One that is published has no record left.
  [[nodiscard]] ShardId place_of(const records::DueWillRow& will) const {
    if (will.delayed == records::Delayed::kNo) {
      return place_of(will.tenant, will.client_id);
    }
    BigEndianReader from(as_bytes(will.message));
    const auto message = records::take_record(from);
    return message ? place_of(will.tenant, message->topic.text()) : shard_;
  }

  // Returns the home of the session that a row belongs to.
  [[nodiscard]] Home home_of(ByteView key) {
    const auto found = homes_.find(records::session_of(key));
    if (found == homes_.end()) {
      reader_.note_missing(keys_.session(records::session_of(key)));
      return {shard_, {}, {}};
    }
    return found->second;
  }

  // `record` is the first message in the row, if there is one.
  void put(ShardId part, Table table, ByteView former_key, ByteView value, ByteView record = {}) {
    is_misplaced_ = is_misplaced_ || part.value() % split_.former_count != shard_.value();
    const records::Keys keys(part, kSplitGeneration);
    Bytes key = keys.prefix();
    append(key, former_key.subspan(keys_.prefix().size()));
    if (const auto ref = record.empty() ? std::nullopt : records::ref_in(record)) {
      PayloadUses(keys, reader_, writer_).add(table, key, *ref);
    }
    writer_.put_new(table, std::move(key), Bytes(value.begin(), value.end()));
    if (writer_.size_bytes() >= kSplitBatchBytes) {
      storage::Batch batch;
      writer_.flush(batch);
      rows_.write(batch, storage::Sync::kNo);
    }
  }

  void copy_counters_and_wills() {
    reader_.read_all(Table::kShard, keys_.counters(), &undecoded, [&](ByteView key, ByteView row) {
      for (std::size_t part = shard_.value(); part < split_.count; part += split_.former_count) {
        put(ShardId(static_cast<std::uint16_t>(part)), Table::kShard, key, row);
      }
    });
    reader_.read_all(Table::kShard, keys_.due_wills(), &records::decode_due_will,
                     [&](ByteView key, const records::DueWillRow& will) {
                       put(place_of(will), Table::kShard, key, records::encode(will),
                           as_bytes(will.message));
                     });
  }

  void copy_sessions() {
    const auto copy_session = [&](ByteView key, const records::SessionRow& row) {
      // The session with the messages that a group has set aside begins with the group's name.
      const auto group =
          records::group_of(row.client_id.substr(0, records::client_id_of({}).size()));
      const ShardId part =
          group ? records::shard_of(*group, split_.count) : place_of(row.tenant, row.client_id);
      homes_[records::session_of(key)] = {part, row.tenant, row.head_sequence};
      put(part, Table::kSession, key, records::encode(row));
    };
    const auto copy_subscription = [&](ByteView key, records::SubscriptionRecord row) {
      if (row.group) {
        row.group->shard = records::shard_of(row.group->id, split_.count);
      }
      // Topics change their threads with their shards, so such a read has to begin again.
      std::erase_if(row.retained_read, [](const auto& position) { return position.threads > 1; });
      put(home_of(key).part, Table::kSession, key, records::encode(row));
    };
    const auto copy_member = [&](ByteView key, records::MemberRow row) {
      const Home group = home_of(key);
      row.shard = place_of(group.tenant, records::member_of(key));
      put(group.part, Table::kSession, key, records::encode(row));
    };
    reader_.read_all(Table::kSession, keys_.sessions(), &records::decode_session, copy_session);
    reader_.read_all(Table::kSession, keys_.all_subscriptions(), &records::decode_subscription,
                     copy_subscription);
    reader_.read_all(Table::kSession, keys_.all_members(), &records::decode_member, copy_member);
  }

  void hold(ShardId part, records::BodyRef body) {
    Counts& counts = counts_[body.block][part];
    counts.resize(std::max<std::size_t>(counts.size(), body.item + 1U));
    ++counts[body.item];
  }

  void hold_page(const Home& home, ByteView key, ByteView value) {
    auto page = reader_.take(records::decode_page(value, records::sequence_of(key)), key);
    for (const records::QueueRow& row : std::move(page).value_or(records::QueuePage())) {
      if (row.sequence >= home.head) {  // Earlier rows have left the queue.
        hold(home.part, row.message.body);
      }
    }
  }

  void copy_queues() {
    reader_.read_all(Table::kQueue, keys_.prefix(), &undecoded, [&](ByteView key, ByteView value) {
      const Home home = home_of(key);
      if (as_text(key).starts_with(as_text(keys_.pages(records::session_of(key))))) {
        hold_page(home, key, value);
      }
      put(home.part, Table::kQueue, key, value);
    });
    reader_.read_all(Table::kQueue, keys_.all_windows(), &records::decode_window,
                     [&](ByteView key, const records::WindowRow& row) {
                       if (row.state != records::WindowState::kAwaitPubcomp) {
                         hold(home_of(key).part, row.message.body);
                       }
                     });
  }

  // Returns the records that a part needs. An empty message keeps the place of each other one.
  [[nodiscard]] Bytes bodies_for(const Counts& counts, ByteView key, ByteView messages) {
    Bytes kept;
    BigEndianReader from(messages);
    for (const std::uint32_t count : counts) {
      auto message = reader_.take(records::take_record(from), key);
      if (!message) {
        break;
      }
      if (message->target) {
        message->target->group_shard = records::shard_of(message->target->group, split_.count);
      }
      records::append_record(
          kept, count > 0 ? *message : records::MessageRecord{.topic = message->topic});
    }
    return kept;
  }

  void copy_block(records::BlockNumber number, const std::map<ShardId, Counts>& parts) {
    const Bytes key = keys_.bodies(number);
    const auto row = reader_.get(Table::kMessage, key);
    const auto block = row ? reader_.take(records::decode_block(*row), key) : std::nullopt;
    if (!block) {
      reader_.note_missing(key);
      return;
    }
    for (const auto& [part, counts] : parts) {
      const Bytes bodies = bodies_for(counts, key, block->messages);
      put(part, Table::kMessage, key, records::encode_block(block->time, bodies), bodies);
      put(part, Table::kMessage, keys_.counts(number), records::encode_counts(counts));
    }
  }

  void copy_retained() {
    const auto copy = [&](ByteView key, const records::BlockView& row) {
      BigEndianReader from(row.messages);
      if (reader_.take(records::take_record(from), key)) {
        put(place_of(records::tenant_of(key), records::topic_of(key)), Table::kRetained, key,
            records::encode_block(row.time, row.messages), row.messages);
      }
    };
    reader_.read_all(Table::kRetained, keys_.prefix(), &records::decode_block, copy);
  }

  storage::Store& rows_;
  const std::unique_ptr<storage::Reader> before_;
  const ShardId shard_;
  const Split split_;
  const records::Keys keys_;
  StateReader reader_{*before_};
  StateWriter writer_;
  std::map<records::SessionNumber, Home> homes_;
  std::map<records::BlockNumber, std::map<ShardId, Counts>> counts_;
  bool is_misplaced_ = false;
};

}  // namespace

Result<void> split_shard(storage::Store& rows, ShardId shard, const Split& split) {
  return Splitter(rows, shard, split).run();
}

}  // namespace godwit::shard
