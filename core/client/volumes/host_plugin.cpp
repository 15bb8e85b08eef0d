#include "core/client/volumes/host_plugin.hpp"

#include <fmt/format.h>
#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>
#include <charconv>
#include "core/describe/json.hpp"

namespace core::client {

/// The output of any plugin operation.
struct PluginOutput {
  std::string version;
  std::string path;
  std::int64_t bytes = 0;
  std::string error;
};
BOOST_DESCRIBE_STRUCT(PluginOutput, (), (version, path, bytes, error))

namespace {

using wire::rpc::VolumeOperation;

std::expected<PluginOutput, std::string> plugin_output(const world::ProgramRan& ran) {
  boost::system::error_code error;
  const auto output = describe::from_json<PluginOutput>(boost::json::parse(ran.output, error));
  if (!ran.error.empty()) return std::unexpected(ran.error);
  if (ran.exit_code != 0)
    return std::unexpected(
        fmt::format("exit status {}{}", ran.exit_code, output && !output->error.empty() ? ": " + output->error : ""));
  if (error || !output)
    return std::unexpected("invalid JSON from the plugin: " + (error ? error.message() : output.error().text()));
  return *output;
}

world::RunProgram plugin_program(const VolumeSettings& settings, const std::string& plugin_id,
                                 const std::string& operation, Duration timeout) {
  return {.argv = {settings.plugin_dir + "/" + plugin_id, operation},
          .env = {{"DHV_OPERATION", operation}},
          .timeout = timeout,
          .output_limit = 64 << 10};
}

std::string mkdir_path(const VolumeSettings& settings, const model::DynamicHostVolume& volume) {
  return settings.host_volumes_dir + "/" + path_segment(volume.id);
}

std::expected<world::RunProgram, std::string> mkdir_program(const std::string& path,
                                                            const std::map<std::string, std::string>& parameters) {
  std::map<std::string, std::int64_t> values{{"mode", 0700}, {"uid", -1}, {"gid", -1}};
  for (const auto& [name, text] : parameters) {
    if (!values.contains(name)) return std::unexpected(fmt::format("unknown mkdir parameter: \"{}\"", name));
    const bool is_mode = name == "mode";
    std::int64_t& value = values[name];
    const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), value, is_mode ? 8 : 10);
    const bool is_in_range = is_mode ? value >= 0 && value <= 07777 : value >= -1 && value < 0xffff'ffffLL;
    if (error != std::errc{} || end != text.data() + text.size() || !is_in_range)
      return std::unexpected(fmt::format("invalid value for \"{}\": \"{}\" is not {}", name, text,
                                         is_mode ? "an octal file mode" : "a numeric ID"));
  }
  return volume_helper(
      {"mkdir", path, std::to_string(values["mode"]), std::to_string(values["uid"]), std::to_string(values["gid"])});
}

}  // namespace

world::RunProgram fingerprint_program(const VolumeSettings& settings, const std::string& plugin_id) {
  return plugin_program(settings, plugin_id, "fingerprint", 5s);
}

std::expected<std::string, std::string> read_fingerprint(const world::ProgramRan& ran) {
  const auto output = plugin_output(ran);
  if (!output) return std::unexpected(output.error());
  if (output->version.empty()) return std::unexpected("the plugin did not report a version");
  return output->version;
}

std::expected<world::RunProgram, std::string> host_volume_program(const VolumeSettings& settings,
                                                                  VolumeOperation operation,
                                                                  const model::DynamicHostVolume& volume) {
  if (operation == VolumeOperation::register_host_volume) return volume_helper({"stat", volume.host_path});
  const bool creates = operation == VolumeOperation::create_host_volume;
  if (volume.plugin_id == mkdir_plugin && !settings.host_volumes_dir.empty())
    return creates ? mkdir_program(mkdir_path(settings, volume), volume.parameters)
                   : volume_helper({"remove", mkdir_path(settings, volume)});
  if (settings.plugin_dir.empty() || volume.plugin_id.contains('/'))
    return std::unexpected(fmt::format("no such plugin: \"{}\"", volume.plugin_id));

  world::RunProgram out = plugin_program(settings, volume.plugin_id, creates ? "create" : "delete", 1min);
  out.env.insert({{"DHV_VOLUMES_DIR", settings.host_volumes_dir},
                  {"DHV_PLUGIN_DIR", settings.plugin_dir},
                  {"DHV_NAMESPACE", volume.namespace_},
                  {"DHV_VOLUME_NAME", volume.name},
                  {"DHV_VOLUME_ID", volume.id},
                  {"DHV_NODE_ID", volume.node_id},
                  {"DHV_NODE_POOL", volume.node_pool},
                  {"DHV_PARAMETERS", boost::json::serialize(describe::to_json(volume.parameters))}});
  if (creates) {
    out.env["DHV_CAPACITY_MIN_BYTES"] = std::to_string(volume.requested_capacity_min_bytes);
    out.env["DHV_CAPACITY_MAX_BYTES"] = std::to_string(volume.requested_capacity_max_bytes);
  } else {
    out.env["DHV_CREATED_PATH"] = volume.host_path;
  }
  return out;
}

std::string read_outcome(const VolumeSettings& settings, VolumeOperation operation, const world::ProgramRan& ran,
                         model::DynamicHostVolume& volume) {
  const wire::rpc::VolumeResult result = helper_result(ran);
  if (operation == VolumeOperation::register_host_volume)
    return result ? "" : fmt::format("could not verify host path for \"{}\": {}", volume.name, result.error());
  const bool creates = operation == VolumeOperation::create_host_volume;
  const auto failure = [&](const std::string& why) {
    return fmt::format("error {} volume \"{}\" with plugin \"{}\": {}", creates ? "creating" : "deleting", volume.id,
                       volume.plugin_id, why);
  };
  if (!creates && result) return {};
  if (volume.plugin_id == mkdir_plugin) {
    volume.host_path = mkdir_path(settings, volume);
    return result ? "" : failure(result.error());
  }
  const auto output = plugin_output(ran);
  if (!output) return failure(output.error());
  if (!output->path.starts_with('/'))
    return failure(fmt::format("the returned path \"{}\" is not absolute", output->path));
  volume.host_path = output->path;
  volume.capacity_bytes = output->bytes;
  return {};
}

}  // namespace core::client
