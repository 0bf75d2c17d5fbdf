#include "tests/checker/options.h"

#include <charconv>
#include <string_view>

namespace godwit::checker {
namespace {

template <class Number>
bool read_number(std::string_view text, Number& number) {
  const char* end = text.data() + text.size();
  const auto [stop, error] = std::from_chars(text.data(), end, number);
  return error == std::errc() && stop == end && !text.empty();
}

bool read_ports(std::string_view text, std::vector<std::uint16_t>& ports) {
  while (!text.empty()) {
    const std::string_view one = text.substr(0, text.find(','));
    if (!read_number(one, ports.emplace_back())) {
      return false;
    }
    text.remove_prefix(std::min(text.size(), one.size() + 1));
  }
  return !ports.empty();
}

bool store(std::string_view name, std::string_view value, CrowdOptions& options) {
  if (name == "--history") {
    options.history = value;
    return !value.empty();
  }
  if (name == "--ports") {
    return read_ports(value, options.ports);
  }
  if (name == "--seed") {
    return read_number(value, options.seed);
  }
  if (name == "--thief") {
    options.thief = value;
    return true;
  }
  if (name == "--readers") {
    options.readers = value == "few" ? Readers::kFew : Readers::kMany;
    return value == "few" || value == "many";
  }
  if (name == "--rate") {
    return read_number(value, options.rate) && options.rate > 0;
  }
  return name == "--patience" && read_number(value, options.patience_seconds);
}

}  // namespace

std::string parse_options(int argc, char** argv, Options& options) {
  const std::string_view verb = argc > 1 ? argv[1] : "--help";
  if (verb == "--help") {
    return {};
  }
  options.verb = verb == "clients" ? Options::Verb::kClients
                 : verb == "judge" ? Options::Verb::kJudge
                 : verb == "show"  ? Options::Verb::kShow
                                   : Options::Verb::kHelp;
  if (options.verb == Options::Verb::kHelp) {
    return "no verb `" + std::string(verb) + "`; see --help";
  }
  for (int i = 2; i < argc; i += 2) {
    if (i + 1 >= argc || !store(argv[i], argv[i + 1], options.crowd)) {
      return std::string(argv[i]) + ": unknown, or its value is wrong";
    }
  }
  const bool needs_ports = options.verb == Options::Verb::kClients;
  if (options.crowd.history.empty() || (needs_ports && options.crowd.ports.empty())) {
    return needs_ports ? "--history and --ports are needed" : "--history is needed";
  }
  return {};
}

const char* usage() {
  return "godwit_checker: clients of a cluster that write down what they see, and their judge\n"
         "\n"
         "  clients --history FILE --ports 1883,1884,1885\n"
         "      --seed N       who takes part, and what they do (1)\n"
         "      --rate N       publishes a second of all together, between faults (1500)\n"
         "      --readers few  one fast reader for most messages (many)\n"
         "      --patience N   seconds at the end for what is owed (60)\n"
         "      --thief TEXT   the password of the user `thief`, who wants sessions of others\n"
         "      obeys lines of standard input: hurry, fault KIND NODE, unrest KIND NODE, healed, "
         "calm,\n"
         "      ports PORT PORT …, finish\n"
         "  judge --history FILE\n"
         "      exit status: 0 nothing was wrong; 1 something was; 2 there is no such history;\n"
         "      3 too little happened to say so\n"
         "  show --history FILE\n"
         "      each event as a line\n";
}

}  // namespace godwit::checker
