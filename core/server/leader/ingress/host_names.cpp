#include "core/server/leader/ingress/host_names.hpp"

#include <algorithm>

#include "core/base/text.hpp"
#include "core/model/host_tag.hpp"

namespace core::server::ingress {
namespace {

using model::host_tag;

constexpr std::size_t max_host_bytes = 64;  // lego puts the name into the certificate's common name

bool has_port(const model::TaskGroup& group, const std::string& label) {
  return std::ranges::any_of(group.networks, [&](const model::NetworkResource& network) {
    return std::ranges::count(network.dynamic_ports, label, &model::Port::label) > 0 ||
           std::ranges::count(network.reserved_ports, label, &model::Port::label) > 0;
  });
}

std::string_view defect_of(const model::TaskGroup& group, const model::Service& service, const std::string& name) {
  if (!is_host_name(name))
    return "it must be a DNS name like shop.example.com, of at most 64 ASCII characters, without a wildcard, port, "
           "path or runtime variable";
  if (service.provider != "nomad") return R"(the service needs provider = "nomad")";
  return has_port(group, service.port_label) ? "" : "the service's port must be a label in the group's network block";
}

}  // namespace

std::optional<std::string> host_in_tag(std::string_view tag) {
  return tag.starts_with(host_tag) ? std::optional(base::lower_case(tag.substr(host_tag.size()))) : std::nullopt;
}

bool is_host_name(std::string_view name) {
  const auto is_label = [](std::string_view label) {
    return !label.empty() && label.front() != '-' && label.back() != '-' &&
           label.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789-") == std::string_view::npos;
  };
  if (name.size() > max_host_bytes) return false;
  const auto labels = base::split(name, ".", base::EmptyParts::keep);
  return labels.size() > 1 && std::ranges::all_of(labels, is_label) && labels.back().front() >= 'a';
}

std::vector<DeclaredHost> declared_hosts(const model::Job& job) {
  std::vector<DeclaredHost> out;
  for (const model::TaskGroup& group : job.task_groups) {
    const auto add = [&](const model::Service& service) {
      for (const auto* const tags : {&service.tags, &service.canary_tags})
        for (const std::string& tag : *tags)
          if (const auto name = host_in_tag(tag))
            out.push_back({*name, service.name, defect_of(group, service, *name)});
    };
    std::ranges::for_each(group.services, add);
    for (const model::Task& task : group.tasks) std::ranges::for_each(task.services, add);
  }
  return out;
}

}  // namespace core::server::ingress
