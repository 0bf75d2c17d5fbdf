// A web page is one file with its style and script, which cmake/assemble_page.cmake joins.
//
// Thread: any.
#pragma once

#include <span>
#include <string>

namespace godwit {

struct AssembledPage {
  std::span<const unsigned char> html;
  std::span<const unsigned char> script_sha256;
  std::span<const unsigned char> style_sha256;
};

struct WebPage {
  std::string html;
  std::string content_security_policy;  // It lets only the page's own script and style run.
};
[[nodiscard]] WebPage web_page(const AssembledPage& page);

}  // namespace godwit
