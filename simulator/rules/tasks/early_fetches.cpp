#include "simulator/rules/tasks/early_fetches.hpp"

#include <map>
#include <set>
#include <string>
#include <utility>

#include <fmt/format.h>

#include "simulator/rules/checker.hpp"
#include "simulator/rules/jobs/rows.hpp"

namespace simulator::checkers {
namespace {

class EarlyFetches final : public Rule {
 public:
  explicit EarlyFetches(const Cluster& cluster) : cluster_(cluster) {}

  std::optional<Violation> client_handled(const Handled& step) override {
    if (const auto* const fetched = core::base::get_if<core::world::ArtifactFetched>(&step.event))
      if (const auto asked = asked_.extract({step.node, fetched->token}); asked && fetched->error.empty())
        downloaded_.insert(asked.mapped());
    for (const core::world::Effect& effect : step.effects)
      if (const auto* const fetch = core::base::get_if<core::world::FetchArtifact>(&effect))
        asked_[{step.node, fetch->token}] = {fetch->key, fetch->source};
    return std::nullopt;
  }

  std::optional<Violation> task_signalled(const TaskSignal& signal) override {
    const core::model::Allocation* const old = alloc_on(signal.node, signal.key.alloc_id);
    if (old == nullptr || old->next_allocation.empty()) return std::nullopt;
    const core::model::TaskGroup& group = promises::spec_of(*old);
    if (!(group.update && group.update->start_before_stop) && !(group.migrate && group.migrate->start_before_stop))
      return std::nullopt;
    for (NodeId node = 0; node < cluster_.size(); ++node) {
      const core::model::Allocation* const next = alloc_on(node, old->next_allocation);
      if (next == nullptr) continue;
      for (const core::model::Task& task : promises::spec_of(*next).tasks)
        if (const std::string what = lacking(node, *next, task); judged(!what.empty()))
          return Violation{"FETCHED", signal.at,
                           fmt::format("{} is signalled, but its replacement on {} has not fetched {}",
                                       promises::title_of(*old), cluster_.name(node), what),
                           node};
    }
    return std::nullopt;
  }

 private:
  using Download = std::pair<core::world::TaskKey, std::string>;  // with the source

  const core::model::Allocation* alloc_on(NodeId node, const std::string& id) const {
    const core::agent::Agent* const agent = cluster_.agent(node);
    return agent == nullptr || agent->client() == nullptr ? nullptr : agent->client()->alloc(id);
  }

  // Judges only what is written without variables.
  std::string lacking(NodeId node, const core::model::Allocation& alloc, const core::model::Task& task) const {
    const auto state = alloc.task_states.find(task.name);
    if (state == alloc.task_states.end() || !state->second.prefetched || promises::has_hook(task, "poststop"))
      return {};
    for (const core::model::Artifact& artifact : task.artifacts)
      if (!(artifact.getter_source + artifact.relative_dest).contains("${") && artifact.getter_headers.empty() &&
          artifact.getter_options.empty() && !downloaded_.contains({{alloc.id, task.name}, artifact.getter_source}))
        return artifact.getter_source;
    const io_sim::Engine* const engine = cluster_.world().host(node).engine().engine();
    const auto* const config = task.config.if_object();
    if (engine == nullptr || config == nullptr || !config->contains("image") || config->contains("auth") ||
        config->contains("load"))
      return {};
    const std::string image(config->at("image").as_string());
    if (image.contains("${") || image.contains("://") || image.contains("-archive:") || image.contains('@')) return {};
    return engine->images().contains(image) || engine->images().contains(image + ":latest") ? "" : image;
  }

  const Cluster& cluster_;
  std::map<std::pair<NodeId, core::world::WorkToken>, Download> asked_;
  std::set<Download> downloaded_;
};

}  // namespace

std::unique_ptr<Rule> make_early_fetches(const Cluster& cluster) { return std::make_unique<EarlyFetches>(cluster); }

}  // namespace simulator::checkers
