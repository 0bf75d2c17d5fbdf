#include "base/encoding/web_page.h"

#include <fmt/format.h>

#include "base/encoding/base64.h"

namespace godwit {

WebPage web_page(const AssembledPage& page) {
  // Trusted Types make the browser refuse every text as markup, so a user's text stays text even if
  // the script has a mistake.
  std::string policy = fmt::format(
      "default-src 'none'; script-src 'sha256-{}'; style-src 'sha256-{}'; connect-src 'self'; "
      "img-src data:; base-uri 'none'; form-action 'none'; frame-ancestors 'none'; "
      "require-trusted-types-for 'script'",
      to_base64(std::as_bytes(page.script_sha256)), to_base64(std::as_bytes(page.style_sha256)));
  return {std::string(as_text(std::as_bytes(page.html))), std::move(policy)};
}

}  // namespace godwit
