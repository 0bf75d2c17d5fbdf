// These ports connect the fronts to the shard server of their node. The front on the shard server's
// thread calls it directly; the other fronts send mail.
#include <algorithm>
#include <cstdlib>
#include <iterator>
#include <utility>

#include "base/os/clocks.h"
#include "base/os/exit_code.h"
#include "broker/node/shards/node_shards.h"
#include "broker/node/store/node_store.h"
#include "broker/session/tracing/drop_counter.h"

namespace godwit::node {

namespace {

membership::Contact contact_after(std::optional<peer::Refusal> refusal) {
  if (refusal == peer::Refusal::kWrongVersion) {
    return membership::Contact::kOutdated;
  }
  return refusal ? membership::Contact::kRefuses : membership::Contact::kSilent;
}

}  // namespace

class NodeShards::Here final : public front::ShardPort {
 public:
  explicit Here(NodeShards& shards)
      : shards_(shards),
        turn_(shards.turn_),
        dropped_(session::add_drop_counter(shards.metrics_, "node_full")),
        cpu_time_(shards.metrics_.add(
            {.kind = MetricKind::kCounter,
             .name = "godwit_shard_exchange_cpu_seconds_total",
             .help = "CPU time of the first I/O thread as the exchange of the workers.",
             .scale = 1e-9})) {}

  void exchange(records::ShardMail& mail, std::vector<records::Answer>& answers,
                Instant now) override {
    shards_.first_answers_ = &answers;
    if (shards_.lent_turns_) {
      exchange_with_workers(mail, now);
      return;
    }
    take(mail);
    shards_.inbox_->drain(items_);
    take_items();
    if (!turn_.is_due(now)) {
      return;
    }
    turn_.run();
    if (!shards_.commit_thread_ && turn_.is_due(now)) {
      turn_.run();  // The new entries are written already, so this turn applies them.
    }
    after_turn(now);
  }

  [[nodiscard]] Instant next_deadline() const override {
    if (is_lent()) {
      return shards_.lent_turns_->next_deadline();
    }
    return may_have_input_ ? Instant::min() : turn_.next_deadline();
  }

  [[nodiscard]] std::vector<records::WillToMatch> leave() override {
    if (shards_.lent_turns_ && shards_.first_answers_ != nullptr) {
      catch_up();
    }
    shards_.shard_server_.leave();
    shards_.is_leaving_ = true;
    if (!shards_.is_volatile_) {
      return {};
    }
    return waiting_wills(shards_.shard_server_.shards());
  }

  [[nodiscard]] bool finish() override {
    if (said_goodbye_ + 1 < shards_.ports_.size() || is_lent() || may_have_input_) {
      return false;
    }
    if (!(shards_.identity_.is_edge ? has_said_farewell() : shards_.shard_server_.is_idle())) {
      return false;
    }
    // The other fronts may end only now: until here, a request could wait for any front to confirm
    // a route or a closed connection.
    if (!shards_.is_over_.exchange(true)) {
      for (std::size_t thread = 1; thread < shards_.mailboxes_.size(); ++thread) {
        shards_.mailboxes_[thread]->post_always(net::ShardAnswers{});
      }
    }
    return true;
  }

 private:
  [[nodiscard]] bool is_lent() const {
    return shards_.lent_turns_ && shards_.lent_turns_->is_under_way();
  }

  // All input waits while the workers have the shards.
  void exchange_with_workers(records::ShardMail& mail, Instant now) {
    may_have_input_ = is_lent();
    if (may_have_input_ && !mail.empty()) {
      shards_.mail_budget_.admit(mail, dropped_);
      shards_.inbox_->post_always(std::exchange(mail, {}));
    }
    if (may_have_input_ ? !shards_.lent_turns_->take_back(now) : !has_work(mail, now)) {
      return;
    }
    const std::int64_t before = os::thread_time().count();
    if (may_have_input_ || begin_turn(mail, now)) {
      turn_.end();
      after_turn(now);
    }
    cpu_time_.add(os::thread_time().count() - before);
  }

