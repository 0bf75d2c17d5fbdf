#include "broker/node/process/listen_problem.h"

#include <fmt/format.h>

#include <cstdint>
#include <limits>
#include <string>

#include "broker/config/address.h"
#include "broker/config/sources/origins.h"

namespace godwit::node {

Error listen_problem(const net::ListenError& error, const BindOption& option) {
  if (!error.taken) {
    return Error{error.text};
  }
  const int port = config::parse_bind(option.value).value().front().port;
  const std::string other =
      fmt::format("{}:{}", option.value.substr(0, option.value.rfind(':')),
                  port == std::numeric_limits<std::uint16_t>::max() ? port - 1 : port + 1);
  const std::string name =
      config::instance_name(fmt::format("{}.bind", option.section), option.instance);
  const std::string flag =
      option.flag.empty() ? fmt::format("--set {}=", name) : fmt::format("{} ", option.flag);
  // A shell would take `*` and `[::1]` for patterns.
  const std::string_view quote = other.find_first_of("*[") == std::string::npos ? "" : "'";
  return Error{fmt::format(
      "{0}. Take another port with `{1}{2}{3}{2}`, or with `bind = \"{3}\"` under [{4}] in the "
      "configuration file. Or stop the program that has the port: `ss -l{6}np sport = :{5}` names "
      "it.",
      error.text, flag, quote, other, option.section, port, error.is_udp ? 'u' : 't')};
}

}  // namespace godwit::node
