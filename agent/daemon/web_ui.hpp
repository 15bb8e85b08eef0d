// Serves the web UI's static files under /ui/. These requests bypass `core` and are not recorded.
#pragma once

#include "agent/config/blocks/ui.hpp"
#include "io-real/net/http/http_server.hpp"

namespace agent::daemon {

/// Returns the handler for the UI's files, or null if the UI is disabled. In that case, `core/api` serves a page
/// explaining that the UI is disabled.
io_real::net::http::StaticFiles web_ui(const config::UiConfig& config);

}  // namespace agent::daemon
