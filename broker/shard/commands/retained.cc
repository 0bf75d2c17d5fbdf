// The shard of a topic stores its newest retained message, and a persistent session gets the
// retained messages that its subscription matches (P-10).
#include <utility>

#include "broker/records/rows/row_codec.h"
#include "broker/shard/mutant.h"
#include "broker/shard/shard.h"
#include "broker/shard/state/retained/superseded.h"

namespace godwit::shard {

using records::MessageRecord;
using storage::Table;

void Shard::store_retained(ByteView record, const MessageRecord& message) {
  if (!takes_its_place(message, counters_) && !planted(Mutant::kSupersededComesBack)) {
    return;
  }
  // With a version, a value at QoS 0 is not hidden from a read by an older live one (P-10).
  Bytes numbered;
  if (message.stamp.number != 0) {
    MessageRecord value = message;
    value.version = ++counters_.last_version;
    records::append_record(numbered, value);
    record = numbered;
  }
  if (setup_.is_clustered) {
    entry_.tell(RetainedStored{std::string(as_text(record))});
  } else if (auto stub = records::stub_of(record, setup_.stub_bytes_min)) {
    entry_.tell(RetainedStored{*std::move(stub)});
  }
  Bytes key = keys_.retained(message.tenant, message.topic.text());
  payloads_.remove(Table::kRetained, key);
  // MQTT-3.3.1-6: an empty payload removes the retained message. A message with no lifetime left
  // does so too (E-076).
  const bool is_over = message.lifetime && message.lifetime->count() == 0;
  if (message.payload.empty() || is_over) {
    if (!planted(Mutant::kRetainedStays)) {
      writer_.remove(Table::kRetained, key);
    }
  } else if (!planted(Mutant::kRetainedNotWritten)) {
    if (const auto ref = records::ref_in(record)) {
      payloads_.add(Table::kRetained, key, *ref);
    }
    writer_.put(Table::kRetained, std::move(key), records::encode_block(counters_.time, record));
    if (message.lifetime) {
      retained_sweep_.kept();
    }
  }
}

Result<void, ApplyError> Shard::for_each_retained(const VisitRetained& visit, Steps* steps) {
  Steps one_step;
  auto& [rows_max, cursor] = steps == nullptr ? one_step : *steps;
  if (cursor == nullptr) {
    storage::KeyRange range = storage::with_prefix(keys_.prefix());
    range.is_read_once = true;
    cursor = reader_.rows().scan(Table::kRetained, std::move(range));
  }
  const auto visit_stored = [&](ByteView key, const records::BlockView& row) {
    if (!writer_.has_changed(Table::kRetained, key)) {
      visit(row.time, row.messages);
    }
  };
  if (reader_.read_on(*cursor, rows_max, &records::decode_block, visit_stored) < rows_max) {
    cursor.reset();
    writer_.for_each(Table::kRetained, [&](ByteView /*key*/, const Bytes* value) {
      if (value != nullptr) {
        const records::BlockView row = records::decode_block(*value).value();
        visit(row.time, row.messages);
      }
    });
  }
  if (!reader_.error().empty()) {
    return fail(ApplyError{reader_.error()});
  }
  return {};
}

void Shard::operator()(const records::RetainedBatch& batch) {
  DurableSession* session = sessions_.find(batch.by);
  const bool is_repeat =
      session != nullptr && batch.number != 0 && batch.number <= session->row.retained_taken;
  const auto options = session == nullptr || session->is_history() || is_repeat
                           ? std::nullopt
                           : sessions_.subscription(*session, batch.filter);
  if (!options) {
    return;  // The batch is a repeat, or its epoch or subscription has ended.
  }
  session->row.retained_taken = batch.number;
  sessions_.touch(*session);
  copies_.give_retained(*session, batch, *options);
  records::SubscriptionRecord changed = *options;
  changed.retained_pending = !batch.last;
  if (batch.last) {
    changed.retained_read.clear();
  } else if (!batch.read.empty() && !planted(Mutant::kReadsFromTheStart)) {
    changed.retained_read = batch.read;
  }
  if (changed != *options) {
    sessions_.subscribe(*session, {batch.filter, std::move(changed)});
  }
}

}  // namespace godwit::shard
