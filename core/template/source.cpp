#include "core/template/source.hpp"

#include <algorithm>
#include <array>
#include <utility>

#include <fmt/format.h>

namespace core::templates {
namespace {

/// consul-template's names for its Consul and Vault dependencies.
constexpr std::array<std::pair<std::string_view, std::string_view>, 23> labels{
    {{"caLeaf", "connect.caleaf"},
     {"caRoots", "connect.caroots"},
     {"connect", "health.connect"},
     {"datacenters", "catalog.datacenters"},
     {"exportedServices", "list.exportedServices"},
     {"importedServices", "list.importedServices"},
     {"key", "kv.block"},
     {"keyExists", "kv.get"},
     {"keyOrDefault", "kv.get"},
     {"ls", "kv.list"},
     {"node", "catalog.node"},
     {"nodeName", "catalog.node"},
     {"nodes", "catalog.nodes"},
     {"partitions", "list.partitions"},
     {"peerings", "list.peerings"},
     {"pkiCert", "vault.pki"},
     {"safeLs", "kv.list"},
     {"safeTree", "kv.list"},
     {"secret", "vault.read"},
     {"secrets", "vault.list"},
     {"service", "health.service"},
     {"services", "catalog.services"},
     {"tree", "kv.list"}}};

std::string label_of(const Dependency& one) {
  const auto* found = std::ranges::find(labels, one.function, [](const auto& label) { return label.first; });
  return std::string(found == labels.end() ? std::string_view(one.function) : found->second);
}

std::string or_else(const std::string& text, const char* instead) { return text.empty() ? instead : text; }

std::string_view place_of(const Dependency& one) {
  switch (one.kind) {
    case Dependency::Kind::file:
      return "files";
    case Dependency::Kind::nomad_service:
    case Dependency::Kind::nomad_services:
      return "Nomad services";
    case Dependency::Kind::nomad_variable:
    case Dependency::Kind::nomad_variables:
      return "Nomad variables";
    case Dependency::Kind::addresses:
      return "the host's network interfaces";
    case Dependency::Kind::consul:
      return "Consul";
    case Dependency::Kind::outside:
      return one.service;
  }
  return "";
}

}  // namespace

std::string Dependency::name() const {
  const auto with_region = region.empty() ? "" : "@" + region;
  const std::string_view filter = only_serving ? "|serving" : "";
  const auto scope = fmt::format("{}@{}.{}", subject, or_else(name_space, "default"), or_else(region, "global"));
  switch (kind) {
    case Kind::file:
      return fmt::format("file({})", subject);
    case Kind::nomad_service:
      return fmt::format("nomad.service({}{}{}{}{})", tag.empty() ? "" : tag + ".", subject, with_region, filter,
                         choose.empty() ? "" : ":" + choose);
    case Kind::nomad_services:
      return region.empty() && !only_serving ? "nomad.services"
                                             : fmt::format("nomad.services({}{})", with_region, filter);
    case Kind::nomad_variable:
      return fmt::format("nomad.var.{}({})", may_be_absent ? "get" : "block", scope);
    case Kind::nomad_variables:
      return fmt::format("nomad.var.list({})", scope);
    case Kind::addresses:
      return "sockaddr";
    case Kind::consul:
    case Kind::outside:
      return arguments.empty() ? label_of(*this) : fmt::format("{}({})", label_of(*this), fmt::join(arguments, "|"));
  }
  return function;
}

std::string Dependency::shown() const {
  if ((function == "service" || function == "connect") && !arguments.empty() && !arguments.front().contains('|'))
    return fmt::format("{}({}|passing)", label_of(*this), arguments.front());
  if (service != "Vault" || arguments.size() < 2) return name();
  if (function == "pkiCert") return fmt::format("vault.pki({})", arguments.front());
  // Show only 16 bits of a hash of the written data. This is enough to distinguish two writes, but not enough to
  // recover a password.
  std::uint32_t hash = 2166136261U;  // FNV-1a
  for (const char c : name()) hash = (hash ^ static_cast<unsigned char>(c)) * 16777619U;
  return fmt::format("vault.write({} -> {:04x})", arguments.front(), hash >> 16U);
}

std::expected<std::optional<Value>, std::string> Source::find(const Dependency& wanted) const {
  return std::unexpected(fmt::format("the function \"{}\" needs access to {}, which is not set up for this task",
                                     wanted.function, place_of(wanted)));
}

}  // namespace core::templates
