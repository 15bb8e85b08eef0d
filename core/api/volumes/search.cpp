#include "core/api/volumes/search.hpp"

#include "core/state/csi_plugins.hpp"

namespace core::api::volumes {
namespace {

template <class Of>
std::vector<Found> find_rows(const Call& call, acl::NamespaceCapability needed) {
  std::vector<Found> out;
  call.state().rows<Of>(call.namespace_() == "*" ? "" : state::pair_key(call.namespace_(), ""), [&](const auto& row) {
    if (call.may(needed, row->namespace_)) out.push_back({row->namespace_, row->id, row->name});
    return true;
  });
  return out;
}

}  // namespace

std::vector<Found> find_host_volumes(const Call& call) {
  return find_rows<state::HostVolumes>(call, "host-volume-read");
}

std::vector<Found> find_csi_volumes(const Call& call) { return find_rows<state::CsiVolumes>(call, "csi-list-volume"); }

std::vector<Found> find_plugins(const Call& call) {
  std::vector<Found> out;
  for (const auto& [id, plugin] : state::csi_plugins(call.state())) out.push_back({"", id, id});
  return out;
}

std::optional<bool> may_search(const Call& call, std::string_view context) {
  if (context == "host_volumes") return call.may("host-volume-read", call.namespace_());
  if (context == "volumes") return call.may("csi-list-volume", call.namespace_());
  if (context == "plugins") return call.identity.rights->on_plugins().may("list");
  return std::nullopt;
}

}  // namespace core::api::volumes
