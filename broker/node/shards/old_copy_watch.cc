#include "broker/node/shards/old_copy_watch.h"

#include <fcntl.h>
#include <unistd.h>

#include <string_view>
#include <utility>

#include "storage/seal.h"

namespace godwit::node {
namespace {

constexpr std::string_view kProgressFile = "progress";
constexpr std::size_t kProgressBytesMax = 4096;

}  // namespace

OldCopyWatch::OldCopyWatch(Self self, Log log)
    : self_(std::move(self)),
      log_(std::move(log)),
      old_copy_(metrics_.add(
          {MetricKind::kGauge, "godwit_store_old_copy",
           "1 if this process started with less than its node had acknowledged before."})) {
  if (self_.directory.empty()) {
    return;
  }
  const std::string path = self_.directory + "/" + std::string(kProgressFile);
  const auto text = os::read_file(path, kProgressBytesMax);
  const auto value =
      text ? storage::unseal(as_bytes(kProgressFile), as_bytes(*text)) : std::nullopt;
  ledger_ = transport::ProgressLedger::decode(value.value_or(ByteView()));
  kept_ = ledger_.encode();
  const int flags = O_WRONLY | O_CREAT | O_CLOEXEC | O_NOFOLLOW;
  file_ = os::Descriptor(::open(path.c_str(), flags, 0600));
}

void OldCopyWatch::expect(std::map<NodeId, std::string> members) {
  members_ = std::move(members);
  const auto is_gone = [&](NodeId node) { return !members_.contains(node); };
  std::erase_if(told_, [&](const auto& one) { return is_gone(one.first); });
  const std::lock_guard lock(mutex_);
  ledger_.forget(is_gone);
}

void OldCopyWatch::meet(NodeId node, std::uint32_t version) {
  if (version >= peer::kProgressVersion && members_.contains(node)) {
    told_[node].reset();
  } else {
    told_.erase(node);
  }
}

void OldCopyWatch::hear(const transport::ProgressFrom& from) {
  if (!members_.contains(from.node)) {
    return;  // This bounds the ledger by the number of members.
  }
  const std::string& address = members_.at(from.node);
  std::unique_lock lock(mutex_);
  const bool is_old = ledger_.hear(from);
  lock.unlock();
  if (is_old) {
    log_.client_event(
        LogLevel::kError, "peer_store_is_old_copy",
        {{"address", address},
         {"entries_had", std::to_string(ledger_.of(from.node).had)},
         {"entries_found", std::to_string(from.note.at_start)},
         {"detail",
          "that node has started with an older copy of its store. If two nodes have, acknowledged "
          "messages may be lost; see Backup in docs/operations/storage.md"}});
  }
  const bool is_about_us = from.note.old_had > 0 && from.note.old_process == self_.process;
  if (is_about_us && !std::exchange(was_told_, true)) {
    old_copy_.set(1);
    log_.error("store_is_old_copy",
               {{"noticed_by", address},
                {"entries_had", std::to_string(from.note.old_had)},
                {"entries_found", std::to_string(self_.entries_at_start)},
                {"detail",
                 "this node has started with an older copy of its store, and lacks what it had "
                 "acknowledged since. The other nodes fill it in; do not stop one of them before "
                 "this node is ready. See Backup in docs/operations/storage.md"}});
  }
}

void OldCopyWatch::tell(std::uint64_t committed, const Send& send, std::uint64_t version) {
  auto next = told_.upper_bound(std::exchange(told_last_, NodeId()));
  std::size_t sent = 0;
  for (std::size_t left = told_.size(); left > 0 && sent < kNotesMax; --left, ++next) {
    next = next == told_.end() ? told_.begin() : next;
    auto& [node, last] = *next;
    const transport::ProgressLedger::Entry entry = ledger_.of(node);
    const transport::ProgressNote note{.at_start = self_.entries_at_start,
                                       .committed = committed,
                                       .old_process = entry.process,
                                       .old_had = entry.had,
                                       .version_at_start = self_.version_at_start,
                                       .version = version};
    if (last != note && send(node, note)) {
      last = note;
      told_last_ = ++sent == kNotesMax ? node : NodeId();
    }
  }
}

void OldCopyWatch::was_cast_out() {
  if (std::exchange(was_cast_out_, true)) {
    return;
  }
  old_copy_.set(1);
  log_.error("node_cast_out",
             {{"detail",
               "this node lacks entries that it had acknowledged: its store is an old copy, or its "
               "disk has lost synced writes. It does not count for those shards until it has "
               "copied them anew; see Backup in docs/operations/storage.md"}});
}

void OldCopyWatch::keep() {
  std::unique_lock lock(mutex_);
  Bytes value = ledger_.encode();
  lock.unlock();
  if (value == kept_) {
    return;
  }
  Bytes sealed = value;
  storage::seal(as_bytes(kProgressFile), sealed);
  // A write that fails is tried again at the next call. The store reports a disk that fails.
  if (file_ && os::write_at(file_.get(), sealed, 0) &&
      ::ftruncate(file_.get(), static_cast<off_t>(sealed.size())) == 0) {
    kept_ = std::move(value);
  }
}

}  // namespace godwit::node