  [[nodiscard]] bool has_work(const records::ShardMail& mail, Instant now) {
    shards_.inbox_->drain(items_);
    return !items_.empty() || !mail.empty() || turn_.is_due(now);
  }

  // Returns true if the jobs of the turn are done already.
  [[nodiscard]] bool begin_turn(records::ShardMail& mail, Instant now) {
    take_items();  // They may have waited long, and a new user must not overtake its change (P-17).
    take(mail);
    if (shards_.is_leaving_) {
      // `finish` has to find the shard server between two turns, however busy other nodes keep it.
      shards_.shard_server_.begin_turn();
      shards_.shard_server_.workers().do_all_here();
      return true;
    }
    shards_.lent_turns_->begin(now);
    return shards_.lent_turns_->take_back(now);
  }

  // Ends a lent turn, and takes the input that has waited for it. Without a disk this also applies
  // that input, so the shards have the wills of the connections that have ended meanwhile.
  void catch_up() {
    const Instant now = shards_.clock_.now();
    if (is_lent()) {
      shards_.lent_turns_->await_workers();
      turn_.end();
    }
    shards_.inbox_->drain(items_);
    take_items();
    turn_.run();
    turn_.run();
    after_turn(now);
  }

  void after_turn(Instant now) {
    if (!shards_.shard_server_.shards().failure().empty()) {
      shards_.fail_with(shards_.shard_server_.shards().failure());
    }
    if (shards_.peers_ != nullptr) {
      look_at_cluster(now);
    }
  }

  [[nodiscard]] bool has_said_farewell() {
    shard_server::ShardServer& server = shards_.shard_server_;
    if (!says_farewell_ && (!server.members().takes_part() || server.is_idle())) {
      says_farewell_ = true;
      turn_.note_input();
    }
    return says_farewell_ && server.say_farewell();
  }

  // Returns whether this is a new process that knows whom to ask for each outline.
  [[nodiscard]] bool loads_outlines() const {
    const shard_server::LocalShards& all = shards_.shard_server_.shards();
    return (all.identity().is_edge || all.identity().is_spread) && !was_ready_ &&
           std::ranges::all_of(all.known(), [&](const shard_server::KnownShard& known) {
             return all.leader_of(known.id()).has_value() ||
                    (all.holds(known.id()) && all.core(known.id()).leader() != nullptr);
           });
  }

  void look_at_cluster(Instant now) {
    shard_server::ShardServer& server = shards_.shard_server_;
    const shard_server::MembershipDriver& members = server.members();
    if (const auto own = shards_.cluster_.exchange(server, now)) {
      shards_.membership_log_.look(members.wait(), now);
      shards_.membership_log_.look(*own, now);
    }
    if (members.was_cast_out()) {
      shards_.peers_->old_copies().was_cast_out();
    }
    shards_.peers_->tell_progress(server, now);
    using admin::Readiness;
    const auto& wait = members.wait();
    if (wait && wait->obstacle == membership::Obstacle::kOlderCluster) {
      shards_.readiness_ = Readiness::kOlderCluster;
    } else if (wait && wait->obstacle == membership::Obstacle::kFoundingForbidden) {
      shards_.readiness_ = Readiness::kFoundingForbidden;
    } else if (!members.takes_part()) {
      shards_.readiness_ = Readiness::kOtherNodes;
    } else if (members.is_incomplete(server.shards().identity().node)) {
      shards_.readiness_ = Readiness::kCopying;
    } else if (!server.is_ready()) {
      shards_.readiness_ = loads_outlines() ? Readiness::kOutlines : Readiness::kLeaders;
    } else {
      was_ready_ = was_ready_ || are_former_clients_back(now);
      shards_.readiness_ = was_ready_ ? Readiness::kReady : Readiness::kFormerNode;
    }
  }

