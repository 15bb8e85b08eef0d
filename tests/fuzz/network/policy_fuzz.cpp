// Fuzzes ACL policies. A policy must be parsed or rejected with a message, and merging it with itself must change
// nothing.
#include <cstdint>
#include <cstdlib>
#include <string_view>
#include <vector>

#include "core/acl/rights.hpp"

namespace acl = core::acl;

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const auto policy = acl::parse({reinterpret_cast<const char*>(data), size});
  if (!policy && policy.error().empty()) std::abort();
  if (!policy) return 0;
  const std::vector once{*policy}, twice{*policy, *policy};
  const acl::Rights rights = acl::Rights::of(once), same = acl::Rights::of(twice);
  if (rights.is_management()) std::abort();
  for (const std::string_view name : {"default", "*", "a", ""}) {
    if (rights.in_namespace(name).may("submit-job") != same.in_namespace(name).may("submit-job")) std::abort();
    if (rights.in_node_pool(name).may("write") != same.in_node_pool(name).may("write")) std::abort();
    if (rights.on_variable(name, "a/b").may("read") != same.on_variable(name, "a/b").may("read")) std::abort();
  }
  return 0;
}
