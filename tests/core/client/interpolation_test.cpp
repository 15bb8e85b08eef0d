// Every string field of a task group must be either interpolated or listed as not interpolated.
//
// A field counts as interpolated if the client behaves the same for a literal value and for a variable with that value,
// but differently when the variable has another value.
#include <algorithm>
#include <functional>

#include <gtest/gtest.h>
#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>

#include "core/describe/json.hpp"
#include "core/describe/text.hpp"
#include "tests/core/client/rig.hpp"

namespace tests {
namespace {

using namespace core;
using describe::Kind;

std::vector<std::string> fields_below(const std::string& block, const std::vector<std::string>& fields) {
  std::vector<std::string> out;
  for (const std::string& field : fields) out.push_back(block + field);
  return out;
}

std::vector<std::string> with_both_kinds_of_services(std::vector<std::string> fields,
                                                     const std::vector<std::string>& of_services) {
  for (const char* const block : {"services.", "tasks.services."})
    std::ranges::copy(fields_below(block, of_services), std::back_inserter(fields));
  return fields;
}

// The fields that Nomad 2.0 interpolates, plus a check's body and a change script.
std::vector<std::string> interpolated_fields() {
  return with_both_kinds_of_services({"meta",
                                      "networks.hostname",
                                      "networks.dns.servers",
                                      "networks.dns.searches",
                                      "networks.dns.options",
                                      "networks.cni.args",
                                      "tasks.config",
                                      "tasks.env",
                                      "tasks.meta",
                                      "tasks.artifacts.getter_source",
                                      "tasks.artifacts.getter_options",
                                      "tasks.artifacts.getter_headers",
                                      "tasks.artifacts.relative_dest",
                                      "tasks.templates.source_path",
                                      "tasks.templates.dest_path",
                                      "tasks.templates.change_script.command",
                                      "tasks.templates.change_script.args",
                                      "tasks.volume_mounts.volume",
                                      "tasks.volume_mounts.destination",
                                      "tasks.volume_mounts.propagation_mode"},
                                     {"name",
                                      "port_label",
                                      "address",
                                      "tags",
                                      "canary_tags",
                                      "meta",
                                      "canary_meta",
                                      "tagged_addresses",
                                      "checks.name",
                                      "checks.type",
                                      "checks.command",
                                      "checks.args",
                                      "checks.path",
                                      "checks.protocol",
                                      "checks.port_label",
                                      "checks.initial_status",
                                      "checks.notes",
                                      "checks.method",
                                      "checks.grpc_service",
                                      "checks.header",
                                      "checks.body"});
}

// Returns the fields that this test does not expect the client to interpolate. A name that ends in a dot stands for a
// whole block. This test does not cover `connect`, and the `env` of a secret is tested end to end. The scheduler
// resolves the references in constraints, affinities, spreads and host networks.
std::vector<std::string> other_fields() {
  return with_both_kinds_of_services(
      {"name",
       "update.",
       "migrate.",
       "constraints.",
       "scaling.",
       "restart_policy.",
       "reschedule_policy.",
       "affinities.",
       "spreads.",
       "consul.",
       "volumes.",
       "disconnect.",
       "networks.mode",
       "networks.device",
       "networks.cidr",
       "networks.ip",
       "networks.reserved_ports.",
       "networks.dynamic_ports.",
       "tasks.name",
       "tasks.driver",
       "tasks.user",
       "tasks.vault.",
       "tasks.constraints.",
       "tasks.affinities.",
       "tasks.resources.",
       "tasks.restart_policy.",
       "tasks.dispatch_payload.",
       "tasks.lifecycle.",
       "tasks.scaling_policies.",
       "tasks.kill_signal",
       "tasks.kind",
       "tasks.identity.",
       "tasks.identities.",
       "tasks.consul.",
       "tasks.secrets.",
       "tasks.csi_plugin_config.",
       "tasks.actions.",
       "tasks.schedule.",
       "tasks.artifacts.getter_mode",
       "tasks.volume_mounts.selinux_label",
       "tasks.templates.embedded_tmpl",
       "tasks.templates.change_mode",
       "tasks.templates.change_signal",
       "tasks.templates.perms",
       "tasks.templates.left_delim",
       "tasks.templates.right_delim"},
      {"address_mode", "connect", "task_name", "on_update", "provider", "identity.", "cluster", "kind",
       "checks.address_mode", "checks.advertise", "checks.tls_server_name", "checks.task_name", "checks.on_update"});
}

std::string path_of_field(const std::string& path, const describe::Field& field) {
  return (path.empty() ? "" : path + '.') + std::string(field.name);
}

void list_text_fields(const describe::Type& type, const std::string& path, std::vector<std::string>& out) {
  if (type.kind == Kind::text || type.kind == Kind::json) out.push_back(path);
  if (type.element != nullptr) list_text_fields(type.element(), path, out);
  for (const describe::Field& field : type.fields) list_text_fields(field.type(), path_of_field(path, field), out);
}

struct TextChange {
  std::string field;
  std::function<std::string(const std::string&)> change;

