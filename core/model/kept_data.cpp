#include "core/model/kept_data.hpp"

#include <algorithm>
#include <span>

#include <fmt/format.h>

#include "core/describe/loose_json.hpp"

namespace core::model {
namespace {

// These belong to the host, and are no data of a task.
constexpr std::string_view host_own_paths[] = {"/dev/",          "/proc/",   "/sys/",         "/run/",
                                               "/var/run/",      "/tmp/",    "/lib/modules/", "/etc/localtime/",
                                               "/etc/timezone/", "/etc/ssl/"};

// A block that appears once may be written without a list.
std::span<const boost::json::value> config_entries(const boost::json::value& config, std::string_view key) {
  const describe::LooseJson found(config, key);
  return found.value().is_array() || found.value().is_null() ? found.items() : std::span(&found.value(), 1);
}

bool is_task_data(const ConfigMount& mount) {
  const auto has_source = [&](std::string_view folder) { return (mount.source + "/").starts_with(folder); };
  if (mount.read_only || mount.source.empty()) return false;
  return mount.is_volume || (mount.is_host_path() && std::ranges::none_of(host_own_paths, has_source));
}

}  // namespace

bool ConfigMount::is_host_path() const {
  const bool is_interpolated = source.starts_with("${") && !source.substr(0, source.find('}')).ends_with("_DIR");
  return !is_volume && (source.starts_with('/') || source.find(":\\") == 1 || is_interpolated);
}

std::vector<ConfigMount> mounts_of(const Task& task) {
  using describe::LooseJson;
  std::vector<ConfigMount> out;
  const std::string driver = LooseJson(task.config, "volume_driver").text();
  for (const boost::json::value& volume : config_entries(task.config, "volumes")) {
    const std::string text = LooseJson(volume).text();
    const bool is_volume = !driver.empty() && !text.starts_with('/');
    const std::string options = "," + text.substr(text.rfind(':') + 1) + ",";
    out.push_back(
        {text.substr(0, text.find(':')), is_volume, is_volume && driver != "local", options.contains(",ro,")});
  }
  for (const char* const key : {"mount", "mounts"})
    for (const boost::json::value& entry : config_entries(task.config, key)) {
      const LooseJson mount(entry);
      if (mount["type"].text() == "tmpfs") continue;
      out.push_back({.source = mount["source"].text(),
                     .is_volume = mount["type"].text() != "bind",
                     .read_only = mount["readonly"].is_true() || mount["readonly"].text() == "true"});
    }
  if (std::string image = LooseJson(task.config, "image_path").text(); !image.empty())
    out.push_back({std::move(image)});
  return out;
}

std::set<KeptData> data_of(const TaskGroup& group) {
  using enum KeptData::Kind;
  std::set<KeptData> out;
  for (const auto& [name, volume] : group.volumes) {
    if (volume.read_only) continue;
    const bool is_guarded = volume.per_alloc || volume.sticky || volume.access_mode.ends_with("-single-writer") ||
                            volume.access_mode.ends_with("-multi-writer");
    out.insert(volume.type == "csi"
                   ? KeptData{remote_volume, fmt::format("the CSI volume \"{}\"", volume.source)}
                   : KeptData{host_volume, fmt::format("the host volume \"{}\"", volume.source), !is_guarded});
  }
  for (const Task& task : group.tasks)
    for (const ConfigMount& one : mounts_of(task)) {
      if (!is_task_data(one)) continue;
      const char* const noun = one.is_volume ? "container volume" : task.driver == "qemu" ? "disk image" : "bind mount";
      out.insert({one.is_remote ? remote_volume : mount, fmt::format("the {} \"{}\"", noun, one.source),
                  !one.source.contains("_ALLOC_")});
    }
  if (group.ephemeral_disk && group.ephemeral_disk->migrate)
    out.insert({migrating_disk, "its ephemeral disk"});
  else if (group.ephemeral_disk && group.ephemeral_disk->sticky)
    out.insert({sticky_disk, "its sticky disk"});
  return out;
}

}  // namespace core::model
