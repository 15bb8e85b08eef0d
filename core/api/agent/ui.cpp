// What a browser gets. There is no web UI, so the page says that, as a Nomad built without one does.
#include "core/api/routes.hpp"

namespace core::api {

Outcome ui_redirect(Call& call) {
  const auto query = call.request.target.find('?');
  return Answer{
      307, {{"Location", "/ui/" + (query == std::string::npos ? "" : call.request.target.substr(query))}}, ""};
}

Outcome ui_page(Call&) {
  return Answer{200,
                {{"Content-Type", "text/html; charset=utf-8"}},
                "<!DOCTYPE html>\n<html lang=\"en\">\n<title>Nomad</title>\n<p>This agent has no web UI. Use the "
                "<code>nomad</code> command, or the HTTP API below <code>/v1/</code>.</p>\n</html>\n"};
}

}  // namespace core::api
