#include "broker/login/kinds/postgresql/row.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <charconv>
#include <nlohmann/json.hpp>
#include <set>

#include "base/encoding/hex.h"
#include "base/encoding/plain_text.h"
#include "broker/access/crypto/imported_password.h"
#include "broker/access/crypto/password_hasher.h"
#include "broker/access/crypto/sha256.h"
#include "broker/access/passwords/password_line.h"
#include "broker/access/passwords/scram_verifier.h"
#include "broker/login/acceptance.h"
#include "broker/login/claims.h"

namespace godwit::sql_login {
namespace {

using login::Outcome;
using nlohmann::json;
using pq::Reply;
using pq::TypeId;

// These numbers are fixed in PostgreSQL's table pg_type.
constexpr TypeId kBoolean = 16;
constexpr TypeId kBytea = 17;
constexpr TypeId kText = 25;
constexpr TypeId kJson = 114;
constexpr TypeId kPaddedText = 1042;
constexpr TypeId kVarchar = 1043;
constexpr TypeId kJsonb = 3802;

constexpr std::string_view kColumns[] = {"password_hash", "salt",       "roles",    "is_superuser",
                                         "acl",           "attributes", "expire_at"};

struct Cell {
  std::string text = {};
  TypeId type = kText;
};

// Returns nothing for NULL and for a column that the query lacks.
std::optional<Cell> cell_of(const Reply& reply, std::string_view name) {
  const auto column = std::ranges::find(reply.columns, name, &pq::Column::name);
  const auto at = static_cast<std::size_t>(column - reply.columns.begin());
  if (column == reply.columns.end() || column->is_null) {
    return std::nullopt;
  }
  const std::string& text = reply.row[at];
  Cell cell{text, column->type};
  if (cell.type == kPaddedText) {
    cell.text.erase(text.find_last_not_of(' ') + 1);
  } else if (cell.type == kBytea) {
    cell.text.clear();
    for (std::size_t i = 2; i + 2 <= text.size(); i += 2) {
      unsigned char byte = 0;
      std::from_chars(text.data() + i, text.data() + i + 2, byte, 16);
      cell.text.push_back(static_cast<char>(byte));
    }
  }
  return cell;
}

// Reads the inside of an array such as {a,"b c",NULL}. An outer join yields NULL for no role.
Result<json> list_of_array(const std::string& inside) {
  json list = json::array();
  std::string item;
  bool is_quoted = false;
  const std::string text = inside + ',';
  for (std::size_t at = 0; at < text.size(); ++at) {
    const char one = text[at];
    if (one == '"') {
      is_quoted = !is_quoted;
    } else if (is_quoted || (one != ',' && one != '{')) {
      item.push_back(one == '\\' ? text[++at] : one);
    } else if (one == '{') {
      return fail(Error{"the array is nested"});
    } else {
      if (!item.empty() && (item != "NULL" || text[at - 1] == '"')) {
        list.push_back(item);
      }
      item.clear();
    }
  }
  if (!item.empty()) {
    return fail(Error{"the array is malformed"});
  }
  return Result<json>(std::in_place, std::move(list));
}

Result<json> value_of(std::string_view name, const Cell& cell) {
  const std::string& text = cell.text;
  if (cell.type == kBoolean) {
    return Result<json>(std::in_place, text == "t");
  }
  if (name != "roles" || cell.type == kJson || cell.type == kJsonb || text.starts_with('[')) {
    return login::parse_json(text);
  }
  if (text.starts_with('{') && text.ends_with('}')) {
    return list_of_array(text.substr(1, text.size() - 2));
  }
  return Result<json>(std::in_place, text);
}

access::ImportedHash::Form form_of(const login::Definition& definition) {
  using Form = access::ImportedHash::Form;
  if (definition.hash == "sha256") {
    return definition.salt_position == "prefix" ? Form::kSha256Prefix : Form::kSha256Suffix;
  }
  return definition.hash == "pbkdf2-sha256" ? Form::kPbkdf2Sha256 : Form::kPbkdf2Sha512;
}

Result<bool> password_fits(const Reply& reply, const login::Definition& definition,
                           std::string_view password) {
  const Cell stored = cell_of(reply, "password_hash").value_or(Cell());
  if (stored.text.empty()) {
    return fail(Error{"password_hash is NULL or empty"});
  }
  if (const auto verifier = access::ScramVerifier::parse(stored.text)) {
    return verifier->fits(password, crypto::OpensslSha256());
  }
  if (access::is_known_hash(stored.text)) {
    return crypto::Argon2PasswordHasher().verify(stored.text, password);
  }
  const auto hash = access::ImportedHash::make(
      form_of(definition), definition.iterations,
      as_bytes(cell_of(reply, "salt").value_or(Cell()).text),
      stored.type == kBytea ? to_hex(as_bytes(stored.text)) : stored.text);
  if (definition.hash == "auto" || !hash) {
    return fail(Error{"password_hash has no known form, or costs too much; check the option hash"});
  }
  return crypto::fits_imported_hash(*hash, password);
}

}  // namespace

Result<void> check_shape(std::span<const pq::TypeId> types, std::span<const pq::Column> columns) {
  if (types.empty() || types.size() > 2) {
    return fail(Error{"the query must take $1 as the user name, and may take $2 as the client id"});
  }
  // As integers, "7" and "007" would share a row, and one of them would escape a ban of the other.
  if (std::ranges::any_of(types, [](TypeId type) { return type != kText && type != kVarchar; })) {
    return fail(Error{"the query must take its parameters as text, as in `where id::text = $1`"});
  }
  std::set<std::string_view> seen;
  for (const pq::Column& column : columns) {
    if (std::ranges::count(kColumns, column.name) == 0 || !seen.insert(column.name).second) {
      return fail(
          Error{fmt::format("the query's column {} is repeated, or none of {}",
                            printable(column.name.substr(0, 64)), fmt::join(kColumns, ", "))});
    }
  }
  if (!seen.contains("password_hash")) {
    return fail(Error{"the query returns no column password_hash"});
  }
  return {};
}

login::Answer answer_of(const Reply& reply, const login::Definition& definition,
                        const access::Credentials& credentials) {
  if (reply.rows == 0) {
    return {Outcome::kNotMine, "the query returns no row"};
  }
  if (reply.rows > 1) {
    return {Outcome::kRefused, "the query returns more than one row"};
  }
  // The connection's own bound acts only between two reads.
  std::size_t bytes = 0;
  for (const std::string& value : reply.row) {
    bytes += value.size();
  }
  if (bytes > kResultBytesMax) {
    return {Outcome::kUnavailable,
            fmt::format("the database answers with more than {} KiB", kResultBytesMax >> 10U)};
  }
  const auto fits = password_fits(reply, definition, as_text(credentials.password->view()));
  if (!fits || !*fits) {
    return {Outcome::kRefused, fits ? "the password is wrong" : fits.error().text};
  }
  json fields = json::object();
  for (const std::string_view name : std::span(kColumns).subspan(2)) {
    const auto cell = cell_of(reply, name);
    auto value = cell ? value_of(name, *cell) : Result<json>();
    if (!value) {
      return {Outcome::kRefused, fmt::format("{} cannot be read: {}", name, value.error().text)};
    }
    fields[std::string(name)] = std::move(*value);
  }
  return login::accept_with(fields, "attributes", *credentials.user_name);
}

}  // namespace godwit::sql_login
