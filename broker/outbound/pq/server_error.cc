#include "broker/outbound/pq/server_error.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/encoding/plain_text.h"
#include "base/encoding/split.h"

namespace godwit::pq {
namespace {

constexpr std::size_t kQuotedBytesMax = 400;

struct Meaning {
  std::string_view prefix;
  std::string_view text;
  bool passes = false;  // It may end without a person's help.
};

// The first row that fits counts.
constexpr Meaning kMeanings[] = {
    {"08", "the connection has failed", true},
    {"2200H", "a sequence is used up"},
    {"25", "the transaction is read-only or was idle for too long", true},
    {"26000", "a prepared statement is gone; a pooler may pose as the server"},
    {"42P05", "a prepared statement exists already; a pooler may pose as the server"},
    {"40", "the transaction has conflicted with another", true},
    {"42501", "the user lacks a permission"},
    {"42601", "the syntax is wrong"},
    {"42", "a table, column or function is missing or has changed"},
    {"53", "the server lacks disk space, memory or connections", true},
    {"55P03", "a lock is not available", true},
    {"57014", "the statement was too slow or was cancelled", true},
    {"57", "the server has ended the session", true},
    {"P0", "a function has raised an exception"},
    {"", "the server's log has the cause"}};

const Meaning& meaning_of(std::string_view state) {
  return *std::ranges::find_if(kMeanings,
                               [&](const Meaning& one) { return state.starts_with(one.prefix); });
}

std::string excerpt(std::string_view text) { return printable(text.substr(0, kQuotedBytesMax)); }

}  // namespace

bool ServerError::is_about_message() const {
  if (state == "2200H") {
    return false;
  }
  // Some types, such as tsvector, report bad input as an error of syntax or an internal one.
  return state.starts_with("22") || state.starts_with("23") || state == "54000" ||
         state == "54001" || (is_in_parameter && (state == "42601" || state == "XX000"));
}

bool ServerError::may_be_about_message() const {
  return state == "57014" || !meaning_of(state).passes;
}

outbound::Fault ServerError::quoted(std::string_view doing) const {
  return {fmt::format("cannot {}: {} (SQLSTATE {})", doing, excerpt(message), excerpt(state)),
          !meaning_of(state).passes};
}

outbound::Fault ServerError::without_data() const {
  const Meaning& meaning = meaning_of(state);
  return {
      fmt::format("PostgreSQL fails with SQLSTATE {}: {}", excerpt(state + place), meaning.text),
      !meaning.passes};
}

outbound::Fault connect_fault(std::string_view text) {
  constexpr std::string_view kLastingMarks[] = {":  28",    ":  3D000",    ":  42501",
                                                "password", "certificate", "private key",
                                                "sslmode",  "support SSL", "authentication failed"};
  std::string all;
  for (const std::string_view line : split(text, '\n')) {
    if (!line.starts_with("LOCATION:") && !line.starts_with('\t') && !all.contains(line)) {
      all.append(all.empty() ? "" : "; ").append(line);
    }
  }
  const bool lacks_trust = all.contains("support SSL") || all.contains("verify failed");
  return {excerpt(all) + (lacks_trust ? "; check ca_file and the ?sslmode= of the url" : ""),
          std::ranges::any_of(kLastingMarks,
                              [&](std::string_view mark) { return all.contains(mark); })};
}

}  // namespace godwit::pq
