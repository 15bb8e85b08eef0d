// Resolves command arguments to volumes, plugins, claims and secrets.
#pragma once

#include <expected>
#include <string>
#include <string_view>
#include <vector>
#include "agent/cli/call.hpp"
#include "agent/cli/volumes/format.hpp"

namespace agent::cli::volumes {

/// A resource type that can be listed and looked up by ID prefix.
struct Kind {
  const char* plural;
  const char* list;  // API path of the list
  const char* type;  // value of the `type` query parameter
  const char* item;  // API path of one item, without the ID
  std::string (*format_list)(const Json&, const Style&);

  std::string path_of(const std::string& id) const { return item + url_escaped(id); }
};
inline constexpr Kind host_volumes{"volumes", "/v1/volumes", "host", "/v1/volume/host/", format_host_volumes};
inline constexpr Kind csi_volumes{"volumes", "/v1/volumes", "csi", "/v1/volume/csi/", format_csi_volumes};
inline constexpr Kind csi_plugins{"plugins", "/v1/plugins", "csi", "/v1/plugin/csi/", format_plugins};
inline constexpr Kind sticky_claims{"claims", "/v1/volumes/claims", "host", "/v1/volumes/claim/", format_claims};

/// Returns the full ID of the object that matches `prefix`, and makes later requests use that object's namespace. Error
/// messages start with `failing`, except the message for an ambiguous prefix.
std::expected<std::string, std::string> find_id(Call& call, const Kind& kind, const std::string& prefix,
                                                std::string_view failing);

/// Handles the -secret flag, which passes secrets to a CSI plugin.
class Secrets {
 public:
  explicit Secrets(Call& call) {
    call.flags.add("secret", given_, "Secret to pass to the CSI plugin. Can be repeated.", "key=value");
  }
  /// Attaches the secrets to subsequent requests. Prints an error and returns false if they are malformed.
  bool send(Call& call) const;
  const std::vector<std::string>& given() const { return given_; }

 private:
  std::vector<std::string> given_;
};

}  // namespace agent::cli::volumes
