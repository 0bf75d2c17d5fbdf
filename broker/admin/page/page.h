// The web page is one file, which assemble.cmake makes from the files of this folder when the
// program is built. It holds no data, so it needs no token: its script asks the API.
//
// Thread: any.
#pragma once

#include <span>
#include <string>

namespace godwit::admin {

struct WebPage {
  std::string html;
  std::string content_security_policy;  // It lets only the page's own script and style run.
};
[[nodiscard]] WebPage web_page();

struct AssembledPage {
  std::span<const unsigned char> html;
  std::span<const unsigned char> script_sha256;
  std::span<const unsigned char> style_sha256;
};
// The generated source defines this function.
[[nodiscard]] AssembledPage assembled_page();

}  // namespace godwit::admin
