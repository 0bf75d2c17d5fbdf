#include "broker/connector/runner/kinds.h"

#include "broker/connector/checks.h"
#include "broker/connector/kinds/local.h"
#include "broker/outbound/reader/files.h"
#ifdef GODWIT_HAS_BRIDGE
#include "broker/connector/kinds/mqtt/attempt.h"
#endif
#ifdef GODWIT_HAS_WEBHOOK
#include "broker/connector/kinds/webhook/attempt.h"
#endif
#ifdef GODWIT_HAS_POSTGRESQL
#include "broker/connector/kinds/postgresql/attempt.h"
#endif
#ifdef GODWIT_HAS_KAFKA
#include "broker/connector/kinds/kafka/attempt.h"
#endif
#ifdef GODWIT_HAS_RABBITMQ
#include "broker/connector/kinds/rabbitmq/attempt.h"
#endif

namespace godwit::runner {

Result<void, outbound::Fault> attempt(const connector::Definition& definition,
                                      connector::Port& port, bool takes_other_password) {
  if (const auto obstacle = connector::obstacle_of(definition)) {
    return fail(outbound::Fault{obstacle->sentence(), true});
  }
  auto credentials = reader::read_credentials(connector::files_of(definition));
  if (!credentials) {
    return fail(outbound::Fault{credentials.error().front().sentence(), true});
  }
  for (const outbound::Flaw& doubt : credentials->doubts) {
    port.warn_of_file(doubt.sentence());
  }
  for (const outbound::Flaw& doubt : connector::doubts_about(definition)) {
    port.warn_of_file(doubt.sentence());
  }
  if (takes_other_password) {
    credentials->password = credentials->other_password;
  }
  switch (definition.kind) {
    case connector::Kind::kLocal:
      return connector::attempt_locally(definition, port);
    case connector::Kind::kHistory:
      port.ready();  // Only a test gets here, and a history has no target that could fail it.
      return {};
#ifdef GODWIT_HAS_BRIDGE
    case connector::Kind::kMqtt:
      return bridge::attempt(definition, *credentials, port);
#endif
#ifdef GODWIT_HAS_WEBHOOK
    case connector::Kind::kWebhook:
      return webhook::attempt(definition, *credentials, port);
#endif
#ifdef GODWIT_HAS_POSTGRESQL
    case connector::Kind::kPostgresql:
      return postgresql::attempt(definition, *credentials, port);
#endif
#ifdef GODWIT_HAS_KAFKA
    case connector::Kind::kKafka:
      return kafka::attempt(definition, *credentials, port);
#endif
#ifdef GODWIT_HAS_RABBITMQ
    case connector::Kind::kRabbitmq:
      return rabbitmq::attempt(definition, *credentials, port);
#endif
    default:
      return fail(outbound::Fault{"this build lacks that kind of connector", true});
  }
}

}  // namespace godwit::runner
