#include "core/client/node/drivers.hpp"
#include "core/client/options.hpp"

#include <algorithm>

namespace core::client {

DriverSet::DriverSet(const Config& config) {
  for (const drivers::Row& row : drivers::rows()) {
    const std::string name(row.name);
    if (!may_use_driver(config.options, name)) continue;
    const auto plugin = config.plugins.find(name);
    drivers_.emplace(name, row.make({.plugin = plugin == config.plugins.end() ? boost::json::value() : plugin->second,
                                     .options = config.options,
                                     .chroot_env = config.chroot_env,
                                     .alloc_dir = config.alloc_dir,
                                     .node_name = config.node_name}));
  }
}

std::vector<world::Probe> DriverSet::probes() const {
  std::vector<world::Probe> all;
  for (const auto& [name, driver] : drivers_)
    for (world::Probe& probe : driver->probes()) all.push_back(std::move(probe));
  return all;
}

void DriverSet::begin(Now now, const world::HostFingerprinted& host, Judging judging, world::Effects& effects) {
  drivers::Out out = this->out(effects);
  for (const auto& [name, driver] : drivers_)
    if (driver->probes().empty() == (judging == Judging::by_the_host)) driver->begin(now, host, out);
}

void DriverSet::handle(Now now, const world::EngineAnswered& event, world::Effects& effects) {
  drivers::Out out = this->out(effects);
  for (const auto& [name, driver] : drivers_) driver->handle(now, event, out);
}

void DriverSet::handle(Now now, const world::ProgramRan& event, world::Effects& effects) {
  drivers::Out out = this->out(effects);
  for (const auto& [name, driver] : drivers_) driver->handle(now, event, out);
}

void DriverSet::wake(Now now, world::Effects& effects) {
  drivers::Out out = this->out(effects);
  for (const auto& [name, driver] : drivers_)
    if (driver->deadline() <= now.instant) driver->wake(now, out);
}

Instant DriverSet::deadline() const {
  Instant earliest = Instant::never();
  for (const auto& [name, driver] : drivers_) earliest = std::min(earliest, driver->deadline());
  return earliest;
}

drivers::Driver* DriverSet::find(const std::string& name) const {
  const auto found = drivers_.find(name);
  return found == drivers_.end() ? nullptr : found->second.get();
}

}  // namespace core::client
