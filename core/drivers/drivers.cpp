#include <algorithm>
#include <array>

#include "core/drivers/docker/docker.hpp"
#include "core/drivers/driver.hpp"
#include "core/drivers/exec/exec.hpp"
#include "core/drivers/java/java.hpp"
#include "core/drivers/podman/podman.hpp"
#include "core/drivers/qemu/qemu.hpp"
#include "core/drivers/raw_exec/raw_exec.hpp"

namespace core::drivers {
namespace {

template <class TaskConfig, class PluginConfig>
constexpr Row row(std::string_view name, Abilities abilities, std::unique_ptr<Driver> (*make)(const Setup&),
                  NetworkOptions (*network_options)(const boost::json::value&) = nullptr,
                  std::string_view plugin_name = {}) {
  return {
      name,       abilities, &describe::type_of<TaskConfig>, &describe::type_of<PluginConfig>, make, network_options,
      plugin_name};
}

constexpr std::array all{
    row<docker::TaskConfig, docker::PluginConfig>(
        "docker", {.files = Files::image, .mounts = true, .group_networks = true, .own_stop_signal = true},
        &docker::make, &docker::network_options),
    row<exec::TaskConfig, exec::PluginConfig>("exec", {.files = Files::root, .mounts = true, .default_user = "nobody"},
                                              &exec::make),
    row<java::TaskConfig, java::PluginConfig>("java", {.files = Files::root, .mounts = true, .default_user = "nobody"},
                                              &java::make),
    row<podman::TaskConfig, podman::PluginConfig>("podman",
                                                  {.files = Files::image, .mounts = true, .own_stop_signal = true},
                                                  &podman::make, &podman::network_options, "nomad-driver-podman"),
    // No memory limit, because QEMU needs memory of its own on top of the guest's.
    row<qemu::TaskConfig, qemu::PluginConfig>("qemu", {.files = Files::host, .limits_memory = false}, &qemu::make),
    row<raw_exec::TaskConfig, raw_exec::PluginConfig>(
        "raw_exec", {.files = Files::host, .limits_memory = false, .changes_user = true}, &raw_exec::make),
};

}  // namespace

std::span<const Row> rows() { return all; }

const Row* find_row(std::string_view driver) {
  const auto* const found = std::ranges::find(all, driver, &Row::name);
  return found == all.end() ? nullptr : found;
}

const Row* find_row_of_plugin(std::string_view label) {
  const auto* const found = std::ranges::find(all, label, &Row::plugin_name);
  return label.empty() || found == all.end() ? find_row(label) : found;
}

const Row* Rows::find(std::string_view driver) const {
  const auto found = external_.find(driver);
  return found == external_.end() ? find_row(driver) : &found->second;
}

void Rows::set(const std::string& driver, const Abilities& abilities) {
  auto& [name, row] = *external_.try_emplace(driver).first;
  row.name = name;
  row.abilities = abilities;
}

}  // namespace core::drivers
