// The feature level of a cluster says what its nodes may rely on. An upgrade does not raise it, so
// a cluster can be rolled back. Code asks for a feature, and only this file knows its level. A test
// compares both tables with docs/operations/upgrade.md.
//
// The functions are pure.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

namespace godwit::membership {

struct LevelRow {
  std::uint32_t level;         // This is also the number of the store's format.
  std::uint32_t peer_version;  // The cluster refuses a node that does not speak it.
  std::string_view release;    // This release is the first that knows the level.
};
inline constexpr auto kLevels = std::to_array<LevelRow>({
    {1, 1, "0.1.0"},
    {2, 4, "0.2.0"},
    {3, 7, "0.3.0"},
    {4, 8, "0.4.0"},
});

inline constexpr std::uint32_t kFirstLevel = kLevels.front().level;
// This level comes with the first use of its feature. All higher ones need a rise
// (contacts/rise.h).
inline constexpr std::uint32_t kChangesLevel = 2;
inline constexpr std::uint32_t kNewestLevel = kLevels.back().level;

// The enumerators are in the order of kFeatures.
enum class Feature : std::uint8_t {
  kChanges,
  kLateAcknowledgements,
  kSpread,
  kEdgeNodes,
  kLargePayloads,
  kSlices,
  kJoinedAcknowledgements,
  kWitnesses,
  kQueueChoices,
  kConnectors,
  kGrants,
  kRulesWithGrants,
  kManyUsers,
  kExtendedGrants,
  kFilterRules,
  kExtendedHashes,
  kCutoffs,
  kRetainedVersions,
  kFiveCopies,
  kLostShards,
  kFoundingTimes,
  kStraightToAll,
  kQueuedQos0,
  kConnectorOptions,
  kParts,
  kRetainedOnDisk,
  kHistories,
  kTenants,
};

struct FeatureRow {
  Feature feature;
  std::uint32_t level;
  std::string_view name;  // It is a plural that can begin a sentence.
};
inline constexpr auto kFeatures = std::to_array<FeatureRow>({
    {Feature::kChanges, kChangesLevel, "Changes of members, and stored users, rules and bans"},
    {Feature::kLateAcknowledgements, kChangesLevel, "PUBACKs that count after a reconnect"},
    {Feature::kSpread, 3, "Three copies of each shard, and more than five storage nodes"},
    {Feature::kEdgeNodes, 3, "Edge nodes"},
    {Feature::kLargePayloads, 3, "Large payloads that travel in pieces"},
    {Feature::kSlices, 3, "Broadcasts that are stored in slices"},
    {Feature::kJoinedAcknowledgements, 3, "Acknowledgements that share a command"},
    {Feature::kWitnesses, 3, "Witnesses of routes"},
    {Feature::kQueueChoices, 3, "Dead letters and queues that refuse"},
    {Feature::kConnectors, 3, "Connectors"},
    {Feature::kGrants, 3, "Authenticators"},
    {Feature::kRulesWithGrants, 3, "Stored rules with roles or attributes"},
    {Feature::kManyUsers, 3, "Imports of users, drawn secrets, and more than 10000 stored records"},
    {Feature::kExtendedGrants, 4,
     "Logins with more than 32 roles or rules, or with qos, retain or eq in a rule"},
    {Feature::kFilterRules, 4, "Stored rules that deny a filter"},
    {Feature::kExtendedHashes, 4, "Stored hashes of Django, or with more than 1000000 iterations"},
    {Feature::kCutoffs, 4, "Cutoffs for late publishes, and the largest limits for a shared group"},
    {Feature::kRetainedVersions, 4, "Versions of retained messages"},
    {Feature::kFiveCopies, 4, "Five copies of each shard"},
    {Feature::kLostShards, 4, "Wills, restarts and exclusions beside a shard without a majority"},
    {Feature::kFoundingTimes, 4, "Clusters that yield to an older one"},
    {Feature::kStraightToAll, 4,
     "Messages that go straight to narrow members, or on a single node"},
    {Feature::kQueuedQos0, 4, "Queues that take QoS 0, and bridges that copy retained messages"},
    {Feature::kConnectorOptions, 4,
     "Stored connectors with the options of 0.4.0, and counts of filtered messages"},
    {Feature::kParts, 4, "Queues in parts, and shared groups that refuse when they are full"},
    {Feature::kRetainedOnDisk, 4, "Retained payloads that are read from the disk of a replica"},
    {Feature::kHistories, 4, "Histories and delayed messages"},
    {Feature::kTenants, 4, "Tenants"},
});

[[nodiscard]] constexpr const FeatureRow& row_of(Feature feature) {
  return kFeatures[static_cast<std::size_t>(feature)];
}
[[nodiscard]] constexpr std::uint32_t level_of(Feature feature) { return row_of(feature).level; }
[[nodiscard]] constexpr bool has_feature(std::uint32_t level, Feature feature) {
  return level >= level_of(feature);
}
[[nodiscard]] constexpr std::uint32_t peer_version_of(std::uint32_t level) {
  return kLevels.at(level - kFirstLevel).peer_version;
}

// Returns sentences that tell an operator how to get a feature that the cluster lacks.
[[nodiscard]] std::string describe_lack(Feature feature);

}  // namespace godwit::membership
