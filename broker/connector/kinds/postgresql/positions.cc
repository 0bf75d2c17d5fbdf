#include "broker/connector/kinds/postgresql/positions.h"

#include <charconv>
#include <utility>

namespace godwit::postgresql {
namespace {

using outbound::Fault;

// No timeout of the server ends a session that waits for the rest of a pipeline. Behind a pooler
// ($2), another client may inherit the name, so the session must also hold a lock on the positions.
constexpr const char* kEndEarlierOwners = R"(
select pg_terminate_backend(pid) from pg_stat_activity
where application_name = $1 and pid <> pg_backend_pid()
  and usename = session_user and datname = current_database() and xact_start is not null
  and (not $2 or pid in (select pid from pg_locks where relation = to_regclass('godwit_positions'))))";

// IF NOT EXISTS alone needs the right to create, and fails if two connectors start together.
constexpr const char* kCreateTable = R"(
do $$ begin
  if to_regclass('godwit_positions') is null then
    create table godwit_positions (
      name text, life text, sequence bigint not null, time_milliseconds bigint not null,
      primary key (name, life));
  end if;
exception when unique_violation or duplicate_table or duplicate_object then null;
end $$)";

// As a write, this waits for a transaction that is still moving the position. Its commit also waits
// until a synchronous standby has that transaction, whose messages will now be acknowledged.
constexpr const char* kReadPosition = R"(
insert into godwit_positions as stored (name, life, sequence, time_milliseconds)
values ($1, $2, 0, 0) on conflict (name, life) do update set sequence = stored.sequence
returning sequence, time_milliseconds)";

constexpr const char* kMovePosition = R"(
with moved as (
  update godwit_positions set sequence = $5, time_milliseconds = $6
  where name = $1 and life = $2 and sequence = $3 and time_milliseconds = $4 returning 1)
select 1 / count(*) as fails_if_another_owner_has_written from moved)";
constexpr std::string_view kDivisionByZero = "22012";

bool read_number(std::string_view text, std::uint64_t& number) {
  return std::from_chars(text.data(), text.data() + text.size(), number).ec == std::errc();
}

}  // namespace

Positions::Positions(std::string name, pq::Connection& connection, connector::Port& port)
    : name_(std::move(name)),
      life_(port.is_trial() ? "test" : port.life()),
      connection_(connection),
      port_(port),
      move_(kMovePosition) {}

Result<Position, Fault> Positions::take_over() {
  if (auto ended = end_earlier_owners(); !ended) {
    return fail(ended.error());
  }
  connection_.query("begin isolation level read committed");
  connection_.apply_settings();
  connection_.query(kCreateTable);
  connection_.query(kReadPosition, {name_, life_});
  connection_.prepare(move_);
  connection_.query(port_.is_trial() ? "rollback" : "commit");
  const auto reply = connection_.demand("create or use the table godwit_positions");
  if (!reply) {
    return fail(reply.error());
  }
  Position position;
  if (reply->row.size() != 2 || !read_number(reply->row[0], position.sequence) ||
      !read_number(reply->row[1], position.time_milliseconds)) {
    return fail(Fault{"the connector's row of godwit_positions holds no position", true});
  }
  return position;
}

Result<void, Fault> Positions::end_earlier_owners() {
  if (port_.is_trial()) {
    return {};
  }
  connection_.query(kEndEarlierOwners,
                    {connection_.application_name(), connection_.is_pooled() ? "t" : "f"});
  const auto reply = connection_.exchange();
  if (!reply) {
    return fail(reply.error());
  }
  if (reply->error) {  // Only the speed of a takeover depends on it.
    port_.warn(reply->error->quoted("end the transactions of earlier owners").text);
  }
  return {};
}

void Positions::move(Position from, Position to) {
  connection_.execute(
      move_, {name_, life_, std::to_string(from.sequence), std::to_string(from.time_milliseconds),
              std::to_string(to.sequence), std::to_string(to.time_milliseconds)});
}

Fault Positions::fault_of(const pq::ServerError& error) {
  return error.state == kDivisionByZero
             ? Fault{"another owner has moved the position in godwit_positions"}
             : error.quoted("update godwit_positions");
}

}  // namespace godwit::postgresql
