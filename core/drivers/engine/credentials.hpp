// Finds registry credentials. Tries the task's `auth`, then the `docker login` file, then a credential helper
// (docker-credential-NAME).
#pragma once

#include <expected>
#include <functional>
#include <string>
#include <vector>

#include <boost/json/value.hpp>

#include "core/drivers/engine/image_name.hpp"
#include "core/drivers/engine/programs.hpp"
#include "core/drivers/engine/settings.hpp"

namespace core::drivers::engine {

class Credentials {
 public:
  /// Receives the X-Registry-Auth value ("" for anonymous access) or the lookup error.
  using Then = std::function<void(Turn&, std::expected<std::string, std::string>)>;

  Credentials(const Settings& settings, Programs& programs)
      : config_(settings.auth), hub_by_host_(settings.hub_login_by_host), programs_(programs) {}

  /// Looks up the credentials for `image`. Calls `then` before returning if the lookup needs no login file or helper.
  void find(Turn& turn, const ImageName& image, const RegistryLogin& own, Then then);

 private:
  void ask_helpers(Turn& turn, const std::string& registry, std::vector<std::string> helpers, Then then);

  AuthConfig config_;
  bool hub_by_host_;
  Programs& programs_;
};

std::string auth_header(const RegistryLogin& login);

/// A registry's entry in a `docker login` file: credentials, or helpers to try in order.
struct FileEntry {
  std::string header;
  std::vector<std::string> helpers;
};
std::expected<FileEntry, std::string> read_login_file(const std::string& text, const std::string& registry,
                                                      bool hub_by_host);

}  // namespace core::drivers::engine
