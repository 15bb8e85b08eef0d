// The web UI's files, embedded by ui/embed.py. They are read-only data, so the kernel pages them in on first use.
#pragma once

#include <span>
#include <string_view>

namespace agent::daemon {

struct UiFile {
  std::string_view name;  // file name, such as "index.html" or "app.js"
  std::string_view content_type;
  std::string_view etag;  // includes the quotes
  std::string_view gzipped;
};

std::span<const UiFile> ui_files();

}  // namespace agent::daemon
