// Implements the `nomad volume` commands create, register, delete, deregister, detach and init.
#include <fmt/format.h>
#include "agent/cli/confirm.hpp"
#include "agent/cli/example_file.hpp"
#include "agent/cli/files.hpp"
#include "agent/cli/lookup.hpp"
#include "agent/cli/volumes/arguments.hpp"
#include "agent/cli/volumes/commands.hpp"
#include "agent/cli/volumes/spec.hpp"

namespace agent::cli::volumes {
namespace {

/// Parses the flags that `create` and `register` share, and reads the file. Returns the exit code on error.
std::expected<Spec, int> spec_of(Call& call) {
  std::string id;
  bool policy_override = false;
  call.flags.add("id", id, "Update the host volume with this ID.", "id");
  call.flags.add("policy-override", policy_override, "Override Sentinel policies (Nomad Enterprise). Has no effect.");
  if (!call.parse_one("<input>")) return std::unexpected(call.exit());
  auto bytes = read_input(call.io(), call.args[0]);
  if (!bytes) return std::unexpected(call.fail("Failed to read file: " + bytes.error()));
  auto spec = read_spec(std::move(*bytes), call.args[0] == "-" ? "stdin" : call.args[0]);
  if (!spec) return std::unexpected(call.fail(spec.error()));
  if (const std::string own = text(spec->volume, "Namespace"); !own.empty()) call.api().options().name_space = own;
  if (!spec->is_host && text(spec->volume, "ID").empty())
    return std::unexpected(call.fail("Error decoding the volume definition: missing volume id"));
  if (spec->is_host && !id.empty()) {
    const auto whole = find_id(call, host_volumes, id, "Could not update existing volume");
    if (!whole) return std::unexpected(call.fail(whole.error()));
    spec->volume.get_object()["ID"] = *whole;
  }
  return std::move(*spec);
}

/// Submits the volume and returns the stored version.
std::expected<Json, ApiError> submit(Call& call, const Spec& spec, bool creates) {
  Json body = boost::json::object();
  if (spec.is_host)
    body.get_object()["Volume"] = spec.volume;
  else
    body.get_object()["Volumes"].emplace_array().push_back(spec.volume);
  const std::string path = spec.is_host ? host_volumes.path_of(creates ? "create" : "register")
                                        : csi_volumes.path_of(text(spec.volume, "ID")) + (creates ? "/create" : "");
  auto answer = call.api().put(path, {}, &body);
  if (!answer) return answer;
  if (const std::string warnings = text(*answer, "Warnings"); !warnings.empty())
    call.output("Volume Warnings:\n" + warnings + "\n");
  const auto several = items(*answer, "Volumes");
  return several.empty() ? at(*answer, "Volume") : several.front();
}

int wait_until_ready(Call& call, Json volume, const Style& style) {
  const auto line = [&](const std::string& words) {
    return fmt::format("==> {}: {}", format_time(call.io().now()), words);
  };
  const std::string id = text(volume, "ID");
  call.output(line(fmt::format("Monitoring volume {}...", quoted(style.id(id)))));
  while (text(volume, "State") == "pending") {
    auto newer = call.api().get(host_volumes.path_of(id),
                                {{"index", std::to_string(number(volume, "ModifyIndex"))}, {"wait", "5s"}});
    if (!newer) return call.fail(line(newer.error().text));
    volume = std::move(*newer);
  }
  const std::string outcome = line(fmt::format("Volume {} {}", quoted(text(volume, "Name")), text(volume, "State")));
  if (text(volume, "State") != "ready") return call.fail(outcome);
  // The token may lack the right to read nodes.
  const std::string node_id = text(volume, "NodeID");
  const auto node = call.api().get("/v1/node/" + url_escaped(node_id));
  call.output(line(fmt::format("Volume placed on node {}{}", quoted(style.id(node_id)),
                               node ? " (" + text(*node, "Name") + ")" : "")));
  call.output(outcome);
  return 0;
}

}  // namespace

int volume_create(Call& call) {
  bool detach = false;
  bool verbose = false;
  call.flags.add("detach", detach, "Do not wait until a host volume is ready.");
  call.flags.add("verbose", verbose, "Show full IDs.");
  const auto spec = spec_of(call);
  if (!spec) return spec.error();
  const auto volume = submit(call, *spec, true);
  if (!volume) return call.fail("Error creating volume: " + volume.error().text);
  if (!spec->is_host) {
    call.output(fmt::format("Created external volume {} with ID {}", text(*volume, "ExternalID"), text(*volume, "ID")));
    return 0;
  }
  // Print this even if the volume is already ready, so that scripts always see the same lines.
  call.output(fmt::format("{}Created host volume {} with ID {}", detach ? "" : "==> ", text(*volume, "Name"),
                          text(*volume, "ID")));
  return detach ? 0 : wait_until_ready(call, *volume, call.style(verbose));
}

int volume_register(Call& call) {
  const auto spec = spec_of(call);
  if (!spec) return spec.error();
  if (spec->is_host && text(spec->volume, "NodeID").empty()) return call.fail("Node ID is required for registering");
  const auto volume = submit(call, *spec, false);
  if (!volume) return call.fail("Error registering volume: " + volume.error().text);
  call.output(spec->is_host
                  ? fmt::format("Registered host volume {} with ID {}", text(*volume, "Name"), text(*volume, "ID"))
                  : fmt::format("Volume {} registered", quoted(text(*volume, "ID"))));
  return 0;
}

int volume_delete(Call& call) {
  std::string type = "csi";
  bool force = false;
  Secrets secrets(call);
  call.flags.add("type", type, "The type of the volume: csi (the default) or host.", "type");
  call.flags.add("force", force, "Remove a host volume from the cluster state even if its node is unreachable.");
  if (!call.parse_one("<vol id>")) return call.exit();
  if (type != "csi" && type != "host") return call.fail("No such volume type " + quoted(type));
  if (!secrets.send(call)) return 1;
  const bool is_host = type == "host";
  std::expected<std::string, std::string> id = call.args[0];
  if (!is_host || id->size() != full_id_length)
    id = find_id(call, is_host ? host_volumes : csi_volumes, call.args[0],
                 fmt::format("Could not find existing {} volume to delete", is_host ? "host" : "CSI"));
  if (!id) return call.fail(id.error());
  const auto done = is_host ? call.api().remove(host_volumes.path_of(*id), {{"force", force ? "true" : "false"}})
                            : call.api().remove(csi_volumes.path_of(*id) + "/delete");
  if (!done) return call.fail("Error deleting volume: " + done.error().text);
  call.output(fmt::format("Successfully deleted volume {}!", quoted(*id)));
  return 0;
}

int volume_deregister(Call& call) {
  bool force = false;
  call.flags.add("force", force,
                 "Drop the claims of terminal allocations without detaching the volume. Asks for confirmation.");
  if (!call.parse_one("<id>")) return call.exit();
  const auto id = find_id(call, csi_volumes, call.args[0], "Error listing volumes");
  if (!id) return call.fail(id.error());
  if (force)
    if (const auto code =
            refused(call, fmt::format("Are you sure you want to force deregister volume {}? [y/N]", quoted(*id)),
                    "Cancelling volume deregister", "`echo y |`"))
      return *code;
  const auto done = call.api().remove(csi_volumes.path_of(*id), {{"force", force ? "true" : "false"}});
  if (!done) return call.fail("Error deregistering volume: " + done.error().text);
  call.output(fmt::format("Successfully deregistered volume {}!", quoted(*id)));
  return 0;
}

int volume_detach(Call& call) {
  if (!call.parse()) return call.exit();
  if (call.args.size() != 2) return call.usage("This command takes two arguments: <vol id> <node id>");
  // A full node ID is used without a lookup, because the node may have been garbage collected.
  const auto node = call.args[1].size() == full_id_length ? call.args[1] : find_node(call, call.args[1]);
  if (!node) return node.error();
  const auto id = find_id(call, csi_volumes, call.args[0], "Error listing volumes");
  if (!id) return call.fail(id.error());
  const auto done = call.api().remove(csi_volumes.path_of(*id) + "/detach", {{"node", *node}});
  return done ? 0 : call.fail("Error detaching volume: " + done.error().text);
}

int volume_init(Call& call) {
  std::string type = "csi";
  bool json = false;
  call.flags.add("type", type, "The type of the volume: csi (the default) or host.", "type");
  call.flags.add("json", json, "Write JSON rather than HCL.");
  if (!call.parse()) return call.exit();
  if (call.args.size() > 1) return call.usage("This command takes no arguments or one: <filename>");
  if (type != "csi" && type != "host") return call.fail("No such volume type " + quoted(type));
  const std::string path = !call.args.empty() ? call.args[0] : json ? "volume.json" : "volume.hcl";
  return write_example(call, "volume specification", path, example_spec(type == "host", json));
}

}  // namespace agent::cli::volumes
