#include "agent/cli/volumes/spec.hpp"

#include <fmt/format.h>
#include "agent/cli/output/columns.hpp"
#include "agent/config/byte_size.hpp"
#include "core/base/text.hpp"
#include "core/hcl/parse.hpp"
#include "core/jobspec/forms.hpp"
#include "core/model/volume.hpp"

namespace agent::cli::volumes {

struct CommonKeys {
  std::string type;
  std::string id;
  std::string name;
  std::string namespace_;
  std::string plugin_id;
  std::string capacity;
  std::string capacity_min;
  std::string capacity_max;
  std::vector<core::model::VolumeCapability> requested_capabilities;
  std::map<std::string, std::string> parameters;
};
BOOST_DESCRIBE_STRUCT(CommonKeys, (),
                      (type, id, name, namespace_, plugin_id, capacity, capacity_min, capacity_max,
                       requested_capabilities, parameters))

struct HostKeys {
  std::string node_id;
  std::string node_pool;
  std::string host_path;
  std::vector<core::model::Constraint> constraints;
};
BOOST_DESCRIBE_STRUCT(HostKeys, (), (node_id, node_pool, host_path, constraints))

struct TopologyList {
  std::vector<core::model::CsiTopology> topology;
};
BOOST_DESCRIBE_STRUCT(TopologyList, (), (topology))

struct TopologyKeys {
  std::vector<TopologyList> required;
  std::vector<TopologyList> preferred;
};
BOOST_DESCRIBE_STRUCT(TopologyKeys, (), (required, preferred))

struct CsiKeys {
  std::string external_id;
  std::string snapshot_id;
  std::string clone_id;
  std::optional<core::model::VolumeMountOptions> mount_options;
  std::optional<TopologyKeys> requested_topologies;
  std::map<std::string, std::string> secrets;
  std::map<std::string, std::string> context;
  std::string access_mode;  // predates `capability` blocks; ignored, as in Nomad
  std::string attachment_mode;
};
BOOST_DESCRIBE_STRUCT(CsiKeys, (),
                      (external_id, snapshot_id, clone_id, mount_options, requested_topologies, secrets, context,
                       access_mode, attachment_mode))

namespace {

namespace hcl = core::hcl;

constexpr core::jobspec::KeyRule spec_keys[] = {
    {"CommonKeys", "requested_capabilities", "capability", {}},
    {"CsiKeys", "requested_topologies", "topology_request", {}},
    {"HostKeys", "constraints", "constraint", {}},
};

// Converts sizes such as "10GiB" to bytes and stores them under the API's field names.
void convert_sizes(const hcl::Body& body, Spec& spec, hcl::Diagnostics& out) {
  struct Size {
    const char *key, *read_as, *sent_as;
  };
  for (const Size size :
       {Size{"capacity", "Capacity", "Capacity"}, Size{"capacity_min", "CapacityMin", "RequestedCapacityMin"},
        Size{"capacity_max", "CapacityMax", "RequestedCapacityMax"}}) {
    const std::string written = text(spec.volume, size.read_as);
    spec.volume.get_object().erase(size.read_as);
    if (written.empty()) continue;
    if (const auto bytes = config::parse_byte_size(written))
      spec.volume.get_object()[std::string(size.sent_as) + (spec.is_host ? "Bytes" : "")] = *bytes;
    else
      report_error(out, body.find(size.key)->range, fmt::format("invalid {}", size.key),
                   fmt::format("{} is not a size such as \"10GiB\"", quoted(written)));
  }
}

boost::json::array topologies_of(const Json& blocks) {
  boost::json::array out;
  for (const Json& block : items(blocks))
    for (const Json& topology : items(block, "Topology")) out.push_back(topology);
  return out;
}

constexpr std::string_view host_hcl =
    R"(# A dynamic host volume: `nomad volume create volume.hcl`. Jobs request it by name.
type      = "host"
name      = "data"
plugin_id = "mkdir"

# For plugins that can set a size.
# capacity_min = "10GiB"
# capacity_max = "20GiB"

# Selects the node to create the volume on. You can also set `node_id` or `node_pool`.
constraint {
  attribute = "${attr.kernel.name}"
  value     = "linux"
}

# Add one block for each combination of modes that jobs may request.
capability {
  access_mode     = "single-node-writer"
  attachment_mode = "file-system"
}

# Plugin parameters. `mkdir` accepts mode, uid and gid.
parameters {
  mode = "0755"
}

# For `nomad volume register`, in place of `plugin_id`:
# node_id   = "..."
# host_path = "/srv/data"
)";

constexpr std::string_view host_json = R"({
  "type": "host",
  "name": "data",
  "plugin_id": "mkdir",
  "constraint": [{"attribute": "${attr.kernel.name}", "value": "linux"}],
  "capability": [{"access_mode": "single-node-writer", "attachment_mode": "file-system"}],
  "parameters": {"mode": "0755"}
}
)";

