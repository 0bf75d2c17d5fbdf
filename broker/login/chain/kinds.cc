#include "broker/login/chain/kinds.h"

#include <utility>

#include "broker/login/checks.h"
#include "broker/login/kinds/http/load.h"
#include "broker/login/kinds/jwt/load.h"
#include "broker/outbound/reader/files.h"
#ifdef GODWIT_HAS_SQL_LOGIN
#include "broker/login/kinds/postgresql/load.h"
#endif

namespace godwit::chain {
namespace {

Result<Authenticators::value_type> load_one(const login::Definition& definition) {
  const auto credentials = reader::read_credentials(login::files_of(definition));
  if (!credentials) {
    return fail(Error{credentials.error().front().sentence()});
  }
  switch (definition.kind) {
    case login::Kind::kJwt:
      return jwt::load(definition, *credentials);
    case login::Kind::kHttp:
      return http_login::load(definition, *credentials);
#ifdef GODWIT_HAS_SQL_LOGIN
    case login::Kind::kPostgresql:
      return sql_login::load(definition, *credentials);
#endif
    default:
      return fail(Error{"this build lacks that kind of authenticator"});
  }
}

}  // namespace

Result<Authenticators, std::vector<Error>> load(const std::vector<login::Definition>& definitions) {
  Authenticators all;
  std::vector<Error> errors;
  for (const login::Definition& definition : definitions) {
    if (auto one = load_one(definition)) {
      all.push_back(*std::move(one));
    } else {
      errors.push_back({"authenticator " + definition.name + ": " + one.error().text});
    }
  }
  if (!errors.empty()) {
    return fail(std::move(errors));
  }
  return all;
}

}  // namespace godwit::chain
