#include "core/api/volumes/search.hpp"

#include "core/api/costs.hpp"
#include "core/state/csi_plugins.hpp"
#include "core/state/shortlists.hpp"

namespace core::api::volumes {
namespace {

template <class Of>
std::vector<Found> find_rows(const Call& call, acl::NamespaceCapability needed) {
  std::vector<Found> out;
  call.state().rows<Of>(call.namespace_() == "*" ? "" : state::pair_key(call.namespace_(), ""), [&](const auto& row) {
    if (call.may(needed, row->namespace_)) out.push_back({row->namespace_, row->id, row->name});
    return spend_on_row(call.budget);
  });
  return out;
}

}  // namespace

std::vector<Found> find_host_volumes(const Call& call) {
  return find_rows<state::HostVolumes>(call, "host-volume-read");
}

std::vector<Found> find_csi_volumes(const Call& call) { return find_rows<state::CsiVolumes>(call, "csi-list-volume"); }

std::vector<Found> find_plugins(const Call& call) {
  constexpr std::uint64_t steps_of_a_source = 100;
  const state::Shortlists& lists = call.state().shortlists();
  if (!call.budget.spend(steps_of_a_source * (lists.csi_plugin_jobs().size() + lists.csi_plugin_nodes().size())))
    return {};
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
