// The files of the web UI. The program passes them in, because the library is also built without the UI's tools.
#pragma once

#include "io-real/net/http/http_server.hpp"

namespace simulator::commands {

struct WebUi {
  io_real::net::http::StaticFiles files;
};

}  // namespace simulator::commands
