#include "broker/admin/api/masked_urls.h"

#include "broker/admin/agent/json_values.h"

namespace godwit::admin {
namespace {

constexpr const char* kMaskedPath = "/***";

}  // namespace

std::string definition_with_masked_url(const std::string& definition) {
  Json options = Json::parse(definition, nullptr, false);
  if (!options.contains("url") || !options["url"].is_string()) {
    return definition;
  }
  const auto url = options["url"].get<std::string>();
  const std::size_t path = url.find_first_of("/?", url.find("://") + 3);
  options["url"] = path == std::string::npos ? url : url.substr(0, path) + kMaskedPath;
  return text_of(options);
}

bool has_masked_url(const std::string& definition) {
  const Json options = Json::parse(definition, nullptr, false);
  return options.contains("url") && options.at("url").is_string() &&
         options.at("url").get<std::string>().ends_with(kMaskedPath);
}

std::string configuration_with_masked_urls(std::string toml) {
  constexpr std::string_view kUrlLine = "\nurl = ";
  for (auto at = toml.find(kUrlLine); at != std::string::npos; at = toml.find(kUrlLine, at)) {
    at += kUrlLine.size();
    toml.replace(at, toml.find('\n', at) - at, R"("***")");
  }
  return toml;
}

}  // namespace godwit::admin
