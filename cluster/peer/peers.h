// Peers runs the streams between this node and the others. Start reading here.
//
//   auto peers = Peers::start(settings, {receiver, clock, random, log_sink, metrics});
//   (*peers)->connect(members);
//   (*peers)->send(to, StreamKind::kRaft, token, std::move(frames));
//
// Every node dials every other node. It sends on the streams that it opened, and receives on the
// streams that others opened to it. One of `Settings::threads` threads serves all streams to and
// from a node (ADR 0013).
//
// The application owns this object. Any thread may call connect(), renew() and the Sender; only the
// owner's thread calls the rest.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "base/random.h"
#include "base/result.h"
#include "base/telemetry/log.h"
#include "base/telemetry/metrics.h"
#include "cluster/peer/ports/receiver.h"
#include "cluster/peer/ports/sender.h"
#include "cluster/peer/ports/settings.h"

namespace godwit::peer {

// These objects outlive the streams. The peer threads use `random` one at a time. Each adds its own
// rows to `metrics`, so a reader adds up the rows of one name.
struct Ports {
  Receiver& receiver;
  Clock& clock;
  Random& random;
  LogSink& log;
  MetricSheet& metrics;
};

struct ThreadGroup;

class Peers final : public Sender {
 public:
  // Starts listening, with no peers yet. The error is a sentence for the operator.
  [[nodiscard]] static Result<std::unique_ptr<Peers>> start(const Settings& settings,
                                                            const Ports& ports);
  ~Peers() override;
  Peers(const Peers&) = delete;
  Peers& operator=(const Peers&) = delete;

  // Returns the "name:port" at which this node is reached.
  [[nodiscard]] const std::string& address() const;
  // Returns the listening port.
  [[nodiscard]] int port() const;

  // Replaces the certificates for new connections. Call it only if the node started with TLS. The
  // certificates must be valid: with a key that does not match, no node can connect.
  void renew(Tls tls);

  // Sets this node's id and the nodes to dial. Streams with nodes that are no longer listed are
  // closed, and those nodes are guests from then on. Streams begin anew if an id has changed, or
  // if a guest has become a member.
  void connect(Members members);

  [[nodiscard]] bool send(NodeId to, StreamKind stream, SendToken token, Frames& frames) override;
  [[nodiscard]] bool run_for(NodeId to, std::function<void()> task) override;

  // Closes all streams and reports the remaining outcomes. The Receiver is not called afterwards.
  void stop();

 private:
  explicit Peers(std::unique_ptr<ThreadGroup> group);
  std::unique_ptr<ThreadGroup> group_;
  bool stopped_ = false;
};

}  // namespace godwit::peer
