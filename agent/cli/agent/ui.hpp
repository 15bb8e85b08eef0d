// How commands point to their pages in the web UI.
#pragma once

#include <expected>
#include <string>
#include <string_view>

#include "agent/cli/api.hpp"

namespace agent::cli {

struct UiPage {
  std::string_view description;  // "View this job"
  std::string path;              // below /ui: "/jobs/web@default"
};

std::string ui_url(Api& api, const UiPage& page);
/// "NAME@NAMESPACE" for a page's path, with the namespace that the command works in.
std::string ui_name(Api& api, std::string_view name);
/// NOMAD_CLI_SHOW_HINTS decides. Without it hints are for terminals only, and the agent's `ui` block decides.
bool wants_ui_hints(const Streams& io, Api& api);
std::expected<void, std::string> open_in_browser(const Streams& io, std::string url);

}  // namespace agent::cli
