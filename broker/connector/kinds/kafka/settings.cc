#include "broker/connector/kinds/kafka/settings.h"

#include <utility>

#include "broker/outbound/url.h"

namespace godwit::kafka {
namespace {

constexpr int kRecordBytesMax = 16 << 20;
constexpr int kUnsentKibibytesMax = 32 << 10;
// Kafka refuses a batch as a whole. This size is far below the usual limits, so that a record that
// is too large fails alone.
constexpr int kBatchBytesMax = 64 << 10;
constexpr int kProducerAnswerBytesMax = 4 << 20;
constexpr int kConsumerAnswerBytesMax = 32 << 20;
constexpr int kFetchBytes = 1 << 20;  // Kafka sends a larger first batch nevertheless.
// At either of these bounds the library stops fetching for a second, so they also limit the rate.
constexpr int kFetchedKibibytesMax = 16 << 10;
constexpr int kFetchedRecordsMax = 50'000;

}  // namespace

Result<Settings, outbound::Fault> common_settings(const connector::Definition& definition,
                                                  const outbound::Credentials& credentials,
                                                  const std::string& chain_file) {
  const auto endpoints = outbound::parse_endpoints(definition.servers);
  if (!endpoints) {
    return fail(outbound::Fault{"servers " + endpoints.error().text, true});
  }
  std::string servers;
  for (const outbound::Endpoint& endpoint : *endpoints) {
    servers.append(servers.empty() ? "" : ",").append(endpoint.text());
  }
  const std::string transport = definition.tls ? "ssl" : "plaintext";
  Settings settings = {
      {"bootstrap.servers", servers},
      {"client.id", "godwit-" + definition.name},
      {"security.protocol", definition.user.empty() ? transport : "sasl_" + transport},
      {"ssl.endpoint.identification.algorithm", "https"},
      {"allow.auto.create.topics", "false"},
      {"socket.nagle.disable", "true"},
      {"socket.keepalive.enable", "true"},
      {"reconnect.backoff.max.ms", "1000"},
      {"log.queue", "true"},
      {"log.thread.name", "false"},
      {"log_level", "4"},  // Warnings and worse.
  };
  if (!definition.user.empty()) {
    settings.insert({{"sasl.mechanism", definition.sasl_mechanism},
                     {"sasl.username", definition.user},
                     {"sasl.password", credentials.password}});
  }
  for (const auto& [name, text] : {std::pair{"ssl.ca.pem", &credentials.tls.authorities},
                                   std::pair{"ssl.certificate.location", &chain_file},
                                   std::pair{"ssl.key.pem", &credentials.tls.key}}) {
    if (!text->empty()) {
      settings.emplace(name, *text);
    }
  }
  return settings;
}

Settings producer_settings(Settings common) {
  common.insert({
      {"acks", "all"},
      {"enable.idempotence", "true"},
      {"message.timeout.ms", "0"},
      {"partitioner", "murmur2_random"},  // A key gets the partition that Java's clients give it.
      {"batch.size", std::to_string(kBatchBytesMax)},
      {"message.max.bytes", std::to_string(kRecordBytesMax)},
      {"queue.buffering.max.kbytes", std::to_string(kUnsentKibibytesMax)},
      {"receive.message.max.bytes", std::to_string(kProducerAnswerBytesMax)},
  });
  return common;
}

Settings consumer_settings(Settings common, const connector::Definition& definition,
                           std::string_view cluster) {
  // Two clusters with one group would go on from each other's offsets, and miss records.
  const std::string own_group = "godwit-" + definition.name + "-" + std::string(cluster);
  common.insert({
      {"group.id", definition.group.empty() ? own_group : definition.group},
      {"enable.auto.commit", "false"},
      {"enable.auto.offset.store", "false"},
      {"auto.offset.reset", "earliest"},
      {"isolation.level", "read_committed"},
      {"check.crcs", "true"},
      // The consumer joins no group. This is only how long a commit waits for a coordinator, which
      // it does even while the handle is being destroyed.
      {"session.timeout.ms", "100"},
      {"fetch.wait.max.ms", "200"},
      {"fetch.max.bytes", std::to_string(kFetchBytes)},
      {"queued.max.messages.kbytes", std::to_string(kFetchedKibibytesMax)},
      {"queued.min.messages", std::to_string(kFetchedRecordsMax)},
      {"receive.message.max.bytes", std::to_string(kConsumerAnswerBytesMax)},
  });
  return common;
}

}  // namespace godwit::kafka
