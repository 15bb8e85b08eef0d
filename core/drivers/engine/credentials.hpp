// Who the registry is told that asks: of the task itself, else of the file that `docker login` writes, else of a helper
// program (docker-credential-NAME).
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
  /// The value of X-Registry-Auth ("": nobody in particular), or why what is configured cannot tell.
  using Then = std::function<void(Turn&, std::expected<std::string, std::string>)>;

  Credentials(const Settings& settings, Programs& programs)
      : config_(settings.auth), hub_by_host_(settings.hub_login_by_host), programs_(programs) {}

  /// `then` is called at once where no program has to be asked.
  void find(Turn& turn, const ImageName& image, const RegistryLogin& own, Then then);

 private:
  void ask_helpers(Turn& turn, const std::string& registry, std::vector<std::string> helpers, Then then);

  AuthConfig config_;
  bool hub_by_host_;
  Programs& programs_;
};

std::string auth_header(const RegistryLogin& login);

/// What a file of `docker login` has for a registry: a login, or helpers to be asked in turn.
struct FileEntry {
  std::string header;
  std::vector<std::string> helpers;
};
std::expected<FileEntry, std::string> read_login_file(const std::string& text, const std::string& registry,
                                                      bool hub_by_host);

}  // namespace core::drivers::engine
