#include "core/migration/adoptable.hpp"

#include <fmt/format.h>

namespace core::migration {

std::vector<std::string> obstacles_to_adoption(const model::TaskGroup& group) {
  std::vector<std::string> out;
  for (const auto& [name, volume] : group.volumes)
    if (volume.type == "csi")
      out.push_back(fmt::format("uses the CSI volume {}, which cannot be adopted", volume.source));
  for (const model::Task& task : group.tasks)
    if (task.csi_plugin_config)
      out.push_back(fmt::format("runs the CSI plugin {}, which cannot be adopted", task.name));
  return out;
}

}  // namespace core::migration
