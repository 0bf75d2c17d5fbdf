#include "broker/shard_server/backup/backup_gatherer.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "broker/shard_server/peers/incoming_snapshots.h"
#include "cluster/replica/snapshots/snapshot_chunk.h"

namespace godwit::shard_server {
namespace {

constexpr int kCutAttemptsMax = 10;
// A node has this time to answer with a view, and its replicas have as long to catch up.
constexpr Duration kViewPatience = std::chrono::seconds(5);
constexpr Duration kViewInterval = std::chrono::milliseconds(20);
// A backup fails if a shard has had no current replica for so long.
constexpr Duration kHolderPatience = std::chrono::seconds(20);
// A holder may have to load a large shard before it answers.
constexpr Duration kFetchPatience = std::chrono::minutes(5);
// A question is repeated after this silence. Each further wait is twice as long.
constexpr Duration kFirstAnswerPatience = std::chrono::seconds(5);
// A question is repeated for so long while the streams to a holder are down.
constexpr Duration kFetchRepeatTime = std::chrono::seconds(5);
constexpr Duration kFetchRepeatInterval = std::chrono::milliseconds(250);
constexpr Duration kKeepViewsInterval = std::chrono::minutes(1);

bool is_answer_of_kind(std::string_view answer, BackupAnswerKind kind) {
  return answer.starts_with(static_cast<char>(kind));
}

}  // namespace

std::string list_of_shards(std::span<const ShardId> shards) {
  std::string text = shards.size() == 1 ? "shard" : "shards";
  for (const ShardId shard : shards) {
    text += fmt::format("{} {}", shard == shards.front() ? "" : ",", shard.value());
  }
  return text;
}

BackupGatherer::~BackupGatherer() { port_.ask(port_.holders(), numbered({Kind::kEnd}), {}); }

// --- questions -----------------------------------------------------------------------------------

std::string BackupGatherer::numbered(BackupQuestion question) {
  question.backup = id_;
  question.serial = ++serial_;
  return encode_question(question);
}

std::map<NodeId, std::string> BackupGatherer::ask_all(std::vector<Holder>& nodes, Kind kind) {
  kept_at_ = port_.now();
  std::map<NodeId, std::string> answers;
  for (const auto& [node, answer] : port_.ask(nodes, numbered({kind}), kViewPatience)) {
    if (is_answer_of_kind(answer, BackupAnswerKind::kLastPart)) {
      answers.emplace(node, answer.substr(1));
    }
  }
  std::erase_if(nodes, [&](const Holder& node) { return !answers.contains(node.id); });
  return answers;
}

// An answer travels on the streams that the holder has opened. It can get lost while those of this
// node stay up, and only silence shows that.
Result<std::string> BackupGatherer::ask_patiently(const Holder& node, const std::string& question) {
  const Instant deadline = port_.now() + kFetchPatience;
  Instant until = deadline;
  Duration patience = kFirstAnswerPatience;
  while (true) {
    const Instant asked = port_.now();
    patience = std::min(patience, deadline - asked);
    if (auto answers = port_.ask({&node, 1}, question, patience); !answers.empty()) {
      std::string& answer = answers.begin()->second;
      if (is_answer_of_kind(answer, BackupAnswerKind::kPart) ||
          is_answer_of_kind(answer, BackupAnswerKind::kLastPart)) {
        return std::move(answer);
      }
      return fail(Error{answer.erase(0, 1)});
    }
    if (port_.now() >= asked + patience) {
      patience *= 2;
      until = deadline;
    } else {
      until = std::min(until, port_.now() + kFetchRepeatTime);
    }
    if (port_.now() >= until || !port_.wait(kFetchRepeatInterval)) {
      return fail(Error{"it no longer answers"});
    }
  }
}

Result<Bytes> BackupGatherer::fetch(const Holder& node, const BackupQuestion& question) {
  if (port_.now() >= kept_at_ + kKeepViewsInterval) {
    kept_at_ = port_.now();
    port_.ask(port_.holders(), numbered({Kind::kKeep}), {});
  }
  Bytes whole;
  auto part = ask_patiently(node, numbered(question));
  for (; part && whole.size() <= kBackupBodyBytesMax;
       part = ask_patiently(node, numbered({Kind::kMore}))) {
    append(whole, as_bytes(*part).subspan(1));
    if (is_answer_of_kind(*part, BackupAnswerKind::kLastPart)) {
      return whole;
    }
  }
  return fail(Error{fmt::format("{} cannot give shard {}: {}. Begin the backup again", node.name,
                                question.shard.value(),
                                part ? "its answer is too long" : part.error().text)});
}

// --- the cut -------------------------------------------------------------------------------------

Result<void> BackupGatherer::prepare() {
  Result<void> found;
  for (int attempt = 0; attempt < kCutAttemptsMax; ++attempt) {
    const Instant until = port_.now() + kHolderPatience;
    auto offers = take_views();
    while (!offers && port_.now() < until && port_.wait(kViewInterval)) {
      offers = take_views();
    }
    found = offers ? find_cut(*offers) : fail(offers.error());
    if (found || !offers) {
      break;
    }
  }
  return found;
}

// The states of all shards at one moment are consistent. The moment between the two kinds of
// questions lies after each first view, and a replica that has caught up has passed it.
Result<BackupGatherer::Offers> BackupGatherer::take_views() {
  std::vector<Holder> nodes = port_.holders();
  // The views of the others have grown old while a silent node was waited for.
  for (std::size_t asked = 0; asked != nodes.size();) {
    asked = nodes.size();
    ask_all(nodes, Kind::kBegin);
  }
  const auto add_offers = [](const Holder& node, ByteView answer, Offers& to) {
    for (BigEndianReader reader(answer); reader.left() >= 2;) {
      if (const std::uint64_t shard = reader.number(2); shard < to.size()) {
        to[shard].push_back(node);
      }
    }
  };
  const Instant until = port_.now() + kViewPatience;
  while (true) {
    const auto answers = ask_all(nodes, Kind::kFollow);
    Offers offers(shard_count_);
    for (const Holder& node : nodes) {
      add_offers(node, as_bytes(answers.at(node.id)), offers);
    }
    std::vector<ShardId> missing;
    for (std::uint16_t shard = 0; shard < shard_count_; ++shard) {
      if (offers[shard].empty()) {
        missing.emplace_back(shard);
      }
    }
    if (missing.empty()) {
      return offers;
    }
    if (port_.now() >= until || !port_.wait(kViewInterval)) {
      return fail(Error{fmt::format(
          "no node can tell whether it has all that was acknowledged in {}: there is no majority, "
          "or this node does not reach it. Start the nodes that are down, or ask another node",
          list_of_shards(missing))});
    }
  }
}

Result<LaneHistory> BackupGatherer::choose_source(ShardId shard, std::vector<Holder> offers,
                                                  std::set<NodeId>& failed) {
  // A node that has died would otherwise be waited for once for each of its shards.
  std::ranges::stable_partition(offers,
                                [&](const Holder& node) { return !failed.contains(node.id); });
  Error why;
  for (const Holder& node : offers) {
    const auto bytes = fetch(node, {Kind::kLanes, shard});
    if (auto history = bytes ? decode_history(*bytes, shard_count_) : std::nullopt) {
      sources_.push_back(node);
      return *std::move(history);
    }
    failed.insert(node.id);
    why = bytes ? Error{"the answer of " + node.name + " cannot be read"} : bytes.error();
  }
  return fail(std::move(why));
}

Result<void> BackupGatherer::find_cut(const Offers& offers) {
  sources_.clear();
  std::vector<LaneHistory> histories;
  std::set<NodeId> failed;
  std::size_t steps = 0;
  for (std::uint16_t shard = 0; shard < shard_count_; ++shard) {
    auto history = choose_source(ShardId(shard), offers[shard], failed);
    if (!history) {
      return fail(std::move(history.error()));
    }
    steps += history->steps.size();
    if (steps > kLaneStepsMax) {
      return fail(Error{"too many messages pass between the shards. Try again under less load"});
    }
    histories.push_back(*std::move(history));
  }
  auto cut = newest_cut(std::move(histories));
  if (!cut) {
    return fail(Error{"the shards of the nodes do not fit each other. Begin the backup again"});
  }
  cut_ = *std::move(cut);
  return {};
}

// --- the records ---------------------------------------------------------------------------------

Result<Bytes> BackupGatherer::next_chunk() {
  const ShardId shard(next_shard_);
  const Holder& source = sources_.at(next_shard_);
  if (!std::exchange(is_open_, true)) {
    if (auto opened = fetch(source, {Kind::kOpen, shard, cut_.at(next_shard_).value()}); !opened) {
      return opened;
    }
  }
  auto bytes = fetch(source, {Kind::kChunk, shard});
  if (!bytes || bytes->empty()) {
    return bytes;
  }
  const auto chunk = replica::read_chunk(*bytes, kBackupBodyBytesMax);
  if (!chunk) {
    return fail(Error{fmt::format("shard {} came damaged from {}", next_shard_, source.name)});
  }
  for (const records::PayloadRef& ref : refs_of_chunk(*chunk)) {
    payloads_.try_emplace(ref, shard);
  }
  return bytes;
}

Result<std::optional<Bytes>> BackupGatherer::next_piece() {
  const auto [ref, shard] = *payloads_.begin();
  const auto piece = fetch(sources_[shard.value()], {Kind::kPiece, shard, next_piece_, ref});
  if (!piece) {
    return fail(piece.error());
  }
  if (++next_piece_ == ref.pieces()) {
    payloads_.erase(ref);
    next_piece_ = 0;
  }
  Bytes body;
  records::append_ref(body, ref);
  append(body, *piece);
  return backup_record(BackupRecordKind::kPiece, body);
}

Result<std::optional<Bytes>> BackupGatherer::next() {
  for (; next_shard_ < shard_count_; ++next_shard_) {
    const auto chunk = next_chunk();
    if (!chunk) {
      return fail(chunk.error());
    }
    if (!chunk->empty()) {
      return backup_record(BackupRecordKind::kChunk, *chunk);
    }
    is_open_ = false;
  }
  if (!payloads_.empty()) {
    return next_piece();
  }
  if (std::exchange(has_ended_, true)) {
    return std::nullopt;
  }
  return backup_record(BackupRecordKind::kEnd, {});
}

}  // namespace godwit::shard_server