  // A rollout goes on when this node is ready. If it ended the next node before the clients of a
  // replaced one are served again, their wait would begin anew. Nodes that are ready stay so.
  [[nodiscard]] bool are_former_clients_back(Instant now) {
    // Those that have waited for their sessions get CONNACK and resend within this time.
    constexpr Duration kReturn = std::chrono::milliseconds(500);
    shard_server::ShardServer& server = shards_.shard_server_;
    for (const shard_server::LocalShard& local : server.shards()) {
      if (local.has_former_owner(*server.members().membership().record().state)) {
        former_clients_back_at_ = now + kReturn;
      }
    }
    return now >= former_clients_back_at_;
  }

  void take(records::ShardMail& mail) {
    if (!mail.empty()) {
      shards_.shard_server_.take(mail);
      turn_.note_input();
    }
  }

  // Takes what was drained from the inbox.
  void take_items() {
    if (items_.empty()) {
      return;
    }
    turn_.note_input();
    for (auto& item : items_) {
      if (auto* mail = std::get_if<records::ShardMail>(&item)) {
        shards_.mail_budget_.release(*mail);
        take(*mail);
      } else if (const auto* finished = std::get_if<std::vector<shard_server::Finished>>(&item)) {
        for (const shard_server::Finished& one : *finished) {
          shards_.shard_server_.finish(one);
        }
      } else if (auto* events = std::get_if<std::vector<transport::PeerEvent>>(&item)) {
        take_events(*events);
      } else if (const auto* call = std::get_if<Call>(&item)) {
        (*call)(shards_.shard_server_);
      } else {
        ++said_goodbye_;
      }
    }
    items_.clear();
  }

  void take_events(std::vector<transport::PeerEvent>& events) {
    shards_.peer_events_waiting_ -= events.size();
    for (transport::PeerEvent& one : events) {
      std::visit([this](auto& its) { take(its); }, one);
    }
  }

  void take(transport::FrameFrom& from) {
    shards_.shard_server_.receive(from.node, std::move(from.frame));
  }
  void take(transport::BatchFrom& from) {
    shards_.shard_server_.receive(from.node, std::move(from.peer_batch));
  }
  void take(transport::ChunkFrom& from) {
    if (!shards_.shard_server_.receive_chunk(from.node, from.chunk)) {
      shards_.peers_->refuse(from);
    }
  }
  void take(const transport::Met& met) {
    shards_.shard_server_.members().connected(
        {.address = met.peer.address,
         .to = met.peer.node,
         .process = met.peer.process,
         .knows_verdicts = met.version >= peer::kVerdictVersion,
         .has_meta_group = met.version >= peer::kMembershipVersion,
         .allows_early_election = met.version >= peer::kEarlyElectionVersion});
    shards_.peers_->old_copies().meet(met.peer.node, met.version);
  }
  void take(const transport::Parted& parted) {
    shards_.shard_server_.members().disconnected(parted.address, contact_after(parted.refusal));
  }
  void take(transport::ReportFrom& from) {
    shards_.shard_server_.members().hear(from.address, from.process, std::move(from.report));
  }
  void take(const transport::ProgressFrom& from) { shards_.peers_->old_copies().hear(from); }
  void take(const transport::Unreachable& lost) { shards_.shard_server_.unreachable(lost.node); }
  void take(const transport::Delayed& late) {
    const NodeId self = shards_.shard_server_.shards().identity().node;
    shards_.shard_server_.delayed(late.node == NodeId() ? self : late.node);
  }
  void take(const transport::SnapshotSent& snapshot) {
    shards_.shard_server_.snapshot_sent(snapshot.id, snapshot.group, snapshot.to, snapshot.sent);
    if (snapshot.is_unreadable) {
      shards_.shard_server_.members().cannot_send(snapshot.group);
    }
  }

