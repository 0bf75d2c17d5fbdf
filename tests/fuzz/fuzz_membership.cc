// Any bytes are refused as a state, a record or a report, or can be encoded again to the same
// value. A node that gets what was accepted writes, reports and decides only what can be read back.
//
// The input is a series of steps: a kind, a place, a size of two bytes, and so many bytes. A
// storage node and an edge node each take all of them.
#include <algorithm>
#include <cstdint>
#include <optional>
#include <utility>
#include <vector>

#include "base/check.h"
#include "base/encoding/big_endian.h"
#include "cluster/membership/membership.h"

namespace godwit::membership {
namespace {

const Shape kShape{.seeds = {"a:1", "b:1", "c:1"}, .groups = 3};
const Self kSelf{.shape = kShape, .address = "a:1", .disk = {std::byte{1}}};
const Self kEdge{.shape = kShape, .address = "e:1", .disk = {std::byte{5}}, .is_edge = true};
// The decoders refuse a number above this one, so its successor cannot be read back.
constexpr std::uint64_t kLastNumber = std::uint64_t{1} << 56U;

enum class Step : std::uint8_t { kRecord, kState, kReport, kLink, kReplicas, kCount };

bool is_at_the_end(const State& state) {
  return state.version > kLastNumber || state.last_node >= kFirstEdgeNode;
}

class FuzzedNode final : private Random {
 public:
  explicit FuzzedNode(const Self& self) : self_(self) { start({}); }

  void take(Step step, std::uint64_t choice, ByteView bytes) {
    const Address place = choice / 4 % 4 == 3 ? "d:1" : kShape.seeds[1 + choice % 2];
    const ProcessId process{static_cast<std::byte>(choice / 2 % 2)};
    if (step == Step::kRecord) {
      take_record(bytes);
    } else if (step == Step::kState) {
      take_state(bytes);
    } else if (step == Step::kReport) {
      take_report(place, process, bytes);
    } else if (step == Step::kLink && bytes.empty()) {
      node_->connected(place, process);
    } else if (step == Step::kLink) {
      node_->disconnected(place, static_cast<Contact>(bytes.size() % 3));
    } else if (!self_.is_edge) {
      LocalReplica& replica = replicas_[choice % kShape.groups];
      replica.condition = static_cast<Condition>(bytes.size() % kConditions);
      replica.lags = bytes.size() / kConditions % 2 == 1;
    }
    look();
  }

 private:
  [[nodiscard]] std::uint64_t next_u64() override { return ++draws_ << 2U; }

  void start(const Record& record) {
    node_.emplace(self_, record, static_cast<Random&>(*this));
    node_->connected("b:1", {});
    node_->connected("c:1", {});
    replicas_.assign(self_.is_edge ? 0 : kShape.groups, {});
    for (std::uint32_t group = 0; record.state && group < replicas_.size(); ++group) {
      replicas_[group] = {record.state->replica_on(raft::GroupId(group), record.node),
                          Condition::kVotes};
    }
  }

  void take_record(ByteView bytes) {
    if (const auto record = decode_record(bytes, kShape)) {
      CHECK(decode_record(encode(*record), kShape) == record);
      // A node does not start with the record of another place, or with one that is replaced.
      const Node* own = record->state ? record->state->find_member(self_.address) : nullptr;
      if (!record->state ||
          (own != nullptr && own->id == record->node && is_edge(own->id) == self_.is_edge)) {
        start(*record);
      }
    }
  }

  void take_state(ByteView bytes) {
    if (const auto state = decode_state(bytes, kShape)) {
      CHECK(decode_state(encode(*state), kShape) == state);
      node_->learn(*state);
    }
  }

  void take_report(const Address& place, const ProcessId& process, ByteView bytes) {
    if (auto report = decode_report(bytes, kShape)) {
      CHECK(decode_report(encode(*report), kShape) == report);
      node_->hear(place, process, *std::move(report));
    }
  }

  void look() {
    node_->see({replicas_}, Instant());
    if (const auto change = node_->take_change()) {
      if (change->record.pledge.ballot > kLastNumber || change->record.is_orphaned) {
        start({});
        return;
      }
      CHECK(decode_record(encode(change->record), kShape) == change->record);
      CHECK(!self_.is_edge || change->record.pledge == node_->record().pledge);
      for (const raft::GroupId group : change->groups) {
        replicas_.at(group.value()) = {change->replica, Condition::kLearns};
      }
      node_->written();
      node_->see({replicas_}, Instant());
    }
    if (const auto next = node_->decide().next; next && !is_at_the_end(*next)) {
      CHECK(decode_state(encode(*next), kShape) == next);
    }
    for (const auto& [place, report] : node_->take_reports(Instant())) {
      CHECK(decode_report(encode(report), kShape) == report);
    }
  }

  const Self& self_;
  std::uint64_t draws_ = 0;
  std::optional<Membership> node_;
  std::vector<LocalReplica> replicas_;
};

void run(const Self& self, ByteView input) {
  FuzzedNode node(self);
  for (BigEndianReader reader(input); reader.left() >= 4;) {
    const auto step = static_cast<Step>(reader.number(1) % static_cast<int>(Step::kCount));
    const std::uint64_t choice = reader.number(1);
    const std::size_t size = reader.number(2);
    node.take(step, choice, reader.run(std::min(size, reader.left())));
  }
}

}  // namespace
}  // namespace godwit::membership

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  for (const auto* self : {&godwit::membership::kSelf, &godwit::membership::kEdge}) {
    godwit::membership::run(*self, {reinterpret_cast<const std::byte*>(data), size});
  }
  return 0;
}
