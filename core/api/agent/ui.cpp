// Fallback pages for browsers. The daemon serves the web UI itself, so these appear only if the UI is disabled.
#include "core/api/routes.hpp"

namespace core::api {

Outcome ui_redirect(Call& call) {
  const auto query = call.request.target.find('?');
  return Answer{
      307, {{"Location", "/ui/" + (query == std::string::npos ? "" : call.request.target.substr(query))}}, ""};
}

Outcome ui_page(Call&) {
  return Answer{
      200,
      {{"Content-Type", "text/html; charset=utf-8"}},
      "<!DOCTYPE html>\n<html lang=\"en\">\n<title>Nomad</title>\n<p>The web UI is disabled on this agent. Use the "
      "<code>nomad</code> command, or the HTTP API below <code>/v1/</code>.</p>\n</html>\n"};
}

}  // namespace core::api