constexpr std::string_view csi_hcl = R"(# A CSI volume: `nomad volume create volume.hcl`. Jobs request it by ID.
type      = "csi"
id        = "data"
name      = "data"
plugin_id = "storage"

capacity_min = "10GiB"
capacity_max = "20GiB"

# To start from a snapshot or from another volume, set its ID at the storage provider.
# snapshot_id = "..."
# clone_id    = "..."

# For `nomad volume register`: the provider's ID of an existing volume.
# external_id = "..."

# Add one block for each combination of modes that jobs may request.
capability {
  access_mode     = "single-node-writer"
  attachment_mode = "file-system"
}

mount_options {
  fs_type     = "ext4"
  mount_flags = ["noatime"]
}

# topology_request {
#   required {
#     topology { segments { zone = "a" } }
#   }
# }

# See the plugin's documentation for its parameters and secrets.
parameters {}
secrets {}
)";

constexpr std::string_view csi_json = R"({
  "type": "csi",
  "id": "data",
  "name": "data",
  "plugin_id": "storage",
  "capacity_min": "10GiB",
  "capacity_max": "20GiB",
  "capability": [{"access_mode": "single-node-writer", "attachment_mode": "file-system"}],
  "mount_options": {"fs_type": "ext4", "mount_flags": ["noatime"]}
}
)";

}  // namespace

std::expected<Spec, std::string> read_spec(std::string bytes, const std::string& path) {
  const hcl::ParseResult parsed = hcl::parse_any(path, std::move(bytes), {.dialect = hcl::Dialect::hcl1});
  if (!parsed.ok()) return std::unexpected("Error parsing the volume type: " + hcl::one_line(parsed.diagnostics));
  hcl::Diagnostics out;
  core::jobspec::BodyReader reader({spec_keys, core::jobspec::job_forms()}, out);
  Spec spec;
  spec.volume = reader.read_as<CommonKeys, HostKeys, CsiKeys>(*parsed.file.body, std::make_shared<hcl::EvalContext>());
  const std::string type = core::base::lower_case(text(spec.volume, "Type"));
  spec.is_host = type == "host";
  convert_sizes(*parsed.file.body, spec, out);
  if (hcl::has_errors(out)) return std::unexpected("Error decoding the volume definition: " + hcl::one_line(out));
  if (!spec.is_host && type != "csi") return std::unexpected("Error unknown volume type: " + type);

  if (Json* const wanted = spec.volume.get_object().if_contains("RequestedTopologies");
      wanted != nullptr && wanted->is_object())
    for (auto& list : wanted->get_object()) list.value() = topologies_of(list.value());
  return spec;
}

std::string_view example_spec(bool is_host, bool json) {
  if (is_host) return json ? host_json : host_hcl;
  return json ? csi_json : csi_hcl;
}

}  // namespace agent::cli::volumes
