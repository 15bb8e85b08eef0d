#include "core/jobspec/node_pool.hpp"

#include <memory>
#include <utility>

#include "core/describe/json.hpp"
#include "core/hcl/hcl.hpp"
#include "core/jobspec/reader.hpp"

namespace core::jobspec {
namespace {

constexpr KeyRule pool_key_rules[] = {
    {"NodePool", "name", "", {}},
    {"NodePool", "scheduler_configuration", "scheduler_config", {}},
    {"NodePool", "batch_queue_config", "batch_queue", {}},
    {"NodePool", "create_index", "", {}},
    {"NodePool", "modify_index", "", {}},
};

constexpr std::string_view hcl_example =
    R"(# A node pool is a named set of clients. A client joins a pool with `node_pool` in its configuration, and
# a job selects a pool with `node_pool` in its job file.
node_pool "example" {
  description = "Example node pool"

  # Optional metadata. The scheduler ignores it.
  meta {
    environment = "prod"
    owner       = "sre"
  }

  # Omitted settings default to the region's scheduler configuration.
  scheduler_config {
    scheduler_algorithm             = "spread"
    memory_oversubscription_enabled = true
  }
}
)";

constexpr std::string_view json_example = R"({
  "Name": "example",
  "Description": "Example node pool",
  "Meta": {
    "environment": "prod",
    "owner": "sre"
  },
  "SchedulerConfiguration": {
    "SchedulerAlgorithm": "spread",
    "MemoryOversubscriptionEnabled": true
  }
}
)";

}  // namespace

std::expected<model::NodePool, hcl::Diagnostics> parse_node_pool(std::string_view text, std::string_view file) {
  const hcl::ParseResult parsed = hcl::parse_any(std::string(file), std::string(text));
  hcl::Diagnostics out = parsed.diagnostics;
  if (hcl::has_errors(out)) return std::unexpected(std::move(out));
  const hcl::Functions functions = hcl::standard_functions();
  const auto context = std::make_shared<hcl::EvalContext>();
  context->functions = &functions;
  hcl::report_unknown(*parsed.file.body, {{}, {"node_pool"}}, out);
  const auto blocks = hcl::find_blocks(*parsed.file.body, "node_pool", 1, out);
  if (blocks.size() != 1 && !hcl::has_errors(out))
    report_error(out, blocks.empty() ? parsed.file.body->end() : blocks[1].header,
                 blocks.empty() ? "Missing node_pool block" : "Duplicate node_pool block",
                 "Exactly one node_pool block is required.");
  if (hcl::has_errors(out)) return std::unexpected(std::move(out));
  BodyReader reader({pool_key_rules, {}}, out);
  boost::json::object read = reader.read_as<model::NodePool>(*blocks[0].body, context);
  if (hcl::has_errors(out)) return std::unexpected(std::move(out));
  read["Name"] = blocks[0].label();
  auto pool = describe::from_json<model::NodePool>(read);
  if (pool) return std::move(*pool);
  report_error(out, blocks[0].header, "Invalid node pool", pool.error().text());
  return std::unexpected(std::move(out));
}

std::string_view example_node_pool(bool json) { return json ? json_example : hcl_example; }

}  // namespace core::jobspec
