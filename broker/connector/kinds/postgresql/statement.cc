#include "broker/connector/kinds/postgresql/statement.h"

#include <fmt/format.h>

#include "broker/connector/kinds/postgresql/plain_insert.h"
#include "broker/mqtt/text/utf8.h"

namespace godwit::postgresql {
namespace {

using outbound::Fault;

constexpr std::size_t kManyRows[] = {100, 10};
constexpr std::size_t kProtocolParametersMax = 65'535;

// These are bytea and its domains, with a blank on both sides of each.
constexpr const char* kByteaTypes = R"(
select ' ' || string_agg(oid::text, ' ') || ' ' from pg_type where typsend = 'byteasend'::regproc)";

// Rules, policies and all triggers but BEFORE ROW could notice that rows come together.
// The bits 1, 2 and 4 of tgtype mean ROW, BEFORE and INSERT.
constexpr const char* kIsPlainTable = R"(
select bool_and(relkind in ('r', 'p') and not relhasrules and not relrowsecurity and not exists (
  select from pg_trigger where tgrelid = c.oid and not tgisinternal and tgtype & 7 in (4, 5, 6)))
from pg_class c
where oid = $1::regclass or oid in (select relid from pg_partition_tree($1::regclass)))";

}  // namespace

Result<void, Fault> Statement::prepare() {
  pq::Statement& single = by_rows_[1] = pq::Statement(definition_.statement);
  connection_.apply_settings();
  connection_.describe(single);
  connection_.query(kByteaTypes);
  const auto description = connection_.demand("prepare the statement");
  if (!description) {
    return fail(description.error());
  }
  single.types = description->types;
  if (auto read = read_parameters(*description); !read) {
    return read;
  }
  if (auto checked = check_without_running(); !checked) {
    return checked;
  }
  return prepare_many_rows(description->types);
}

Result<void, Fault> Statement::read_parameters(const pq::Reply& description) {
  // `parameters` is never empty. That keeps out COMMIT, which would part the rows from their
  // position.
  if (description.types.size() != definition_.parameters.size()) {
    return fail(Fault{fmt::format("the statement takes {} parameters, but `parameters` has {}",
                                  description.types.size(), definition_.parameters.size()),
                      true});
  }
  const std::string byteas = description.row.empty() ? "" : description.row.front();
  for (std::size_t i = 0; i < description.types.size(); ++i) {
    const auto field = connector::parse_field(definition_.parameters[i]);
    if (!field) {
      return fail(Fault{"a parameter " + field.error().text, true});
    }
    const bool is_bytea = byteas.contains(fmt::format(" {} ", description.types[i]));
    parameters_.push_back({*field, is_bytea});
  }
  return {};
}

// Preparing checks no permission, but EXPLAIN does. Its other errors may be due to the NULLs.
Result<void, Fault> Statement::check_without_running() {
  pq::Values nulls;
  for (std::size_t i = 0; i < parameters_.size(); ++i) {
    nulls.add(std::nullopt, false);
  }
  connection_.apply_settings();
  connection_.query("explain " + definition_.statement, nulls, by_rows_.at(1).types);
  const auto reply = connection_.exchange();
  if (!reply) {
    return fail(reply.error());
  }
  if (reply->error && (reply->error->state == "42501" || reply->error->state == "42P10")) {
    return fail(reply->error->quoted("run the statement"));
  }
  return {};
}

Result<void, Fault> Statement::prepare_many_rows(const std::vector<pq::TypeId>& types) {
  const auto insert = as_plain_insert(definition_.statement);
  if (!insert || types.size() * kManyRows[0] > kProtocolParametersMax) {
    return {};
  }
  connection_.apply_settings();
  for (const std::size_t rows : kManyRows) {
    std::vector<pq::TypeId> all;
    for (std::size_t i = 0; i < rows; ++i) {
      all.append_range(types);
    }
    connection_.prepare(by_rows_[rows] = pq::Statement(insert->repeated(rows, types.size()), all));
  }
  connection_.query(kIsPlainTable, {insert->table});
  const auto reply = connection_.exchange();
  if (!reply) {
    return fail(reply.error());
  }
  if (reply->error || reply->row.size() != 1 || reply->row.front() != "t") {
    by_rows_.erase(by_rows_.begin(), by_rows_.find(1));
  }
  return {};
}

Result<void, Fault> Statement::begin() {
  connection_.query("begin");
  connection_.apply_settings();
  connection_.infer_types(definition_.statement);
  const auto description = connection_.demand("prepare the statement");
  if (!description) {
    return fail(description.error());
  }
  if (description->types != by_rows_.at(1).types) {
    return fail(Fault{"a column has another type now, so the statement is prepared anew"});
  }
  return {};
}

// libpq would cut a text at its first NUL. The other fields are valid texts of MQTT.
std::optional<std::string_view> Statement::objection_to(const connector::Outgoing& message) const {
  using Part = connector::Field::Part;
  std::string scratch;
  for (const auto& [field, is_bytea] : parameters_) {
    if (!is_bytea && (field.part == Part::kPayload || field.part == Part::kColumn) &&
        mqtt::find_invalid_utf8(connector::value_of(field, message, scratch).value_or(""))) {
      return "the payload has a NUL or is not UTF-8, so only a parameter of type bytea can take it";
    }
  }
  return std::nullopt;
}

void Statement::execute(Batch batch) {
  std::string scratch;
  const auto values_of = [&](Batch rows) {
    pq::Values values;
    for (const connector::Outgoing* message : rows) {
      for (const Parameter& parameter : parameters_) {
        values.add(connector::value_of(parameter.field, *message, scratch), parameter.is_bytea);
      }
    }
    return values;
  };
  for (const auto& [rows, statement] : by_rows_) {
    for (; batch.size() >= rows; batch = batch.subspan(rows)) {
      connection_.execute(statement, values_of(batch.first(rows)));
    }
  }
}

}  // namespace godwit::postgresql
