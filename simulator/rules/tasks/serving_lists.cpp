#include "simulator/rules/tasks/serving_lists.hpp"

#include <algorithm>
#include <ranges>
#include <set>

#include <fmt/format.h>

#include "core/model/unresponsive.hpp"
#include "simulator/rules/jobs/rows.hpp"
#include "simulator/rules/tasks/service_facts.hpp"

namespace simulator::checkers {
namespace {

constexpr core::Duration answer_time{250'000'000};  // from the leader's read until a forwarded answer arrives
constexpr core::Duration render_time{3'000'000'000};
// After a fault, a template may wait for a lost answer until its blocking query times out.
constexpr core::Duration lost_query_time{60'000'000'000};

// Returns the service whose serving instances the template prints, or an empty string.
std::string service_printed_by(const core::model::Template& spec) {
  constexpr std::string_view opening = "{{ range nomadService \"";
  constexpr std::string_view closing = "|serving\" }}{{ .AllocID }} {{ end }}";
  const std::string& text = spec.embedded_tmpl;
  const std::size_t from = text.find(opening);
  const bool is_prompt = spec.wait && spec.wait->min && spec.wait->max && *spec.wait->max <= std::chrono::seconds(1);
  if (spec.once || !is_prompt || spec.change_mode != "noop" || from != text.find("{{") || !text.ends_with(closing))
    return "";
  const std::string name = text.substr(from + opening.size(), text.size() - closing.size() - from - opening.size());
  return name.find_first_of(".@\"") == std::string::npos ? name : "";
}

// Returns the block with which a serving allocation offers the service, if there is exactly one.
const core::model::Service* nomad_service_of(const core::model::Allocation& alloc, const std::string& name) {
  const core::model::Service* out = nullptr;
  int blocks = 0;
  const auto search = [&](const std::vector<core::model::Service>& services, bool is_always_offered) {
    for (const core::model::Service& service : services) {
      if (service.name != name || service.provider != "nomad") continue;
      ++blocks;
      if (is_always_offered && service.address_mode != "alloc_ipv6") out = &service;
    }
  };
  search(promises::spec_of(alloc).services, true);
  for (const core::model::Task& task : promises::spec_of(alloc).tasks) search(task.services, !task.lifecycle);
  return blocks == 1 ? out : nullptr;
}

}  // namespace

// Other parameters select a part of the list, an older one, or that of another region.
std::optional<ServingLists::List> ServingLists::list_of(const core::world::ApiRequested& request) const {
  constexpr std::string_view route = "/v1/service/";
  if (request.method != "GET" || !request.target.starts_with(route)) return std::nullopt;
  const std::string_view rest = std::string_view(request.target).substr(route.size());
  const std::size_t end = std::min(rest.find('?'), rest.size());
  List out{.service = std::string(rest.substr(0, end)), .asked_in = committed_};
  for (const auto piece : rest.substr(std::min(end + 1, rest.size())) | std::views::split('&')) {
    const std::string_view parameter(piece.begin(), piece.end());
    if (parameter == "serving=true")
      out.is_filtered = true;
    else if (parameter.starts_with("namespace="))
      out.namespace_ = parameter.substr(parameter.find('=') + 1);
    else if (!parameter.starts_with("index=") && !parameter.starts_with("wait="))
      return std::nullopt;
  }
  return out;
}

std::optional<Violation> ServingLists::handled(const Handled& step) {
  if (const auto* const request = core::base::get_if<core::world::ApiRequested>(&step.event))
    if (auto list = list_of(*request))
      requests_[{step.node, cluster_.world().life(step.node), request->request}] = std::move(*list);
  if (requests_.empty()) return std::nullopt;
  for (const core::world::Effect& effect : step.effects) {
    const auto* const answer = core::base::get_if<core::world::ApiAnswered>(&effect);
    if (answer == nullptr) continue;
    const auto open = requests_.extract({step.node, cluster_.world().life(step.node), answer->request});
    if (!open || answer->status != 200 || answer->more || !answer->body.starts_with('[')) continue;
    const List& list = open.mapped();
    if (const Wrong wrong = judge(list, answer->body, answer_time))
      return Violation{"SERVING", step.at,
                       fmt::format("the answer of {} to /v1/service/{}{} {}", cluster_.name(step.node), list.service,
                                   list.is_filtered ? "?serving=true" : "", *wrong),
                       step.node};
  }
  return std::nullopt;
}

std::optional<Violation> ServingLists::task_launching(const TaskLaunch& launch) {
  const core::world::TaskKey& key = launch.launch.key;
  const auto* const task = launch.alloc == nullptr ? nullptr : promises::spec_of(*launch.alloc).find_task(key.task);
  if (task == nullptr) return std::nullopt;
  for (const core::model::Template& spec : task->templates)
    if (std::string service = service_printed_by(spec); !service.empty())
      files_[{launch.node, key, key.task + '/' + spec.dest_path}] = {launch.alloc->namespace_, std::move(service),
                                                                     true};
  return std::nullopt;
}

Rule::Wrong ServingLists::at_intervals(const Round& /*round*/) {
  const io_sim::World& world = cluster_.world();
  std::erase_if(requests_,
                [&](const auto& open) { return world.life(std::get<0>(open.first)) != std::get<1>(open.first); });
  std::erase_if(files_, [&](const auto& file) {
    const auto reader = committed_.alloc(std::get<1>(file.first).alloc_id);
    return reader == nullptr || reader->terminal();
  });
  for (const auto& [place, list] : files_) {
    const auto& [node, key, path] = place;
    const auto file = world.host(node).files().find({key.alloc_id, path});
    if (file == world.host(node).files().end() || !known_.is_undisturbed(node, lost_query_time)) continue;
    const auto sight = sight_on_client(cluster_, node, key.alloc_id);
    if (!sight || !sight->runs(key.task) || sight->is_ending(key.task) ||
        sight->at - sight->process(key.task)->runs_since < render_time)
      continue;
    if (const Wrong wrong = judge(list, file->second, render_time))
      return fmt::format("{} of {} on {} {}", path, sight->alloc.name, cluster_.name(node), *wrong);
  }
  return std::nullopt;
}

// The servers' index of services is not used, because it is part of what is judged.
Rule::Wrong ServingLists::judge(const List& list, const std::string& text, core::Duration margin) {
  Wrong wrong;
  committed_.allocs("", [&](const promises::Alloc& alloc) {
    const auto* const service = alloc->namespace_ == list.namespace_ ? nomad_service_of(*alloc, list.service) : nullptr;
    if (service != nullptr && (list.is_filtered || service->only_serving))
      wrong = judge_instance(list, *alloc, text, margin);
    return !wrong;
  });
  return wrong;
}

bool ServingLists::is_unchanged(const List& list, const core::model::Allocation& alloc) const {
  return list.asked_in && list.asked_in->alloc(alloc.id).get() == &alloc &&
         list.asked_in->node(alloc.node_id) == committed_.node(alloc.node_id);
}

// Whether `text` names an instance on a responsive node that offers all that `alloc` does.
bool ServingLists::is_covered(const List& list, const core::model::Allocation& alloc, const std::string& text) const {
  const auto tags_of = [&](const core::model::Allocation& one) {
    std::set<std::string> out;
    for (const core::model::ServiceInstance& instance : one.services)
      if (instance.name == list.service) out.insert(instance.tags.begin(), instance.tags.end());
    return out;
  };
  bool out = false;
  committed_.allocs_of_job(alloc.namespace_, alloc.job_id, [&](const promises::Alloc& other) {
    out = text.contains(other->id) && is_unchanged(list, *other) &&
          promises::is_reported_listed(committed_, *other, list.service) == true &&
          !core::model::is_unresponsive(*committed_.node(other->node_id)) &&
          std::ranges::includes(tags_of(*other), tags_of(alloc));
    return !out;
  });
  return out;
}

Rule::Wrong ServingLists::judge_instance(const List& list, const core::model::Allocation& alloc,
                                         const std::string& text, core::Duration margin) {
  const bool is_named = text.contains(alloc.id);
  if (alloc.terminal() && !is_named) return std::nullopt;
  const auto about = [&](std::string_view why) {
    return fmt::format("{} {} on {}, which {}", is_named ? "names" : "omits", promises::title_of(alloc),
                       alloc.node_name, why);
  };
  const auto is_listed = promises::is_reported_listed(committed_, alloc, list.service);
  const auto node = committed_.node(alloc.node_id);
  const auto presence = node != nullptr ? core::model::presence_of(*node) : core::model::Presence::present;
  if (is_named && is_unchanged(list, alloc) && presence == core::model::Presence::shut_down)
    return about("has announced its shutdown");
  if (is_named && is_unchanged(list, alloc) && presence == core::model::Presence::unresponsive &&
      judged(is_covered(list, alloc, text)))
    return about("does not respond, although another instance serves");
  const bool is_avoided = !is_named && (presence == core::model::Presence::shut_down ||
                                        (presence == core::model::Presence::unresponsive && text.contains("AllocID")));
  if (list.is_filtered && is_unchanged(list, alloc) && !is_avoided &&
      is_named != is_listed.value_or(is_named || !text.contains("AllocID")))
    return about(is_named ? "the servers know not to serve" : "the servers know to serve");
  const auto serves = known_.serves(alloc, list.service, margin);
  if (!serves) return std::nullopt;
  const ServingTruth truth = serving_truth(cluster_, alloc);
  if (judged(*serves != is_named))
    return about(fmt::format("has {}served for {} ms", *serves ? "" : "not ",
                             (cluster_.world().now() - truth.since).count() / 1'000'000));
  const bool fails_checks = truth.status == ServingTruth::Status::checks_failing;
  if (list.asked_in && is_named) coverage_.reached("an answer listed an instance that had to be listed");
  if (list.asked_in && fails_checks) coverage_.reached("an answer left out an instance whose checks failed");
  if (!list.asked_in && fails_checks) coverage_.reached("a template left out an instance whose checks failed");
  return std::nullopt;
}

}  // namespace simulator::checkers
