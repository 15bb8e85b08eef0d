#include "agent/config/unenforced.hpp"

#include <string_view>

namespace agent::config {
namespace {

bool is_set_to(const core::hcl::Block& block, std::string_view name, std::string_view value) {
  const core::hcl::Attribute* const found = block.body->find(name);
  if (found == nullptr) return false;
  const std::string* const text = core::hcl::constant_string(*found->value);
  return (text != nullptr ? std::string_view(*text) : found->value->range.text()) == value;
}

}  // namespace

void refuse_unenforced(const core::hcl::Body& file, core::hcl::Diagnostics& out) {
  core::hcl::Diagnostics malformed;  // discarded, because other code warns about malformed blocks
  for (const core::hcl::Block& block : core::hcl::find_blocks(file, "keyring", 1, malformed))
    if (block.label() != "aead" && block.label() != "transit" && !is_set_to(block, "active", "false"))
      core::hcl::report_error(out, block.header, "Unsupported security setting",
                              "This agent cannot keep its root keys in a key management service other than Vault. Use "
                              "keyring \"transit\", or remove the block to keep them on the servers' disks.");
}

}  // namespace agent::config
