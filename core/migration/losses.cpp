#include "core/migration/losses.hpp"

namespace core::migration {

// An entry begins with the type of its record and ends with its reason. Only what lies between can be a user's text.
std::string_view kind_of_loss(std::string_view entry) {
  const std::string_view type = entry.substr(0, entry.find(' '));
  if (type == "Lock") return "locks";
  if (type == "Enterprise") return "enterprise";
  if (type == "VaultAccessor" || type == "ServiceIdentityTokenAccessor") return "derived-tokens";
  if (entry.ends_with(" does not exist here")) return "fields";
  if (type == "WrappedRootKeys" || entry.ends_with("root key cannot be imported")) return "keys";
  return "records";
}

}  // namespace core::migration
