#include "broker/connector/kinds/mqtt/attempt.h"

#include <utility>

#include "broker/connector/kinds/mqtt/connection.h"

namespace godwit::bridge {
namespace {

using mqtt::ProtocolVersion;

constexpr Duration kInquiryPause = std::chrono::milliseconds(200);

// Makes one connection, or several while `Outbound` looks for a message that ends them.
End carry_in(ProtocolVersion version, const Remote& remote, connector::Port& port) {
  Outbound outbound(remote.definition, port);
  End end = Connection(remote, version, port, outbound).carry();
  while (end.kind == End::Kind::kInquiry) {
    for (const Instant until = port.now() + kInquiryPause; port.now() < until;) {
      if (!port.wait(until)) {
        return {};
      }
    }
    end = Connection(remote, version, port, outbound).carry();
    if (end.doubts_version()) {
      end.kind = End::Kind::kFault;  // The version has worked, and `outbound` holds messages.
    }
  }
  return end;
}

End carry_in_best_version(const Remote& remote, connector::Port& port) {
  End end = carry_in(ProtocolVersion::k5_0, remote, port);
  if (end.kind == End::Kind::kNoConnack) {
    // Some brokers of 3.1.1 close without a word, but so does one that is starting. 3.1.1 promises
    // less, so 5.0 must fail once more after the broker has been seen to work.
    Outbound unused(remote.definition, port);
    if (auto failed = Connection(remote, ProtocolVersion::k3_1_1, port, unused).knock()) {
      return *std::move(failed);
    }
    end = carry_in(ProtocolVersion::k5_0, remote, port);
  }
  if (end.doubts_version()) {
    return carry_in(ProtocolVersion::k3_1_1, remote, port);
  }
  return end;
}

}  // namespace

Result<void, outbound::Fault> attempt(const connector::Definition& definition,
                                      const outbound::Credentials& credentials,
                                      connector::Port& port) {
  const auto remote = Remote::from(definition, credentials, port);
  if (!remote) {
    return fail(remote.error());
  }
  const auto named = definition.protocol == "5.0" ? ProtocolVersion::k5_0 : ProtocolVersion::k3_1_1;
  End end = definition.protocol == "auto" ? carry_in_best_version(*remote, port)
                                          : carry_in(named, *remote, port);
  if (end.kind == End::Kind::kDone) {
    return {};
  }
  return fail(std::move(end.fault));
}

}  // namespace godwit::bridge