  void apply(boost::json::value& value) const {
    if (value.is_string()) value = change(std::string(value.get_string()));
    if (value.is_array())
      for (boost::json::value& item : value.get_array()) apply(item);
    if (value.is_object())
      for (auto& entry : value.get_object()) apply(entry.value());
  }

  // The const_cast is safe: the type tables return const pointers, but the task group that they point into is not
  // const.
  void apply(const describe::Type& type, const void* at, const std::string& path) const {
    if (at == nullptr) return;
    void* const place = const_cast<void*>(at);  // NOLINT(cppcoreguidelines-pro-type-const-cast)
    if (type.kind == Kind::json && path == field) apply(*static_cast<boost::json::value*>(place));
    if (type.kind == Kind::text && path == field)
      if (auto& text = *static_cast<std::string*>(place); !text.empty()) text = change(text);
    for (const describe::Field& one : type.fields) apply(one.type(), one.in(at), path_of_field(path, one));
    std::vector<const void*> items;
    if (type.kind == Kind::optional) items.push_back(type.get(at));
    for (std::size_t i = 0; type.kind == Kind::list && i < type.list_size(at); ++i)
      items.push_back(type.list_at(at, i));
    if (type.kind == Kind::map)
      type.map_each(at, &items, [](void* list, const void*, const void* value) {
        static_cast<std::vector<const void*>*>(list)->push_back(value);
      });
    for (const void* const item : items) apply(type.element(), item, path);
  }
};

constexpr const char* services_with_all_fields = R"([
  {"Name": "ours", "Provider": "nomad", "PortLabel": "http", "Tags": ["a"], "CanaryTags": ["b"],
   "Checks": [{"Name": "up", "Type": "http", "Path": "/up", "Protocol": "https", "PortLabel": "81", "Method": "PUT",
               "Header": {"Accept": ["all"]}, "Body": "hello", "Interval": 10000000000, "Timeout": 1000000000}]},
  {"Name": "theirs", "Provider": "consul", "PortLabel": "http", "Address": "10.1.1.1", "Tags": ["c"], "CanaryTags": ["d"],
   "Meta": {"m": "1"}, "CanaryMeta": {"m": "2"}, "TaggedAddresses": {"wan": "10.2.2.2"},
   "Checks": [{"Name": "web", "Type": "http", "Path": "/web", "Protocol": "https", "PortLabel": "82", "Method": "PUT",
               "Header": {"Accept": ["any"]}, "Body": "hi", "InitialStatus": "warning", "Notes": "a note",
               "Interval": 10000000000, "Timeout": 1000000000},
              {"Name": "rpc", "Type": "grpc", "GRPCService": "Shop", "Interval": 10000000000, "Timeout": 1000000000},
              {"Name": "run", "Type": "script", "Command": "/bin/check", "Args": ["-v"], "TaskName": "t",
               "Interval": 10000000000, "Timeout": 1000000000}]}])";

model::Job job_with_all_fields() {
  const std::string services = services_with_all_fields;
  const std::string group = R"({"Name": "front", "Meta": {"of_group": "g"},
    "Volumes": {"data": {"Name": "data", "Type": "host", "Source": "disk"}},
    "Networks": [{"Mode": "bridge", "Hostname": "till", "CNI": {"Args": {"IP": "172.26.64.9"}},
                  "DNS": {"Servers": ["10.0.0.53"], "Searches": ["lan"], "Options": ["ndots:2"]}}],
    "Services": )" + services +
                            R"(, "Tasks": [{"Name": "t", "Driver": "exec",
      "Config": {"command": "/bin/app", "args": ["-x"]}, "Env": {"COLOR": "blue"}, "Meta": {"of_task": "t"},
      "Artifacts": [{"GetterSource": "http://files/app", "GetterOptions": {"archive": "false"},
                     "GetterHeaders": {"Accept": "all"}, "RelativeDest": "local/app"}],
      "Templates": [{"SourcePath": "local/source", "DestPath": "local/out", "ChangeMode": "script",
                     "ChangeScript": {"Command": "/bin/reload", "Args": ["now"], "Timeout": 1000000000,
                                      "RunOnFirstRender": true}}],
      "VolumeMounts": [{"Volume": "data", "Destination": "/data", "PropagationMode": "host-to-task"}],
      "Services": )" + services +
                            "}]}";
  model::Job job = Rig::job_of({});
  job.task_groups[0] = describe::from_json<model::TaskGroup>(boost::json::parse(group)).value();
  return job;
}

