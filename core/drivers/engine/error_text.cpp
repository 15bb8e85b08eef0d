#include "core/drivers/engine/error_text.hpp"

#include <algorithm>

#include <fmt/format.h>

namespace core::drivers::engine {

std::string cause_first(std::string_view error) {
  // Each layer's prefix begins with one of these, and ends at the next ": ".
  static constexpr std::string_view layers[] = {"Error response from daemon",
                                                "failed to create task for container",
                                                "failed to create shim",
                                                "OCI runtime create failed",
                                                "runc create failed",
                                                "runc: ",
                                                "crun: ",
                                                "unable to start container process",
                                                "starting container process caused",
                                                "error during container init",
                                                "container init caused",
                                                "failed to set up container networking",
                                                "driver failed programming external connectivity",
                                                "Error starting userland proxy"};
  constexpr std::string_view separator = ": ";
  constexpr std::string_view no_error_code = ": unknown";  // containerd's suffix
  std::size_t cause = 0;
  for (std::size_t at = 0, end = 0; (end = error.find(separator, at)) != std::string_view::npos;) {
    const std::string_view rest = error.substr(at);
    at = end + separator.size();
    if (std::ranges::any_of(layers, [&](std::string_view layer) { return rest.starts_with(layer); })) cause = at;
  }
  if (cause == 0 || cause == error.size()) return std::string(error);
  if (error.substr(cause).ends_with(no_error_code)) error.remove_suffix(no_error_code.size());
  return fmt::format("{} ({})", error.substr(cause), error.substr(0, cause - separator.size()));
}

}  // namespace core::drivers::engine
