// Serves the web UI's files below /ui/. They are the same for everybody, so `core` and recordings never see them.
#pragma once

#include "agent/config/blocks/ui.hpp"
#include "io-real/net/http/http_server.hpp"

namespace agent::daemon {

/// Null if the UI is disabled. Then `core/api` answers with a page that says so.
io_real::net::http::StaticFiles web_ui(const config::UiConfig& config);

}  // namespace agent::daemon