  NodeShards& shards_;
  shard_server::ShardTurn& turn_;
  Metric& dropped_;
  Metric& cpu_time_;
  bool may_have_input_ = false;  // The last call has not looked at the input.
  bool was_ready_ = false;
  bool says_farewell_ = false;
  Instant former_clients_back_at_ = Instant::min();
  std::size_t said_goodbye_ = 0;  // Number of other fronts that have sent Goodbye.
  std::vector<InboxItem> items_;  // Reused from turn to turn.
};

void NodeShards::read(RowReader::Reads reads) {
  if (!row_reader_) {
    row_reader_.emplace(store_.rows(), [this](RowReader::Reads done) {
      post([all = std::move(done)](auto& server) mutable {
        server.values().finish(std::move(all));
      });
    });
  }
  row_reader_->post(std::move(reads));
}

void NodeShards::write(std::vector<replica::CommitWork> work) {
  if (const std::uint32_t level = shard_server_.members().level_to_mark(); level != 0) {
    mark_or_exit(*store_.on_disk(), level, log_);
  }
  if (commit_thread_) {
    commit_thread_->post(std::move(work));
  } else {
    write_here(work);
  }
}

void NodeShards::send(shard_server::ToPeers to_peers) {
  if (to_peers.acquaintances) {
    follow(*to_peers.acquaintances);
  }
  if (peers_ != nullptr) {
    peers_->send(std::move(to_peers));
  }
}

void NodeShards::follow_on_disk(const membership::Record& record) {
  mark_or_exit(*store_.on_disk(), level_needed_by(record), log_);
  if (record.is_replaced()) {
    log_.error("store_is_replaced",
               {{"detail", replaced_text(store_.on_disk()->directory()).text}});
    std::_Exit(os::kExitUsage);
  }
}

void NodeShards::follow(const shard_server::Acquaintances& known) {
  const membership::Record& record = known.record;
  if (!identity_.is_edge) {
    follow_on_disk(record);
  } else if (record.is_replaced()) {
    log_.error("edge_dropped",
               {{"detail", record.is_orphaned
                               ? "the storage nodes have founded a new cluster. Start this edge "
                                 "node again; it then joins that one"
                               : "the cluster has dropped this edge node, because it was silent "
                                 "for too long or another process has taken its cluster.self. "
                                 "Start it again; it then joins as a new node"}});
    // A supervisor restarts a process after this failure, but not after kExitUsage.
    std::_Exit(is_leaving_ ? os::kExitOk : os::kExitFailure);
  }
  is_spread_ = record.state && record.state->is_spread();
  if (record.state) {
    cluster_.reach_level(record.state->level());
  }
  membership_log_.changed(record);
  peers_->follow(known);
  cluster_.hurry();
}

void NodeShards::answer(ThreadIndex front, std::vector<records::Answer>& answers) {
  if (front != ThreadIndex(0)) {
    // The number of requests bounds the answers, so this never waits for space in the mailbox.
    mailboxes_[front.value()]->post_always(net::ShardAnswers{std::exchange(answers, {})});
  } else if (first_answers_->empty()) {
    first_answers_->swap(answers);
  } else {
    first_answers_->insert(first_answers_->end(), std::make_move_iterator(answers.begin()),
                           std::make_move_iterator(answers.end()));
  }
}

class NodeShards::There final : public front::ShardPort {
 public:
  explicit There(NodeShards& shards)
      : shards_(shards), dropped_(session::add_drop_counter(shards.metrics_, "node_full")) {}

  void exchange(records::ShardMail& mail, std::vector<records::Answer>& /*answers*/,
                Instant /*now*/) override {
    if (!mail.empty()) {
      // The limits on the clients' unanswered requests bound the rest of this mail.
      shards_.mail_budget_.admit(mail, dropped_);
      shards_.inbox_->post_always(std::exchange(mail, {}));
    }
  }
  [[nodiscard]] Instant next_deadline() const override { return kNever; }
  // Only the first front tells the shard server about the stop.
  [[nodiscard]] std::vector<records::WillToMatch> leave() override { return {}; }

  [[nodiscard]] bool finish() override {
    if (!std::exchange(said_goodbye_, true)) {
      shards_.inbox_->post_always(Goodbye());
    }
    return shards_.is_over_;
  }

 private:
  NodeShards& shards_;
  Metric& dropped_;
  bool said_goodbye_ = false;
};

std::unique_ptr<front::ShardPort> NodeShards::make_port(ThreadIndex thread) {
  if (thread == ThreadIndex(0)) {
    return std::make_unique<Here>(*this);
  }
  return std::make_unique<There>(*this);
}

}  // namespace godwit::node
