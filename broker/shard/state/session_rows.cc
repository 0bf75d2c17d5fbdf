// This file writes sessions to the store as rows, and loads them again.
#include <string>
#include <utility>

#include "broker/records/rows/row_codec.h"
#include "broker/shard/mutant.h"
#include "broker/shard/state/sessions.h"

namespace godwit::shard {

using records::SessionNumber;
using storage::Table;

namespace {

void load_in_flight(DurableSession& session, records::QueueSequence sequence,
                    records::WindowRow row) {
  const bool is_sent = row.sent == session.row.epoch;
  session.used += is_sent ? 1 : 0;
  session.to_resend += !is_sent && row.state != records::WindowState::kAwaitPubcomp ? 1 : 0;
  session.window_bytes += row.message.size_bytes;
  session.window.push_back(
      {.sequence = sequence, .row = std::move(row), .stored = true, .dirty = false});
}

}  // namespace

void write_members(DurableSession& group, const records::Keys& keys, StateWriter& writer) {
  if (group.members == nullptr) {
    return;
  }
  group.members->take_changes([&](const std::string& client_id, const records::MemberRow* row) {
    const Bytes key = keys.member(group.number, client_id);
    if (row != nullptr) {
      writer.put(Table::kSession, key, records::encode(*row));
    } else {
      writer.remove(Table::kSession, key);
    }
  });
}

void Sessions::flush(storage::Batch& to) {
  queued_.unwritten = 0;
  for (const SessionNumber number : std::exchange(dirty_, {})) {
    if (DurableSession* session = find(number)) {
      flush_session(*session, to);
    }
  }
}

void Sessions::flush_session(DurableSession& session, storage::Batch& to) {
  session.dirty = false;
  session.queue.flush(store_of(session), to);
  for (InFlight& entry : session.window) {
    if (std::exchange(entry.dirty, false)) {
      writer_.put(Table::kQueue, keys_.window(session.number, entry.sequence),
                  records::encode(entry.row));
      entry.stored = true;
    }
  }
  for (auto& [packet_id, received] : session.received_qos2) {
    const records::Qos2Row& row = received;
    if (std::exchange(received.stored, row) != row && !planted(Mutant::kQos2IdNotWritten)) {
      writer_.put(Table::kQueue, keys_.received_qos2(session.number, packet_id),
                  records::encode(row));
    }
  }
  session.row.queued_messages = static_cast<std::uint32_t>(session.queue.size());
  session.row.head_page = session.queue.head().page;
  session.row.head_sequence =
      planted(Mutant::kQueueHeadNotWritten) ? session.queue.head().page : session.queue.head().row;
  write_members(session, keys_, writer_);
  session.row.live_topics.clear();
  for (const auto& [hash, live] : session.reads.live_topics()) {
    session.row.live_topics.push_back(live);
  }
  if (planted(Mutant::kGrantNotWritten)) {
    records::SessionRow without_grant = session.row;
    without_grant.login = {};
    writer_.put(Table::kSession, keys_.session(session.number), records::encode(without_grant));
  } else {
    writer_.put(Table::kSession, keys_.session(session.number), records::encode(session.row));
  }
  session.stored = true;
}

void Sessions::load(SessionNumber last) {
  last_ = last;
  reader_.read_all(
      Table::kSession, keys_.sessions(), &records::decode_session,
      [&](ByteView key, records::SessionRow row) {
        auto session = std::make_unique<DurableSession>();
        session->number = records::session_of(key);
        session->queue = Queue(row.queued_messages, {row.head_page, row.head_sequence});
        for (const records::LiveTopic& topic : std::exchange(row.live_topics, {})) {
          session->reads.saw(topic);
        }
        session->row = std::move(row);
        session->stored = true;
        if (session->row.ended) {
          (session->row.dead_letters ? ended_with_letters_ : ended_).insert(session->number);
        } else if (!session->is_history()) {
          queued_.messages += static_cast<std::int64_t>(session->queue.size());
          queued_.bytes += static_cast<std::int64_t>(session->row.queued_bytes);
        }
        add(std::move(session));
      });
  find_asides();
  load_their_rows();
}

DurableSession* Sessions::owner_of(ByteView key) {
  DurableSession* session = find(records::session_of(key));
  if (session == nullptr) {
    reader_.note_missing(keys_.session(records::session_of(key)));
  }
  return session;
}

void Sessions::load_their_rows() {
  const auto read = [&](Table table, const Bytes& prefix, auto decode, auto take) {
    reader_.read_all(table, prefix, decode, [&](ByteView key, auto&& row) {
      if (DurableSession* session = owner_of(key)) {
        take(*session, key, std::forward<decltype(row)>(row));
      }
    });
  };
  read(Table::kSession, keys_.all_subscriptions(), &records::decode_subscription,
       [&](DurableSession& session, ByteView key, const records::SubscriptionRecord& options) {
         index(session, mqtt::TopicFilter::from_checked(records::filter_of(key)), options);
       });
  read(Table::kSession, keys_.all_members(), &records::decode_member,
       [&](DurableSession& group, ByteView key, records::MemberRow row) {
         find_group_by(group, row.filter);
         members_of(group).load(records::member_of(key), std::move(row));
       });
  if (!planted(Mutant::kStateNotRead)) {
    read(Table::kQueue, keys_.all_windows(), &records::decode_window,
         [](DurableSession& session, ByteView key, records::WindowRow row) {
           load_in_flight(session, records::sequence_of(key), std::move(row));
         });
  }
  read(Table::kQueue, keys_.all_received_qos2(), &records::decode_qos2,
       [](DurableSession& session, ByteView key, const records::Qos2Row& row) {
         session.received_qos2[records::packet_id_of(key)] = {row, row};
       });
}

Members& members_of(DurableSession& group) {
  if (group.members == nullptr) {
    group.members = std::make_unique<Members>();
  }
  return *group.members;
}

}  // namespace godwit::shard
