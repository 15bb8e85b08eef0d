// Routes for Nomad service discovery. There is no separate registry to get out of sync: instances are derived from the
// clients' reports on live allocations.
#include <algorithm>
#include <charconv>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include <fmt/format.h>
#include <array>
#include <boost/json/array.hpp>
#include <boost/json/object.hpp>

#include "core/api/jobs/last_known.hpp"
#include "core/api/jobs/short_name_facts.hpp"
#include "core/api/routes.hpp"
#include "core/api/shapes.hpp"
#include "core/describe/hash.hpp"
#include "core/model/serving.hpp"
#include "core/model/unresponsive.hpp"
#include "core/state/watch.hpp"

namespace core::api {
namespace {

namespace json = boost::json;
namespace watch = state::watch;
using state::Table;

json::array texts(const auto& values) { return json::array(values.begin(), values.end()); }

using VisitAlloc = state::State::Visit<model::Allocation>;
/// Visits the allocations that a route lists.
using AllocWalk = base::FunctionRef<void(const VisitAlloc&)>;

// An instance is listed only if its service or one of its tags has no instance of a lower value.
enum class Fallback {
  none,
  in_doubt,    // its check flaps or its node does not respond, but it may well serve
  last_known,  // see last_known.hpp
};

struct CatalogEntry {
  state::Ref<model::Allocation> alloc;
  const model::ServiceInstance* instance = nullptr;
  Fallback fallback = Fallback::none;
};
using CatalogEntries = std::vector<CatalogEntry>;
using MakeAnswer = base::FunctionRef<Answer(const CatalogEntries&)>;

// DNS asks for this together with `serving`.
bool wants_last_known(const Call& call) { return call.query.flag("last_known"); }
// A client with `private_services` adds this.
bool wants_short_name(const Call& call) { return call.query.flag("short_name"); }

json::value registration(const Call& call, const CatalogEntry& entry) {
  const auto node = call.state().node(entry.alloc->node_id);
  json::value out = service_json(*entry.alloc, *entry.instance, node == nullptr ? "" : node->datacenter);
  if (wants_short_name(call)) add_short_name_facts(*entry.alloc, *entry.instance, out.as_object());
  // It may be listed for one of its tags alone, and then DNS leaves it out of other answers.
  if (entry.fallback != Fallback::none && wants_last_known(call))
    out.as_object()["Fallback"] = static_cast<int>(entry.fallback);
  return out;
}

// With `by_job`, another job's instance is no substitute, because a short name may mean only the caller's job.
void drop_needless_fallbacks(CatalogEntries& entries, bool by_job) {
  if (std::ranges::all_of(entries, [](const CatalogEntry& one) { return one.fallback == Fallback::none; })) return;
  using Offer = std::array<std::string_view, 4>;  // namespace, service, tag and job
  const auto offers_of = [&](const CatalogEntry& one) {
    std::vector<Offer> out{
        Offer{one.alloc->namespace_, one.instance->name, "", by_job ? one.alloc->job_id : std::string_view()}};
    for (const std::string& tag : one.instance->tags) out.push_back({one.alloc->namespace_, one.instance->name, tag});
    return out;
  };
  std::map<Offer, Fallback> best;
  for (const CatalogEntry& one : entries)
    for (const Offer& offer : offers_of(one)) {
      Fallback& known = best.try_emplace(offer, one.fallback).first->second;
      known = std::min(known, one.fallback);
    }
  std::erase_if(entries, [&](const CatalogEntry& one) {
    return std::ranges::all_of(offers_of(one), [&](const Offer& offer) { return best.at(offer) < one.fallback; });
  });
}

// These two return nullopt for an instance that is not listed. `node` is null if it has been purged.
std::optional<Fallback> in_serving_list(const Call& call, const model::Allocation& alloc,
                                        const model::ServiceInstance& instance, const model::Node* node) {
  if (!alloc.lists_services() || !model::is_reachable(node)) {
    const bool stays = wants_last_known(call) && is_last_known(call.state(), alloc, instance);
    return stays ? std::optional(Fallback::last_known) : std::nullopt;
  }
  const model::Listing listing = model::listing_of(alloc, instance);
  const model::Presence presence = model::presence_of(*node);
  if (listing == model::Listing::unlisted || presence == model::Presence::shut_down) return std::nullopt;
  const bool is_in_doubt = listing == model::Listing::last_resort || presence == model::Presence::unresponsive;
  return is_in_doubt ? Fallback::in_doubt : Fallback::none;
}

// For `only_serving`. The client has applied the checks, but only the servers can tell that a node is silent.
std::optional<Fallback> in_plain_list(const model::ServiceInstance& instance, const model::Node* node) {
  if (node != nullptr && model::presence_of(*node) == model::Presence::shut_down) return std::nullopt;
  const bool is_in_doubt = instance.last_resort || !model::is_reachable(node) || model::is_unresponsive(*node);
  return is_in_doubt ? Fallback::in_doubt : Fallback::none;
}

// The job or allocation whose absence changes the answer.
struct ServicesOwner {
  std::uint64_t index = 0;
  state::Touched row;
};

// Serves a blocking query for the services of the allocations in `all`. `make` gets those that the request asks for.
Outcome read_services(const Call& call, state::Touched listed, state::Touched serving, AllocWalk all, MakeAnswer make,
                      std::string_view name = {}, std::optional<ServicesOwner> owner = {}) {
  const auto only_serving = call.query.boolean("serving", call.query.has("serving"));
  if (!only_serving)
    return failure(400, fmt::format(R"(Failed to parse value of "serving" ("{}") as a bool)", only_serving.error()));
  std::vector<state::Touched> on;
  const state::State& state = call.state();
  // The index never decreases: an allocation that leaves the catalog raises the index of the services.
  std::uint64_t index = state.table_index(Table::services);
  CatalogEntries found;
  all([&](const state::Ref<model::Allocation>& alloc) {
    if (!alloc->lists_services() && !(*only_serving && wants_last_known(call))) return true;
    for (const model::ServiceInstance& instance : alloc->services) {
      if (instance.deleted || (!name.empty() && instance.name != name)) continue;
      std::optional<Fallback> fallback = instance.last_resort ? Fallback::in_doubt : Fallback::none;
      const auto node = state.node(alloc->node_id);
      // The datacenter is the node's, which may be purged and register again before the scheduler has run.
      if (alloc->lists_services()) index = std::max(index, node ? node->create_index : state.table_index(Table::nodes));
      if (*only_serving || model::is_only_serving(*alloc, instance)) {
        fallback =
            *only_serving ? in_serving_list(call, *alloc, instance, node.get()) : in_plain_list(instance, node.get());
        if (alloc->lists_services() || fallback)
          index = std::max({index, *only_serving ? alloc->modify_index : 0,
                            node ? node->modify_index : state.table_index(Table::nodes)});
      }
      // Only this part of the index can fall, when the allocation ends. Any later change has a higher index again.
      if (*only_serving && wants_last_known(call) && (!alloc->lists_services() || !model::is_reachable(node.get())))
        index = std::max(index, watch_last_known(state, *alloc, on));
      if (fallback) found.push_back({alloc, &instance, *fallback});
    }
    return !*only_serving || alloc->services.empty() || spend_on_row(call.budget);
  });
  const auto answer = [&] {
    drop_needless_fallbacks(found, wants_short_name(call));
    return make(found);
  };
  on.push_back(std::move(listed));
  if (owner) {
    index = std::max(index, owner->index);
    on.push_back(std::move(owner->row));
  }
  if (!*only_serving) return read(call, index, std::move(on), answer);
  if (call.budget.is_used_up()) return over_budget(call.budget);
  on.push_back(std::move(serving));
  return read(call, index, std::move(on), answer);
}

Outcome read_any_services(const Call& call, AllocWalk all, MakeAnswer make, std::optional<ServicesOwner> owner = {}) {
  return read_services(call, everything(Table::services), prefix(watch::any_serving()), all, make, {},
                       std::move(owner));
}

Answer page_of_instances(const Call& call, const CatalogEntries& entries, Page& page) {
  for (const CatalogEntry& one : entries)
    page.add(*one.alloc, one.instance->id, one.alloc->create_index, [&] { return registration(call, one); });
  return page.answer(call);
}

// The `choose` parameter. "3|key" selects three instances, and the selection is stable for that key.
struct Choice {
  std::size_t count = 0;
  std::string key;
};
std::optional<Choice> choice_of(const std::string& text) {
  const auto bar = text.find('|');
  Choice out;
  const auto read = std::from_chars(text.data(), text.data() + std::min(bar, text.size()), out.count);
  if (bar == std::string::npos || bar + 1 == text.size() || read.ec != std::errc{} || read.ptr != text.data() + bar)
    return std::nullopt;
  out.key = text.substr(bar + 1);
  return out;
}

// Uses rendezvous hashing, so adding or removing an instance does not reorder the others.
json::array chosen(const Call& call, const CatalogEntries& entries, const Choice& choice) {
  std::map<std::pair<std::uint64_t, std::string>, json::value> ranked;
  for (const CatalogEntry& one : entries) {
    describe::Hasher hasher;
    hasher.add(std::string_view(choice.key));
    hasher.add(std::string_view(one.instance->id));
    ranked.emplace(std::pair(hasher.value(), one.instance->id), registration(call, one));
  }
  json::array out;
  for (auto& [rank, one] : ranked)
    if (out.size() < choice.count) out.push_back(std::move(one));
  return out;
}

}  // namespace

Outcome services_list(Call& call) {
  const std::string namespace_ = call.namespace_();
  const std::string prefix_of_name = call.query.get("prefix");
  const auto offering = [&](const VisitAlloc& visit) {
    call.state().allocs_with_services(namespace_, visit);
    if (wants_last_known(call)) call.state().unreachable_allocs_of_service(namespace_, "", visit);
  };
  return read_any_services(call, offering, [&](const CatalogEntries& entries) {
    std::map<std::string, std::map<std::string, std::set<std::string>>> tags;  // keyed by namespace, then service name
    for (const auto& [alloc, instance, fallback] : entries)
      if (call.is_listed(alloc->namespace_) && instance->name.starts_with(prefix_of_name))
        tags[alloc->namespace_][instance->name].insert(instance->tags.begin(), instance->tags.end());
    json::array out;
    for (const auto& [of, services] : tags) {
      json::array names;
      for (const auto& [name, all] : services) names.push_back({{"ServiceName", name}, {"Tags", texts(all)}});
      out.push_back({{"Namespace", of}, {"Services", std::move(names)}});
    }
    return json_answer(call, out);
  });
}

Outcome service_read(Call& call) {
  auto page = Page::of(call);
  if (!page) return page.error();
  std::optional<Choice> choice;
  if (const std::string wanted = call.query.get("choose"); !wanted.empty()) {
    choice = choice_of(wanted);
    if (!choice)
      return failure(400, "failed to choose services: parameter for choose must be in form '<number>|<key>'");
  }
  const std::string namespace_ = call.namespace_();
  const auto all = [&](const VisitAlloc& visit) {
    call.state().allocs_of_service(namespace_, call.id, visit);
    if (wants_last_known(call)) call.state().unreachable_allocs_of_service(namespace_, call.id, visit);
  };
  const auto make = [&](const CatalogEntries& entries) {
    if (choice) return json_answer(call, chosen(call, entries, *choice));
    if (entries.empty() && wants_short_name(call))
      return json_answer(call, without_serving_instance(call.state(), namespace_, call.id));
    return page_of_instances(call, entries, *page);
  };
  return read_services(call, watch::service(namespace_, call.id), watch::serving(namespace_, call.id), all, make,
                       call.id);
}

Outcome service_delete(Call& call) {
  const auto slash = call.id.find('/');
  if (slash == std::string::npos) return failure(405, "Invalid method");
  // As in Nomad, the ID alone decides.
  state::DeleteServiceRegistration command{.alloc_id = "", .id = call.id.substr(slash + 1), .time = call.now.wall};
  const auto is_meant = [&](const model::ServiceInstance& one) { return one.id == command.id && !one.deleted; };
  const auto search = [&](const state::Ref<model::Allocation>& alloc) {
    const auto instance = std::ranges::find_if(alloc->services, is_meant);
    if (alloc->namespace_ == call.namespace_() && instance != alloc->services.end() &&
        (alloc->lists_services() || is_last_known(call.state(), *alloc, *instance)))
      command.alloc_id = alloc->id;
    return command.alloc_id.empty();
  };
  call.state().allocs_with_services(call.namespace_(), search);
  call.state().unreachable_allocs_of_service(call.namespace_(), "", search);
  if (command.alloc_id.empty()) return failure(404, "service registration not found");
  return Write{.command = std::move(command), .answer = done(), .again_when_refused = true};
}

Outcome job_services(Call& call) {
  auto page = Page::of(call);
  if (!page) return page.error();
  const auto job = call.state().job(call.namespace_(), call.id);
  const auto all = [&](const VisitAlloc& visit) { call.state().allocs_of_job(call.namespace_(), call.id, visit); };
  const auto make = [&](const CatalogEntries& entries) {
    return job == nullptr ? failure(404, "job not found") : page_of_instances(call, entries, *page);
  };
  const std::uint64_t index = job != nullptr ? job->create_index : call.state().table_index(Table::jobs);
  return read_any_services(call, all, make, ServicesOwner{index, watch::job(call.namespace_(), call.id)});
}

Outcome allocation_services(Call& call) {
  auto page = Page::of(call);
  if (!page) return page.error();
  const auto alloc = call.state().alloc(call.id);
  const auto all = [&](const VisitAlloc& visit) {
    if (alloc != nullptr) visit(alloc);
  };
  const auto make = [&](const CatalogEntries& entries) {
    return alloc == nullptr ? failure(404, "alloc not found") : page_of_instances(call, entries, *page);
  };
  const std::uint64_t index = alloc != nullptr ? alloc->create_index : call.state().table_index(Table::allocs);
  return read_any_services(call, all, make, ServicesOwner{index, watch::alloc(call.id)});
}

}  // namespace core::api
