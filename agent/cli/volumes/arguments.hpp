// From what was typed to volumes, plugins, claims and secrets.
#pragma once

#include <expected>
#include <string>
#include <string_view>
#include <vector>
#include "agent/cli/call.hpp"
#include "agent/cli/volumes/format.hpp"

namespace agent::cli::volumes {

/// A kind of thing that is listed, and found by the start of its ID.
struct Kind {
  const char* plural;
  const char* list;  // its path
  const char* type;  // for the list's query
  const char* item;  // the path of one, without the ID
  std::string (*format_list)(const Json&, const Style&);

  std::string path_of(const std::string& id) const { return item + url_escaped(id); }
};
inline constexpr Kind host_volumes{"volumes", "/v1/volumes", "host", "/v1/volume/host/", format_host_volumes};
inline constexpr Kind csi_volumes{"volumes", "/v1/volumes", "csi", "/v1/volume/csi/", format_csi_volumes};
inline constexpr Kind csi_plugins{"plugins", "/v1/plugins", "csi", "/v1/plugin/csi/", format_plugins};
inline constexpr Kind sticky_claims{"claims", "/v1/volumes/claims", "host", "/v1/volumes/claim/", format_claims};

/// The whole ID; later calls are made in its namespace. An error begins with `failing`, unless several match.
std::expected<std::string, std::string> find_id(Call& call, const Kind& kind, const std::string& prefix,
                                                std::string_view failing);

/// The flag -secret.
class Secrets {
 public:
  explicit Secrets(Call& call) {
    call.flags.add("secret", given_, "A secret for the plugin. May be given several times.", "key=value");
  }
  /// Sends them along with the calls that follow. False: they are malformed, which has been told.
  bool send(Call& call) const;
  const std::vector<std::string>& given() const { return given_; }

 private:
  std::vector<std::string> given_;
};

}  // namespace agent::cli::volumes
