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

std::string_view remedy_for_loss(std::string_view kind) {
  if (kind == "keys")
    return "Variables under such a key would be lost. After an upgrade from Nomad 1.8 or earlier, wait until the "
           "cluster has run unpaused for its root_key_gc_interval (10m), which puts the keys into its state. For a key "
           "of a KMS, make a keyring \"aead\" block active, and run \"nomad operator root keyring rotate -now -full\"";
  if (kind == "derived-tokens")
    return "No new task would get such a token. Move the jobs to workload identities in the old cluster first";
  if (kind == "locks")
    return "Each cluster could give the lock to a holder. Stop the job that uses it until the move is over";
  if (kind == "fields")
    return "The setting would have no effect. Remove it in the old cluster first, or use a release of this program "
           "that has it";
  if (kind == "enterprise") return "Quotas and policies would not be enforced. Replace them in the old cluster first";
  return "The object would be missing. Correct it in the old cluster, and save again";
}

}  // namespace core::migration
