// Builds and opens the web UI links that commands print.
#pragma once

#include <expected>
#include <string>
#include <string_view>

#include "agent/cli/api.hpp"

namespace agent::cli {

struct UiPage {
  std::string_view description;  // text of the hint, such as "View this job"
  std::string path;              // relative to /ui, such as "/jobs/web@default"
};

std::string ui_url(Api& api, const UiPage& page);
/// Returns "NAME@NAMESPACE" for a page path, using the command's namespace.
std::string ui_name(Api& api, std::string_view name);
/// Returns whether to print a link to the web UI. NOMAD_CLI_SHOW_HINTS decides if it is set. Otherwise links are
/// printed only on a terminal, and only if the agent's `ui` block allows them.
bool wants_ui_hints(const Streams& io, Api& api);
std::expected<void, std::string> open_in_browser(const Streams& io, std::string url);

}  // namespace agent::cli
