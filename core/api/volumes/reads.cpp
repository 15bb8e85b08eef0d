// Routes that read volumes, claims and plugins.
#include <fmt/format.h>
#include <algorithm>
#include <set>
#include "core/api/overview/tested_causes.hpp"
#include "core/api/shapes.hpp"
#include "core/api/volumes/routes.hpp"
#include "core/api/volumes/shapes.hpp"
#include "core/api/volumes/steps.hpp"
#include "core/model/volume_use.hpp"
#include "core/state/watch.hpp"

namespace core::api::volumes {
namespace {

namespace json = boost::json;
using state::Table;

bool fits_query(const Call& call, std::string_view parameter, const std::string& value) {
  const std::string wanted = call.query.get(parameter);
  return wanted.empty() || wanted == value;
}

Outcome read_tables(const Call& call, std::initializer_list<Table> tables, const std::function<Answer()>& make) {
  std::uint64_t index = 0;
  std::vector<state::Touched> watched;
  for (const Table table : tables) {
    index = std::max(index, index_of(call, table));
    watched.push_back(everything(table));
  }
  return read(call, index, std::move(watched), make);
}

/// Returns a page of the rows that are visible to the caller and satisfy the predicate `wanted`.
template <class Of, class Wanted, class Show>
Answer page_of(const Call& call, const Wanted& wanted, const Show& show) {
  auto page = Page::of(call);
  if (!page) return page.error();
  call.state().rows<Of>("", [&](const auto& row) {
    if (!call.is_listed(row->namespace_) || !wanted(*row)) return true;
    return page->add(*row, {row->namespace_, row->id}, row->create_index,
                     [&show, row] { return json::value(show(*row)); });
  });
  return page->answer(call);
}

Outcome list_unknown_host_volumes(Call& call) {
  return read_tables(call, {Table::host_volumes, Table::nodes}, [&] {
    json::array rows;
    for (const auto& [node, volume] : unknown_host_volumes(call))
      if (fits_query(call, "node_id", node->id) && fits_query(call, "node_pool", node->node_pool))
        rows.push_back(json::object{{"ID", volume->id},
                                    {"Name", volume->name},
                                    {"NodeID", node->id},
                                    {"NodeName", node->name},
                                    {"HostPath", volume->path},
                                    {"State", "unknown"}});
    return json_answer(call, std::move(rows));
  });
}

Outcome list_host_volumes(Call& call) {
  if (call.query.flag("unknown")) return list_unknown_host_volumes(call);
  call.shows = acl::NamespaceCapability("host-volume-read");
  const std::string start = call.query.get("prefix");
  const auto wanted = [&](const model::DynamicHostVolume& volume) {
    return call.may("host-volume-read", volume.namespace_) &&
           (volume.id.starts_with(start) || volume.name.starts_with(start)) &&
           fits_query(call, "node_id", volume.node_id) && fits_query(call, "node_pool", volume.node_pool);
  };
  return read_tables(call, {Table::host_volumes}, [&] {
    return page_of<state::HostVolumes>(call, wanted, [](const auto& volume) { return volume_stub(volume); });
  });
}

Outcome list_csi_volumes(Call& call) {
  call.shows = acl::NamespaceCapability("csi-list-volume");
  if (!call.may(call.shows, call.namespace_())) return denied_without(call.shows.name(), call.namespace_());
  const std::string node_id = call.query.get("node_id");
  const auto wanted = [&](const model::CsiVolume& volume) {
    if (!call.query.has("type")) return false;  // as in Nomad, the list is empty without `type`
    const auto is_on_node = [&](const auto& claim) { return claim.second.node_id == node_id; };
    return volume.id.starts_with(call.query.get("prefix")) && fits_query(call, "plugin_id", volume.plugin_id) &&
           (node_id.empty() || std::ranges::any_of(volume.claims, is_on_node));
  };
  return read_tables(call, {Table::csi_volumes, Table::nodes, Table::jobs, Table::job_summaries}, [&] {
    auto plugins = state::csi_plugins(call.state());
    return page_of<state::CsiVolumes>(
        call, wanted, [&](const auto& volume) { return volume_stub(volume, plugins[volume.plugin_id]); });
  });
}

void add_allocation(const model::Allocation& alloc, json::object& to) {
  json::value& list = to["Allocations"];
  if (!list.is_array()) list.emplace_array();
  list.get_array().push_back(alloc_stub(alloc, false, true));
}

}  // namespace

Outcome list_volumes(Call& call) {
  const std::string type = call.query.get("type");
  if (type == "host") return list_host_volumes(call);
  if (type == "csi" || type.empty()) return list_csi_volumes(call);
  return failure(404, fmt::format("invalid volume type \"{}\": must be csi or host", type));
}

Outcome list_claims(Call& call) {
  const auto wanted = [&](const model::HostVolumeClaim& claim) {
    return !claim.released && claim.id.starts_with(id_prefix(call)) && fits_query(call, "job_id", claim.job_id) &&
           fits_query(call, "task_group", claim.task_group_name) && fits_query(call, "volume_name", claim.volume_name);
  };
  return read_tables(call, {Table::host_volume_claims}, [&] {
    return page_of<state::HostVolumeClaims>(call, wanted, [](const auto& claim) { return describe::to_json(claim); });
  });
}

Outcome host_read(Call& call) {
  const std::string key = state::pair_key(call.namespace_(), call.id);
  const auto volume = call.state().row<state::HostVolumes>(key);
  const std::uint64_t index = volume != nullptr ? std::max(volume->modify_index, index_of(call, Table::allocs))
                                                : index_of(call, Table::host_volumes);
  std::vector<state::Touched> watched{state::watch::row<state::HostVolumes>(key)};
  if (volume != nullptr) watched.push_back(state::watch::node_allocs(volume->node_id));
  return read(call, index, std::move(watched), [&] {
    if (volume == nullptr) return failure(404, "volume not found");
    json::object out = volume_json(*volume);
    call.state().allocs_of_node(volume->node_id, [&](const auto& alloc) {
      if (!alloc->client_terminal() && alloc->namespace_ == volume->namespace_ &&
          model::volume_uses(*alloc, "host").contains(volume->name))
        add_allocation(*alloc, out);
      return true;
    });
    return json_answer(call, out);
  });
}

Outcome csi_read(Call& call) {
  return read_tables(call, {Table::csi_volumes, Table::nodes, Table::jobs, Table::job_summaries, Table::allocs}, [&] {
    const auto volume = call.state().row<state::CsiVolumes>(state::pair_key(call.namespace_(), call.id));
    if (volume == nullptr) return failure(404, "volume not found");
    json::object out = volume_json(*volume, state::csi_plugins(call.state())[volume->plugin_id]);
    for (const auto& [alloc_id, claim] : volume->claims)
      if (const auto alloc = call.state().alloc(alloc_id)) add_allocation(*alloc, out);
    return json_answer(call, out);
  });
}

Outcome list_plugins(Call& call) {
  const bool wants_csi = call.query.get("type") == "csi";  // "csi" is the only plugin type
  if (wants_csi && !call.identity.rights->on_plugins().may("list")) return denied_without("plugin:list");
  return read_tables(call, {Table::nodes, Table::jobs, Table::job_summaries}, [&] {
    json::array out;
    for (const auto& [id, plugin] : state::csi_plugins(call.state()))
      if (wants_csi && id.starts_with(call.query.get("prefix"))) out.push_back(plugin_stub(plugin));
    return json_answer(call, out);
  });
}

Outcome plugin_read(Call& call) {
  if (!may_read_plugins(call)) return denied_without("plugin:read");
  return read_tables(call, {Table::nodes, Table::jobs, Table::job_summaries, Table::allocs}, [&] {
    const auto plugin = state::csi_plugin(call.state(), call.id);
    if (!plugin) return failure(404, "plugin not found");
    json::object out = plugin_json(*plugin);
    std::set<std::string> alloc_ids;
    for (const auto* instances : {&plugin->controllers, &plugin->nodes})
      for (const auto& [node_id, info] : instances->by_node) alloc_ids.insert(info->alloc_id);
    for (const std::string& id : alloc_ids)
      if (const auto alloc = call.state().alloc(id);
          alloc != nullptr && call.is_listed(alloc->namespace_) && call.may("read-job", alloc->namespace_))
        add_allocation(*alloc, out);
    return json_answer(call, out);
  });
}

}  // namespace core::api::volumes