template <class Effect>
void add_if(const world::Effect& effect, std::string& out) {
  if (const auto* const found = core::base::get_if<Effect>(&effect))
    out += boost::json::serialize(describe::to_json(*found)) + '\n';
}

// Returns all host and Consul requests of a client with this metadata, and the services it reports to the servers.
std::string client_behaviour(const model::Job& job, const std::map<std::string, std::string>& meta, bool is_canary) {
  client::Config config = Rig::default_config();
  config.meta = meta;
  config.consul.emplace();
  config.host_volumes["disk"] = {"disk", "/srv/disk"};
  Rig rig(config);
  rig.has_plugins_ = true;
  rig.http_bodies_ = {{"/v1/agent/self", R"({"Config": {"Version": "1.20.0"}})"},
                      {"/v1/agent/services", "{}"},
                      {"/v1/agent/checks", "{}"}};
  rig.files_[{"a1", "t/local/source"}] = "text";
  rig.run(1s);
  rig.place("a1", job);
  rig.placed("a1").allocated_resources.shared.ports = {{"http", 20001, 80, "10.0.0.9"}};
  rig.placed("a1").deployment_status.emplace().canary = is_canary;
  rig.run(12s);
  std::string out;
  for (const world::Effect& effect : rig.effects_seen_) {
    add_if<world::StartTask>(effect, out);
    add_if<world::WriteTaskFile>(effect, out);
    add_if<world::ChangeAllocFiles>(effect, out);
    add_if<world::FetchArtifact>(effect, out);
    add_if<world::RunProgram>(effect, out);
    add_if<world::CallHttp>(effect, out);
  }
  for (const model::ServiceInstance& instance : rig.told("a1").services) out += describe::text_of(instance) + '\n';
  return out;
}

TEST(Interpolation, EachTextFieldOfAGroupIsListedOnce) {
  std::vector<std::string> fields;
  list_text_fields(describe::type_of<model::TaskGroup>(), "", fields);
  std::vector<std::string> listed = interpolated_fields();
  std::ranges::copy(other_fields(), std::back_inserter(listed));
  const auto covers = [](const std::string& entry, const std::string& field) {
    return entry.ends_with('.') ? field.starts_with(entry) : field == entry;
  };
  for (const std::string& field : fields)
    EXPECT_EQ(std::ranges::count_if(listed, [&](const auto& entry) { return covers(entry, field); }), 1) << field;
  for (const std::string& entry : listed)
    EXPECT_TRUE(std::ranges::any_of(fields, [&](const auto& field) { return covers(entry, field); })) << entry;
}

TEST(Interpolation, AReferenceMeansItsValueInEachInterpolatedField) {
  const model::Job plain = job_with_all_fields();
  const std::string wanted[] = {client_behaviour(plain, {}, false), client_behaviour(plain, {}, true)};
  ASSERT_TRUE(wanted[0].contains("/bin/app")) << wanted[0];
  for (const std::string& field : interpolated_fields()) {
    std::map<std::string, std::string> values;
    std::map<std::string, std::string> others;
    const auto to_reference = [&](const std::string& value) {
      const std::string name = "v" + std::to_string(values.size());
      values[name] = value;
      others[name] = "other";
      return "${meta." + name + '}';
    };
    model::Job job = plain;
    TextChange{field, to_reference}.apply(describe::type_of<model::TaskGroup>(), job.task_groups.data(), "");
    const bool is_canary = field.contains("canary");
    EXPECT_EQ(client_behaviour(job, values, is_canary), wanted[is_canary ? 1 : 0]) << field;
    EXPECT_TRUE(client_behaviour(job, others, is_canary) != wanted[is_canary ? 1 : 0]) << field << " has no effect";
  }
}

}  // namespace
}  // namespace tests
