#include "broker/connector/kinds/mqtt/attempt.h"

#include <utility>
#include <vector>

#include "broker/connector/kinds/mqtt/connection.h"

namespace godwit::bridge {
namespace {

constexpr Duration kInquiryPause = std::chrono::milliseconds(20);

// Makes one connection, or several while the port looks for a message that ends them.
End carry_in(Dialect dialect, const Remote& remote, connector::Port& port) {
  End end = Connection(remote, dialect, port).carry();
  while (end.kind == End::Kind::kInquiry) {
    for (const Instant until = port.now() + kInquiryPause; port.now() < until;) {
      if (!port.wait(until)) {
        return {};
      }
    }
    end = Connection(remote, dialect, port).carry();
    if (end.doubts_version()) {
      end.kind = End::Kind::kFault;  // The dialect has worked.
    }
  }
  return end;
}

// Each promises less than the one before.
std::vector<Dialect> dialects_of(const connector::Definition& definition) {
  std::vector<Dialect> dialects;
  if (definition.protocol != "3.1.1") {
    dialects.push_back(Dialect::kMqtt5);
  }
  if (definition.protocol != "5.0") {
    if (definition.try_private) {
      dialects.push_back(Dialect::kBridge);
    }
    dialects.push_back(Dialect::kMqtt311);
  }
  return dialects;
}

End carry_in_best_dialect(const Remote& remote, connector::Port& port) {
  const std::vector<Dialect> dialects = dialects_of(remote.definition);
  End end;
  for (const Dialect dialect : dialects) {
    end = carry_in(dialect, remote, port);
    if (end.kind == End::Kind::kNoConnack && dialect != dialects.back()) {
      // Some brokers close without a word at what they do not know, but so does one that is
      // starting. So the dialect must fail once more after the broker has been seen to work.
      if (auto failed = Connection(remote, dialects.back(), port).knock()) {
        return *std::move(failed);
      }
      end = carry_in(dialect, remote, port);
    }
    if (!end.doubts_version()) {
      break;
    }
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
  End end = carry_in_best_dialect(*remote, port);
  if (end.kind == End::Kind::kDone) {
    return {};
  }
  return fail(std::move(end.fault));
}

}  // namespace godwit::bridge
