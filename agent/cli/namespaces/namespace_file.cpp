#include "agent/cli/namespaces/namespace_file.hpp"

#include <memory>
#include <optional>
#include <vector>

#include <boost/describe/class.hpp>

#include "core/hcl/hcl.hpp"
#include "core/jobspec/reader.hpp"
#include "core/model/namespace.hpp"

namespace agent::cli {

/// Additional namespace fields that HashiCorp's servers support.
struct NamespaceClusters {
  std::string default_;
  std::vector<std::string> allowed;
  std::vector<std::string> denied;
};
BOOST_DESCRIBE_STRUCT(NamespaceClusters, (), (default_, allowed, denied))

struct NamespaceExtras {
  std::optional<NamespaceClusters> vault_configuration;
  std::optional<NamespaceClusters> consul_configuration;
};
BOOST_DESCRIBE_STRUCT(NamespaceExtras, (), (vault_configuration, consul_configuration))

std::expected<Json, std::string> read_namespace_file(std::string bytes, const std::string& path) {
  static constexpr core::jobspec::KeyRule keys[] = {
      {"Namespace", "node_pool_configuration", "node_pool_config", {}},
      {"Namespace", "create_index", "", {}},
      {"Namespace", "modify_index", "", {}},
      {"NamespaceExtras", "vault_configuration", "vault", {}},
      {"NamespaceExtras", "consul_configuration", "consul", {}},
  };
  const core::hcl::ParseResult parsed =
      core::hcl::parse_any(path, std::move(bytes), {.dialect = core::hcl::Dialect::hcl1});
  core::hcl::Diagnostics out = parsed.diagnostics;
  boost::json::object read;
  if (out.empty()) {
    core::jobspec::BodyReader reader({keys, {}}, out);
    read = reader.read_as<core::model::Namespace, NamespaceExtras>(*parsed.file.body,
                                                                   std::make_shared<core::hcl::EvalContext>());
  }
  if (core::hcl::has_errors(out)) return std::unexpected(core::hcl::one_line(out));
  return read;
}

}  // namespace agent::cli
