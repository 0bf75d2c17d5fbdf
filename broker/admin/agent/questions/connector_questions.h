// These are the questions about connectors, which the node that is asked answers by its
// connector::Control. They are values, as those of questions.h are.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "broker/admin/json.h"
#include "broker/connector/control.h"

namespace godwit::admin {

GODWIT_FIELDS(connector::Status, name, kind, source, definition, is_owner, state, is_subscribed,
              last_error, last_error_milliseconds, taken, delivered, waiting, dead, missing,
              waiting_bytes, oldest_age_seconds, received, filtered, missing_qos0, lag, first_id,
              first_topic, parts, kept, kept_bytes, kept_seconds);

struct ConnectorsQuestion {
  using Reply = std::vector<connector::Status>;
  std::string name;  // Without a name the reply has all connectors, and no definitions.
};
GODWIT_FIELDS(ConnectorsQuestion, name);

struct TrialQuestion {
  using Reply = std::optional<std::string>;  // It says why the trial of the target has failed.
  std::string name;
};
GODWIT_FIELDS(TrialQuestion, name);

GODWIT_FIELDS(connector::Column, name, value);
GODWIT_FIELDS(connector::Sample, topic, payload_base64, properties, select);
GODWIT_FIELDS(connector::Tried, outcome, error, topic, payload, columns);

struct SampleReply {
  std::optional<std::string> fault;
  connector::Tried tried = {};
};
GODWIT_FIELDS(SampleReply, fault, tried);

struct SampleQuestion {
  using Reply = SampleReply;
  std::string name;
  connector::Sample sample;
};
GODWIT_FIELDS(SampleQuestion, name, sample);

struct SkipReply : connector::Skipped {};
GODWIT_FIELDS(SkipReply, messages, is_unconfirmed, is_busy);

struct SkipQuestion {
  using Reply = SkipReply;
  std::string name;
  std::string first_id;
  std::uint32_t count = 1;
};
GODWIT_FIELDS(SkipQuestion, name, first_id, count);

}  // namespace godwit::admin
