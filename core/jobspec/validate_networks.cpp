// Validates the networks, ports and volumes of groups and tasks.
#include <map>

#include <fmt/format.h>
#include <re2/re2.h>

#include "core/jobspec/checks.hpp"
#include "core/jobspec/validate.hpp"

namespace core::jobspec::checks {
namespace {

constexpr std::int32_t highest_port = 65535;

// Validates ports and detects duplicate labels and static ports. Labels in a legacy task network are scoped to the
// task, but must not repeat a group label. A static port must be unique per host network across the group and its
// tasks.
class Ports {
 public:
  explicit Ports(Errors& out) : out_(out) {}

  void add_group(const model::NetworkResource& network) {
    const bool host = network.mode.empty() || network.mode == "host";
    each(network, [&](const model::Port& port, bool is_static) {
      if (!labels_.emplace(port.label, "taskgroup network").second) in_use(port);
      if (port.ignore_collision && !host)
        out_.push_back(fmt::format("Port \"{}\" collision may not be ignored on non-host network mode \"{}\"",
                                   port.label, network.mode));
      check(port, "taskgroup network", is_static);
    });
  }
  void add_task(const model::NetworkResource& network, const std::string& task) {
    each(network, [&](const model::Port& port, bool is_static) {
      if (labels_.contains(port.label)) in_use(port);
      check(port, task, is_static);
    });
  }

 private:
  template <class Visit>
  static void each(const model::NetworkResource& network, const Visit& visit) {
    for (const model::Port& port : network.reserved_ports) visit(port, true);
    for (const model::Port& port : network.dynamic_ports) visit(port, false);
  }

  void in_use(const model::Port& port) {
    out_.push_back(fmt::format("Port label {} already in use by {}", port.label, labels_.at(port.label)));
  }

  void check(const model::Port& port, const std::string& owner, bool is_static) {
    if (port.label.empty()) out_.emplace_back("A port needs a label");
    if (port.to > highest_port || port.to < -1)
      out_.push_back(fmt::format("Port \"{}\" cannot be mapped to a port ({}) greater than {} or less than -1",
                                 port.label, port.to, highest_port));
    if (!is_static) return;
    if (port.value <= 0 || port.value > highest_port) {
      out_.push_back(fmt::format("Port \"{}\" must have a static port between 1 and {}; got {}", port.label,
                                 highest_port, port.value));
      return;
    }
    const auto [number, free] = numbers_.emplace(std::pair{port.host_network, port.value}, owner + ":" + port.label);
    if (!free && !port.ignore_collision)
      out_.push_back(fmt::format("Static port {} already reserved by {}", port.value, number->second));
  }

  Errors& out_;
  std::map<std::string, std::string> labels_;
  std::map<std::pair<std::string, std::int32_t>, std::string> numbers_;
};

// Keys and values must not contain semicolons, because CNI_ARGS uses semicolons to separate its "key=value" pairs.
void check_cni(const model::NetworkResource& network, Errors& out) {
  if (!network.cni) return;
  for (const auto& [key, value] : network.cni->args) {
    if (key.contains(';')) out.push_back(fmt::format("invalid ';' character in CNI arg key \"{}\"", key));
    if (value.contains(';')) out.push_back(fmt::format("invalid ';' character in CNI arg value \"{}\"", value));
  }
}

void check_host_volume(const model::VolumeRequest& volume, Errors& out) {
  if (volume.mount_options) out.emplace_back("host volumes cannot have mount options");
  if (volume.access_mode == "single-node-reader-only" && !volume.read_only)
    out.push_back(fmt::format("{} volumes must be read-only", volume.access_mode));
  else if (!volume.access_mode.empty() && !volume.access_mode.starts_with("single-node-"))
    out.push_back(fmt::format("host volumes cannot be mounted with {} access mode", volume.access_mode));
}

void check_csi_volume(const model::VolumeRequest& volume, std::int32_t count, Errors& out) {
  const std::string& mode = volume.access_mode;
  const bool several = count > 1 && !volume.per_alloc;
  if (volume.attachment_mode.empty()) out.emplace_back("CSI volumes must have an attachment mode");
  if (volume.attachment_mode == "block-device" && volume.mount_options)
    out.emplace_back("block devices cannot have mount options");
  if (mode.empty()) out.emplace_back("CSI volumes must have an access mode");
  if (mode.ends_with("-reader-only") && !volume.read_only)
    out.push_back(fmt::format("{} volumes must be read-only", mode));
  if (several && (mode == "single-node-reader-only" || mode == "single-node-writer"))
    out.push_back(fmt::format("volume with {} access mode allows only one reader or writer", mode));
  if (several && mode == "multi-node-single-writer" && !volume.read_only)
    out.push_back(fmt::format("volume with {} access mode allows only one writer", mode));
}

}  // namespace

void networks(const model::TaskGroup& group, Errors& out) {
  static const RE2 mode("none|bridge|host|cni/.+|");
  Errors inner;
  if (group.networks.size() > 1)
    inner.push_back(fmt::format("Only one network block may be given; found {}", group.networks.size()));
  Ports ports(inner);
  for (const model::NetworkResource& network : group.networks) {
    if (!network.mode.contains("${") && !RE2::FullMatch(network.mode, mode))
      inner.push_back(fmt::format("Invalid network mode \"{}\"", network.mode));
    if (!network.hostname.empty() && (network.mode.empty() || network.mode == "host"))
      inner.emplace_back("hostname is not allowed in host network mode");
    check_cni(network, inner);
    ports.add_group(network);
  }
  for (const model::Task& task : group.tasks)
    if (task.resources)
      for (const model::NetworkResource& network : task.resources->networks) ports.add_task(network, task.name);
  nest(out, "Task group network", inner);
}

void volumes(const model::TaskGroup& group, const model::Job& job, Errors& out) {
  for (const auto& [name, volume] : group.volumes) {
    Errors inner;
    if (volume.source.empty()) inner.emplace_back("volume has an empty source");
    if (volume.per_alloc && job.is_per_node())
      inner.emplace_back("volume cannot be per_alloc for system or sysbatch jobs");
    if (volume.per_alloc && group.update && group.update->canary > 0)
      inner.emplace_back("volume cannot be per_alloc when canaries are in use");
    if (volume.per_alloc && volume.sticky) inner.emplace_back("volume cannot be per_alloc and sticky at the same time");
    if (volume.type == "host")
      check_host_volume(volume, inner);
    else if (volume.type == "csi")
      check_csi_volume(volume, group.count.value_or(1), inner);
    else
      inner.push_back(fmt::format("volume has unrecognized type {}", volume.type));
    if (!inner.empty())
      out.push_back(fmt::format("Task group volume validation for {} failed: {}", name, multi_error(inner)));
  }
}

}  // namespace core::jobspec::checks
