// The Stage has all parts of a world, and lets their time pass. It looks at the invariants whenever
// a node has worked.
#pragma once

#include <functional>
#include <stdexcept>

#include "tests/sim/cluster/clients/fleet.h"
#include "tests/sim/cluster/invariants/processes.h"
#include "tests/sim/cluster/play/operator.h"

namespace godwit::cluster_sim {

// This ends a run that cannot go on.
struct Violation : std::runtime_error {
  Violation(const char* its_kind, const std::string& text)
      : std::runtime_error(text), kind(its_kind) {}
  const char* kind;
};

class Stage final : private Brokers::Observer {
 public:
  Stage(const Script& script, bool readable)
      : history{Plan{first_line(script, "plan")}},
        trace(readable, kBegin),
        brokers(script, history, trace, *this) {}

  void tick();
  // A Look returns what is still wrong; empty means nothing.
  using Look = std::function<std::string()>;
  // Looks now and then, until nothing is wrong or the time is over. Returns what is still wrong.
  std::string await(Duration most, const Look& look);
  // Does so for as long as anything may take, and then throws a Violation.
  void demand(const char* kind, const Look& look);
  void pass(Duration time) {
    await(time, [] { return "it is too early"; });
  }
  // Lets the operator work until no fault that passes is left, and the placement is as it should
  // be.
  void rest();
  void say_members();

  History history;
  sim::Trace trace;
  Outcome outcome;
  Brokers brokers;
  Faults faults{brokers, history, trace};
  MemberInvariants members{history.plan};
  Operator staff{brokers, members, faults, history};
  Fleet fleet{brokers, history, trace, outcome};
  bool is_planned = false;  // See ProcessInvariants.

 private:
  void started(Machine& machine) override;
  void worked(Machine& machine) override;
  void writes_record(Machine& machine) override;
  void ends(Machine& machine, bool is_orderly) override;
  void say_leaders();

  ProcessInvariants processes_{brokers, members, history};
  std::set<std::size_t> killed_;
  std::string said_;
  std::uint64_t version_ = 0;
};

}  // namespace godwit::cluster_sim
