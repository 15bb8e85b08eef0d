// Routes for namespaces, and their restrictions on jobs.
#include "core/api/namespaces/namespaces.hpp"

#include <algorithm>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "core/api/allocs/purged.hpp"
#include "core/api/call.hpp"
#include "core/api/jobs/spec.hpp"
#include "core/api/namespaces/other_regions.hpp"
#include "core/api/routes.hpp"
#include "core/base/glob.hpp"
#include "core/describe/json.hpp"
#include "core/state/watch.hpp"

namespace core::api {
namespace {

namespace json = boost::json;
namespace watch = state::watch;
using state::Table;

json::value namespace_json(const model::Namespace& namespace_) {
  json::value out = describe::to_json(namespace_);
  out.get_object()["Hash"] = content_hash(namespace_);
  return out;
}

bool allows(const std::vector<std::string>& enabled, const std::vector<std::string>& disabled,
            const std::string& name) {
  const bool is_enabled = enabled.empty() || std::ranges::find(enabled, name) != enabled.end();
  return is_enabled && std::ranges::find(disabled, name) == disabled.end();
}

bool matches_any(const std::vector<std::string>& patterns, std::string_view name) {
  return std::ranges::any_of(patterns, [&](std::string_view pattern) { return base::matches_glob(pattern, name); });
}

std::string not_allowed(std::string_view what, const std::vector<std::string>& names, std::string_view namespace_) {
  if (names.size() == 1)
    return fmt::format("used {} \"{}\" is not allowed in namespace \"{}\"", what, names[0], namespace_);
  return fmt::format("used {}s [\"{}\"] are not allowed in namespace \"{}\"", what, fmt::join(names, "\" \""),
                     namespace_);
}

std::string why_no_namespace(const model::Namespace& namespace_) {
  if (!is_plain_name(namespace_.name))
    return fmt::format("invalid name \"{}\". Must match regex ^[a-zA-Z0-9-]{{1,128}}$", namespace_.name);
  if (namespace_.description.size() > longest_description)
    return fmt::format("description longer than {}", longest_description);
  if (!namespace_.quota.empty()) return "quotas are a Nomad Enterprise feature and are not supported";
  if (const auto& pools = namespace_.node_pool_configuration)
    if (!pools->allowed.empty() && !pools->denied.empty())
      return "invalid node pool configuration: \"allowed\" and \"denied\" cannot both be set";
  return {};
}

/// Returns Nomad's error listing the objects that block deleting the namespace, or an empty string.
std::string uses_of(const Call& call, const std::string& name) {
  std::vector<std::string> errors;
  const auto add = [&](std::string_view what) {
    errors.push_back(fmt::format("namespace \"{}\" has {} in regions: [{}]", name, what, call.view.region()));
  };
  bool found = false;
  call.state().hot_jobs(name, "", [&](const auto& job) { return !(found = job->status != model::JobStatus::dead); });
  if (found) add("non-terminal jobs");
  found = false;
  call.state().hot_jobs(name, "", [&](const auto& job) {
    call.state().allocs_of_job(name, job->id, [&](const auto& alloc) {
      found = !alloc->client_terminal() && !is_of_purged_job(call.state(), *alloc);
      return !found;
    });
    return !found;
  });
  if (found) add("non-terminal allocations");
  found = false;
  call.state().rows<state::Variables>(state::pair_key(name, ""), [&](const auto&) { return !(found = true); });
  if (found) add("variables associated with it");
  found = false;
  call.state().rows<state::CsiVolumes>(state::pair_key(name, ""), [&](const auto&) { return !(found = true); });
  call.state().rows<state::HostVolumes>(state::pair_key(name, ""), [&](const auto&) { return !(found = true); });
  if (found) add("volumes associated with it");
  return errors.empty() ? "" : errors_text(errors);
}

std::optional<Answer> refused_deletion(const Call& call) {
  if (call.id == model::default_namespace) return failure(500, "can not delete default namespace");
  if (const std::string why = uses_of(call, call.id); !why.empty()) return failure(500, why);
  if (call.state().row<state::Namespaces>(call.id) == nullptr) return failure(500, "namespace not found");
  return std::nullopt;
}

Outcome delete_namespace_here(Call& call) {
  if (auto refused = refused_deletion(call)) return std::move(*refused);
  model::Namespace gone;
  gone.name = call.id;
  return Write{state::DeleteRows{{row_entry<state::NamespaceRecord>(std::move(gone))}, call.now.wall}, done()};
}

std::uint64_t index_of_namespaces(const Call& call) {
  return std::max<std::uint64_t>(1, call.state().table_index(Table::namespaces));
}

}  // namespace

void take_default_pool(const model::Namespace& namespace_, model::Job& job) {
  if (job.node_pool.empty() && namespace_.node_pool_configuration)
    job.node_pool = namespace_.node_pool_configuration->default_;
}

std::string refusal_of(const model::Job& job, const model::Namespace& namespace_) {
  if (const auto& pools = namespace_.node_pool_configuration) {
    const std::string pool(model::pool_named(job.node_pool));
    const bool is_default = pool == model::pool_named(pools->default_);
    if (!is_default &&
        ((!pools->allowed.empty() && !matches_any(pools->allowed, pool)) || matches_any(pools->denied, pool)))
      return fmt::format("job \"{}\" {} \"{}\" by namespace \"{}\"", job.id, pool_refusal, pool, namespace_.name);
  }
  if (!namespace_.capabilities) return {};
  const model::NamespaceCapabilities& may = *namespace_.capabilities;
  std::vector<std::string> drivers;
  std::vector<std::string> modes;
  for (const model::TaskGroup& group : job.task_groups) {
    for (const model::Task& task : group.tasks)
      if (!allows(may.enabled_task_drivers, may.disabled_task_drivers, task.driver)) drivers.push_back(task.driver);
    for (const model::NetworkResource& network : group.networks) {
      const std::string mode = network.mode.empty() ? "host" : network.mode;
      if (!allows(may.enabled_network_modes, may.disabled_network_modes, mode)) modes.push_back(mode);
    }
  }
  if (!drivers.empty()) return not_allowed("task driver", drivers, namespace_.name);
  return modes.empty() ? "" : not_allowed("group network mode", modes, namespace_.name);
}

Outcome namespaces_list(Call& call) {
  auto page = Page::of(call);
  if (!page) return page.error();
  return read(call, index_of_namespaces(call), {everything(Table::namespaces)}, [&] {
    for (const auto& [name, namespace_] : call.state().namespaces())
      if (name.starts_with(call.query.get("prefix")) && call.identity.rights->in_namespace(name).may_anything())
        page->add(*namespace_, name, namespace_->create_index, [namespace_] { return namespace_json(*namespace_); });
    return page->answer(call);
  });
}

Outcome namespace_read(Call& call) {
  if (!call.identity.rights->in_namespace(call.id).may_anything()) return denied_without("any capability", call.id);
  const auto found = call.state().find_namespace(call.id);
  const std::uint64_t index = found != nullptr ? found->modify_index : index_of_namespaces(call);
  return read(call, index, {watch::row<state::Namespaces>(call.id)}, [&] {
    return found != nullptr ? json_answer(call, namespace_json(*found)) : failure(404, "Namespace not found");
  });
}

Outcome namespace_write(Call& call) {
  const auto body = body_object(call.request);
  if (!body) return body.error();
  auto wanted = describe::from_json<model::Namespace>(*body);
  if (!wanted) return failure(400, wanted.error().text());
  if (!call.id.empty() && wanted->name != call.id) return failure(400, "Namespace name does not match request path");
  if (const std::string why = why_no_namespace(*wanted); !why.empty())
    return failure(500, fmt::format("Invalid namespace \"{}\": {}", wanted->name, why));
  return Write{state::PutRows{{row_entry<state::NamespaceRecord>(std::move(*wanted))}, call.now.wall}, done()};
}

Outcome namespace_delete(Call& call) {
  if (auto refused = refused_deletion(call)) return std::move(*refused);
  const std::string query = "?namespace=" + call.id;
  return delete_unless_used_elsewhere(
      call, {fmt::format("namespace \"{}\"", call.id),
             {{"non-terminal jobs", "/v1/jobs" + query + "&filter=Status!=dead"},
              {"non-terminal allocations",
               "/v1/allocations" + query + "&filter=ClientStatus==running+or+ClientStatus==pending"},
              {"variables associated with it", "/v1/vars" + query},
              {"volumes associated with it", "/v1/volumes" + query + "&type=csi"},
              {"volumes associated with it", "/v1/volumes" + query + "&type=host"}},
             delete_namespace_here});
}

}  // namespace core::api
