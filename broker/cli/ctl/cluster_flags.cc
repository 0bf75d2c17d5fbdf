// `godwit cluster` and its subcommands.

#include "broker/admin/control.h"
#include "broker/cli/common/flags.h"
#include "broker/cli/ctl/cluster_change.h"
#include "broker/cli/ctl/cluster_status.h"

namespace godwit::cli {
namespace {

constexpr const char* kClusterFooter =
    "The commands run on the machine of any node, as root or as the user of that node, or "
    "elsewhere with --http and a token. `status` needs no token."
    "\n\nExit codes: 0 done, 1 the node did not answer or the output could not be written, 2 the "
    "command line is wrong.";
constexpr const char* kStatusFooter =
    "Asks one node for its page /cluster, and prints the members with their ids and disks, how far "
    "each has copied its replicas, how many shards have no leader, and what to do. Without a flag "
    "it asks localhost:9883, and then the node of the configuration. Over --http, only a token "
    "shows the filters that lost shards block. Only --check gives the last two exit codes."
    "\n\nExit codes: 0 done, 1 the node did not answer or the output could not be written, 2 the "
    "command line is wrong, 7 a node is down or not ready, 8 a shard has no leader.";
constexpr const char* kRemoveFooter =
    "Other nodes become voters in its place, and the node sends its clients away and ends. In "
    "a spread cluster, its replicas move first, and several nodes can be removed at once. A "
    "node that is down "
    "can be removed too. Its directory is refused from then on. The removal goes on if this "
    "command is interrupted."
    "\n\nExit codes: 0 done, 1 refused, or no node answered, 2 the command line or the "
    "configuration is wrong.";
constexpr const char* kRebalanceFooter =
    "Nodes with more than their share disconnect clients, each at most once, until the numbers of "
    "connections are within a tenth of each other. The wills of these clients are published, "
    "unless they have a delay. The rebalance goes on if this command is interrupted."
    "\n\nExit codes: 0 done, 1 the connections stay uneven, or no node answered, 2 the command "
    "line or the configuration is wrong.";
constexpr const char* kRaiseLevelFooter =
    "Lets a cluster or a single node use the formats of this version. Earlier versions refuse its "
    "directories from then on, so there is no way back. Every member must be up and run this "
    "version. The command can be repeated."
    "\n\nExit codes: 0 done, 1 refused or not confirmed, or no node answered, 2 the command line "
    "or the configuration is wrong.";
constexpr const char* kCopiesFooter =
    "Spreads the shards over the storage nodes while the cluster serves, so that it can grow to 32 "
    "of them. It raises the feature level first, and there is no way back from either step. "
    "Five copies outlive the loss of any two nodes, and need five. The number can be changed "
    "again. The "
    "command ends when all replicas are in their places. The moves go on if it is interrupted, "
    "and it can be repeated."
    "\n\nExit codes: 0 done, 1 refused or not confirmed, or no node answered, 2 the command line "
    "or the configuration is wrong.";
constexpr const char* kExcludeFooter =
    "Publishes that match a persistent session or a group of a shard without a majority are "
    "refused. After this command they are acknowledged, and those subscribers never get them. That "
    "cannot be called off, and ends when the shard serves again."
    "\n\nExit codes: 0 done, 1 refused or not confirmed, or no node answered, 2 the command line "
    "or the configuration is wrong.";

class ClusterSubcommand final : public Subcommand {
 public:
  explicit ClusterSubcommand(CLI::App& root)
      : app_(*root.add_subcommand("cluster", "Look at a running cluster, or change it")),
        status_(*app_.add_subcommand("status", "Print the members and what they are doing")),
        remove_(*app_.add_subcommand("remove", "Take a node out of the cluster for good")),
        rebalance_(*app_.add_subcommand("rebalance", "Spread the clients evenly over the nodes")),
        raise_level_(
            *app_.add_subcommand("raise-level", "Complete an upgrade, and give up the way back")),
        copies_(*app_.add_subcommand("copies", "Keep three or five copies of each shard")),
        exclude_(*app_.add_subcommand("exclude", "Let publishes go on without lost shards")) {
    app_.require_subcommand(1);
    app_.footer(kClusterFooter);

    status_.footer(kStatusFooter);
    status_.add_flag("--json", status_command_.json, "Print the page itself instead of a table");
    status_.add_flag("--check", status_command_.check, "Say by the exit code whether all is well");
    status_.add_flag("--shards", status_command_.shards, "Also show which node has which shard");
    add_node_flags(status_, status_command_.sources, status_command_.directory,
                   status_command_.remote);

    remove_.footer(kRemoveFooter);
    remove_
        .add_option("name", remove_command_.name,
                    "The node's address, its host, or the first label of that")
        ->type_name("NAME")
        ->required();
    remove_.add_flag("--to-one", remove_command_.to_one,
                     "Agree to fewer than three nodes, of which only one is a voter");
    add_node_flags(remove_, remove_command_.sources, remove_command_.directory,
                   remove_command_.remote);

    rebalance_.footer(kRebalanceFooter);
    CLI::Option* rate =
        rebalance_
            .add_option(
                "--rate", rebalance_command_.rate,
                "Clients that each node moves in a second; else cluster.rebalance_per_second")
            ->type_name("N")
            ->check(CLI::Range(1U, admin::kRebalanceRateMax));
    rebalance_.add_flag("--stop", rebalance_command_.stop, "End the rebalance that is under way")
        ->excludes(rate);
    add_node_flags(rebalance_, rebalance_command_.sources, rebalance_command_.directory,
                   rebalance_command_.remote);

    raise_level_.footer(kRaiseLevelFooter);
    raise_level_.add_flag("--json", raise_level_command_.json, "Print the answer as JSON");
    add_node_flags(raise_level_, raise_level_command_.sources, raise_level_command_.directory,
                   raise_level_command_.remote);

    copies_.footer(kCopiesFooter);
    copies_.add_option("number", copies_command_.copies, "The number of copies: 3 or 5")
        ->type_name("N")
        ->required();
    copies_.add_flag("--json", copies_command_.json, "Print only the result, as JSON");
    add_node_flags(copies_, copies_command_.sources, copies_command_.directory,
                   copies_command_.remote);
    add_exclude_flags();
  }

