// The files of the web UI, which ui/embed.py compiles into the program. They are read-only data: the kernel loads
// them when a browser first asks.
#pragma once

#include <span>
#include <string_view>

namespace agent::daemon {

struct UiFile {
  std::string_view name;  // "index.html", "app.js"
  std::string_view content_type;
  std::string_view etag;  // with its quotes
  std::string_view gzipped;
};

std::span<const UiFile> ui_files();

}  // namespace agent::daemon
