#include "broker/outbound/pq/connection.h"

#include <fmt/format.h>
#include <libpq-fe.h>
#include <linux/tcp.h>
#include <netinet/in.h>
#include <sys/socket.h>

#include <array>
#include <utility>

#include "base/check.h"
#include "base/encoding/siphash.h"
#include "base/os/user_file.h"
#include "broker/net/client/client_socket.h"
#include "broker/outbound/reader/files.h"

namespace godwit::pq {
namespace {

using outbound::Fault;

// libpq keeps a whole answer in memory and has no limit for it, so the kernel's count is used.
std::uint64_t received_bytes(const PGconn* handle) {
  tcp_info info{};
  socklen_t size = sizeof(info);
  return getsockopt(PQsocket(handle), IPPROTO_TCP, TCP_INFO, &info, &size) == 0
             ? info.tcpi_bytes_received
             : 0;
}

ServerError error_of(const PGresult* result) {
  const auto field = [&](int code) {
    const char* text = PQresultErrorField(result, code);
    return std::string(text == nullptr ? "" : text);
  };
  ServerError error{field(PG_DIAG_SQLSTATE), field(PG_DIAG_MESSAGE_PRIMARY)};
  error.is_in_parameter = field(PG_DIAG_CONTEXT).starts_with("unnamed portal parameter $");
  for (const auto& [code, word] :
       {std::pair(PG_DIAG_TABLE_NAME, "table"), std::pair(PG_DIAG_COLUMN_NAME, "column"),
        std::pair(PG_DIAG_CONSTRAINT_NAME, "constraint")}) {
    if (const std::string name = field(code); !name.empty()) {
      error.place += fmt::format(", {} {}", word, name);
    }
  }
  return error;
}

void add_success(const PGresult* result, Reply& reply) {
  ++reply.succeeded;
  for (int i = 0; i < PQnparams(result); ++i) {
    reply.types.push_back(PQparamtype(result, i));
  }
  reply.rows = static_cast<std::size_t>(PQntuples(result));
  reply.columns.clear();
  for (int i = 0; i < PQnfields(result); ++i) {
    reply.columns.push_back({PQfname(result, i), PQftype(result, i),
                             reply.rows == 0 || PQgetisnull(result, 0, i) != 0});
  }
  if (reply.rows > 0) {
    reply.row.clear();
    for (int i = 0; i < PQnfields(result); ++i) {
      reply.row.emplace_back(PQgetvalue(result, 0, i));
    }
  }
}

}  // namespace

Values::Values(std::initializer_list<std::string_view> texts) {
  for (const std::string_view text : texts) {
    add(text, false);
  }
}

void Values::add(std::optional<std::string_view> value, bool is_binary) {
  lengths_.push_back(value ? static_cast<int>(value->size()) : -1);
  formats_.push_back(is_binary ? 1 : 0);
  if (value) {
    bytes_.append(*value).push_back('\0');
  }
}

std::vector<const char*> Values::pointers() const {
  std::vector<const char*> all;
  all.reserve(lengths_.size());
  const char* at = bytes_.data();
  for (const int length : lengths_) {
    all.push_back(length < 0 ? nullptr : at);
    at += length + 1;
  }
  return all;
}

Statement::Statement(std::string its_text, std::vector<TypeId> its_types)
    : text(std::move(its_text)),
      types(std::move(its_types)),
      name(fmt::format("godwit_{:016x}", siphash({}, as_bytes(text)))) {}

Connection::Connection(const Target& target, Waiter& waiter)
    : target_(target), waiter_(waiter), handle_(nullptr, PQfinish) {}

Result<void, Fault> Connection::open(const SessionSettings& settings) {
  if (auto connected = connect_to_any(); !connected) {
    return connected;
  }
  // A pooler makes up the process id that it tells its client, in each of its modes.
  query("select pg_backend_pid()");
  auto reply = demand("set up the session");
  if (!reply) {
    return fail(reply.error());
  }
  is_pooled_ = reply->row != std::vector{std::to_string(PQbackendPID(handle_.get()))};
  settings_query_ = fmt::format("select set_config('application_name', $1, {})", is_pooled_);
  for (const auto& [name, value] : settings) {
    settings_query_ += fmt::format(", set_config('{}', {}, {})", name, value, is_pooled_);
  }
  query(settings_query_, {application_name()});
  reply = demand("set up the session");
  return reply ? Result<void, Fault>() : fail(reply.error());
}

Result<void, Fault> Connection::connect_to_any() {
  const outbound::Endpoint& endpoint = target_.url.endpoint;
  host_ = endpoint.text();
  outbound::Tls tls = target_.tls;
  reader::refresh(tls);
  const std::array files{os::MemoryFile::make(tls.authorities),
                         os::MemoryFile::make(tls.certificate), os::MemoryFile::make(tls.key)};
  for (const auto& file : files) {
    if (!file) {
      return fail(Fault{file.error().text});
    }
  }
  const auto settings =
      settings_of(target_, {files[0]->path(), files[1]->path(), files[2]->path()});
  if (!settings) {
    return fail(settings.error());
  }
  // libpq would block while it looks the name up.
  deadline_ = waiter_.now() + std::chrono::seconds(target_.timeout_seconds);
  const auto addresses = net::addresses_of({endpoint.host, endpoint.port}, waiter_,
                                           [&](pollfd& /*none*/, Instant until) {
                                             is_stopped_ = !waiter_.wait(until, {});
                                             return !is_stopped_ && waiter_.now() < deadline_;
                                           });
  if (!addresses) {
    return fail(
        Fault{waiter_.now() < deadline_
                  ? addresses.error().text
                  : fmt::format("cannot connect to {}: the name lookup is too slow", host_)});
  }
  Result<void, Fault> outcome = fail(Fault{host_ + " has no address"});
  for (const std::string& address : *addresses) {
    outcome = connect(fmt::format("{} hostaddr={}", *settings, address));
    if (outcome || outcome.error().is_lasting || is_stopped_) {
      break;
    }
  }
  return outcome;
}

Result<void, Fault> Connection::connect(const std::string& settings) {
  handle_.reset(PQconnectStart(settings.c_str()));
  PGconn* handle = handle_.get();
  CHECK(handle != nullptr);
  PQsetErrorVerbosity(handle, PQERRORS_VERBOSE);
  // Notices may quote payloads, and would go to the standard error. One says that a commit has
  // stopped waiting for the synchronous standby; only its function is the same in all languages.
  const PQnoticeReceiver look = [](void* has_left_behind, const PGresult* notice) {
    const char* function = PQresultErrorField(notice, PG_DIAG_SOURCE_FUNCTION);
    *static_cast<bool*>(has_left_behind) |=
        function != nullptr && std::string_view(function) == "SyncRepWaitForLSN";
  };
  PQsetNoticeReceiver(handle, look, &has_left_standby_behind_);
  begin_round();
  for (auto step = PGRES_POLLING_WRITING; step != PGRES_POLLING_OK;) {
    if (step == PGRES_POLLING_FAILED || PQstatus(handle) == CONNECTION_BAD) {
      return fail(connect_fault(PQerrorMessage(handle)));
    }
    const auto events = wait(step == PGRES_POLLING_READING ? POLLIN : POLLOUT);
    if (!events) {
      return fail(events.error());
    }
    step = *events == 0 ? step : PQconnectPoll(handle);
  }
  is_broken_ = PQsetnonblocking(handle, 1) != 0 || PQenterPipelineMode(handle) == 0;
  return {};
}

void Connection::apply_settings() {
  if (is_pooled_) {
    query(settings_query_, {application_name()});
  }
}

void Connection::query(const std::string& text, const Values& values,
                       std::span<const TypeId> types) {
  ++commands_;
  unnamed_.clear();
  is_broken_ =
      is_broken_ ||
      PQsendQueryParams(handle_.get(), text.c_str(), static_cast<int>(values.lengths_.size()),
                        types.empty() ? nullptr : types.data(), values.pointers().data(),
                        values.lengths_.data(), values.formats_.data(), 0) == 0;
}

void Connection::prepare(const Statement& statement) {
  ++commands_;
  unnamed_ = statement.name;
  is_broken_ = is_broken_ ||
               PQsendPrepare(handle_.get(), name_of(statement), statement.text.c_str(),
                             static_cast<int>(statement.types.size()), statement.types.data()) == 0;
}

void Connection::describe(const Statement& statement) {
  prepare(statement);
  ++commands_;
  is_broken_ = is_broken_ || PQsendDescribePrepared(handle_.get(), name_of(statement)) == 0;
}

void Connection::infer_types(const std::string& text) {
  commands_ += 2;
  unnamed_.clear();
  is_broken_ = is_broken_ || PQsendPrepare(handle_.get(), "", text.c_str(), 0, nullptr) == 0 ||
               PQsendDescribePrepared(handle_.get(), "") == 0;
}

void Connection::execute(const Statement& statement, const Values& values) {
  if (is_pooled_ && unnamed_ != statement.name) {
    prepare(statement);
  }
  ++commands_;
  value_bytes_ += values.bytes_.size();
  is_broken_ = is_broken_ || PQsendQueryPrepared(handle_.get(), name_of(statement),
                                                 static_cast<int>(values.lengths_.size()),
                                                 values.pointers().data(), values.lengths_.data(),
                                                 values.formats_.data(), 0) == 0;
}

Result<Reply, Fault> Connection::exchange() {
  PGconn* handle = handle_.get();
  begin_round();
  is_broken_ = is_broken_ || PQpipelineSync(handle) == 0;
  Reply reply;
  // The waiter is served at least once, however fast the server is.
  for (short awaited = POLLIN | POLLOUT; !is_broken_;) {
    const auto events = wait(awaited);
    if (!events) {
      return fail(events.error());
    }
    if (*events == 0) {
      continue;
    }
    const int unsent = PQconsumeInput(handle) == 0 ? -1 : PQflush(handle);
    if (collect(reply)) {
      return has_left_standby_behind_ ? fail(Fault{"the wait for the synchronous standby was "
                                                   "cancelled, so it may lack the commit"})
                                      : Result<Reply, Fault>(std::move(reply));
    }
    is_broken_ = is_broken_ || unsent < 0;
    awaited = unsent > 0 ? POLLIN | POLLOUT : POLLIN;
  }
  return fail(Fault{fmt::format("the connection to {} is lost{}", host_,
                                reply.error ? "; " + reply.error->without_data().text : "")});
}

bool Connection::collect(Reply& reply) {
  PGconn* handle = handle_.get();
  while (PGnotify* notification = PQnotifies(handle)) {
    PQfreemem(notification);
  }
  // One null ends each command. A second means that libpq expects nothing more.
  for (int nulls = 0; !is_broken_ && PQisBusy(handle) == 0;) {
    const std::unique_ptr<PGresult, void (*)(PGresult*)> result(PQgetResult(handle), PQclear);
    if (result == nullptr) {
      is_broken_ = ++nulls > 1;
      continue;
    }
    nulls = 0;
    switch (PQresultStatus(result.get())) {
      case PGRES_PIPELINE_SYNC:
        return true;
      case PGRES_PIPELINE_ABORTED:
        break;
      case PGRES_COMMAND_OK:
      case PGRES_TUPLES_OK:
        add_success(result.get(), reply);
        break;
      default:
        // An error without a state is libpq's own, and says nothing about the transaction.
        is_broken_ = PQresultErrorField(result.get(), PG_DIAG_SQLSTATE) == nullptr;
        if (!is_broken_ && !reply.error) {
          reply.error = error_of(result.get());
        }
    }
  }
  return false;
}

Result<Reply, Fault> Connection::demand(std::string_view doing) {
  auto reply = exchange();
  if (reply && reply->error) {
    return fail(reply->error->quoted(doing));
  }
  return reply;
}

Result<void, Fault> Connection::idle() {
  pollfd socket{.fd = PQsocket(handle_.get()), .events = POLLIN, .revents = 0};
  is_stopped_ = !waiter_.wait(deadline_, {&socket, 1});
  if (is_stopped_) {
    return fail(Fault{});
  }
  if (socket.revents != 0 || waiter_.now() >= deadline_) {
    query("select");
    if (auto reply = demand("reach the database"); !reply) {
      return fail(reply.error());
    }
  }
  return {};
}

void Connection::begin_round() {
  commands_ = 0;
  unnamed_.clear();
  deadline_ = waiter_.now() + std::chrono::seconds(target_.timeout_seconds);
  received_bytes_max_ = received_bytes(handle_.get()) + target_.answer_bytes_max +
                        kEchoesMax * std::exchange(value_bytes_, 0);
}

Result<short, Fault> Connection::wait(short events) {
  if (waiter_.now() >= deadline_) {
    return fail(
        Fault{fmt::format("{} does not answer within {} s", host_, target_.timeout_seconds)});
  }
  pollfd socket{.fd = PQsocket(handle_.get()), .events = events, .revents = 0};
  is_stopped_ = !waiter_.wait(deadline_, {&socket, 1});
  if (is_stopped_) {
    return fail(Fault{});
  }
  if ((socket.revents & POLLIN) != 0 && received_bytes(handle_.get()) > received_bytes_max_) {
    const std::size_t kib = target_.answer_bytes_max >> 10U;
    return fail(
        Fault{fmt::format("{} answers with more than {} {}{}", host_,
                          kib < 1'024 ? kib : kib >> 10U, kib < 1'024 ? "KiB" : "MiB",
                          target_.must_write ? "; the statement need not return anything" : ""),
              true});
  }
  return socket.revents;
}

}  // namespace godwit::pq