  [[nodiscard]] std::optional<Command> chosen() const override {
    if (remove_.parsed()) {
      return remove_command_;
    }
    if (rebalance_.parsed()) {
      return rebalance_command_;
    }
    if (raise_level_.parsed()) {
      return raise_level_command_;
    }
    if (exclude_.parsed()) {
      return exclude_command_;
    }
    if (copies_.parsed()) {
      return copies_command_;
    }
    ClusterStatusCommand status = status_command_;
    status.has_address = status_.count("--http") > 0;
    return status_.parsed() ? std::optional<Command>(status) : std::nullopt;
  }

 private:
  void add_exclude_flags() {
    exclude_.footer(kExcludeFooter);
    exclude_.add_option("shards", exclude_command_.shards, "The numbers that `status` names")
        ->type_name("N");
    exclude_.add_flag("--all", exclude_command_.all, "All shards that are lost now");
    exclude_.add_flag("--accept-loss", exclude_command_.accept_loss,
                      "Agree that their sessions and groups miss acknowledged messages");
    add_node_flags(exclude_, exclude_command_.sources, exclude_command_.directory,
                   exclude_command_.remote);
  }

  CLI::App& app_;
  CLI::App& status_;
  CLI::App& remove_;
  CLI::App& rebalance_;
  CLI::App& raise_level_;
  CLI::App& copies_;
  CLI::App& exclude_;
  ClusterStatusCommand status_command_;
  ClusterRemoveCommand remove_command_;
  ClusterRebalanceCommand rebalance_command_;
  ClusterRaiseLevelCommand raise_level_command_;
  ClusterCopiesCommand copies_command_;
  ClusterExcludeCommand exclude_command_;
};

}  // namespace

std::unique_ptr<Subcommand> add_cluster(CLI::App& root) {
  return std::make_unique<ClusterSubcommand>(root);
}

}  // namespace godwit::cli
