#include "simulator/rules/rest/duties.hpp"

#include <algorithm>
#include <concepts>
#include <type_traits>
#include <typeinfo>

#include <fmt/format.h>
#include <boost/core/demangle.hpp>
#include <boost/mp11.hpp>

#include "core/describe/text.hpp"
#include "core/server/leader/leadership.hpp"
#include "core/server/leader/reconciler.hpp"
#include "simulator/rules/judging.hpp"

namespace simulator::checkers {
namespace {

namespace server = core::server;

/// Lets duties read, and nothing else.
class ReadingLeader final : public server::Leader {
 public:
  explicit ReadingLeader(const LeaderAtWork& leader) : leader_(leader) {}

  const server::Config& config() const override { return leader_.config; }
  const core::state::State& state() const override { return leader_.state; }
  core::Rng& rng() override { return rng_; }
  Chances& chances() override { return chances_; }
  server::NodeCredentials& credentials() override { return credentials_; }
  bool knows(std::uint32_t level) const override { return level <= leader_.level; }
  std::vector<std::string> server_addresses() const override { return {}; }
  void propose(core::Now, core::state::Command, server::Proposal, server::Effects&) override {
    core::check(false, "a duty proposes nothing while it decides");
  }
  void ask_region(std::string, core::wire::rpc::ApiForward, RegionAnswer, server::Effects&) override {
    core::check(false, "a duty calls nobody while it decides");
  }
  core::world::ComputeToken next_computation() override { return {}; }
  void count(const char* /*metric*/, std::uint64_t /*more*/) override {}

 private:
  const LeaderAtWork& leader_;
  core::Rng rng_{1};
  Chances chances_{rng_, rng_, rng_};
  server::NodeCredentials credentials_;
};

std::string class_name(const std::type_info& type) {
  const std::string name = boost::core::demangle(type.name());
  return name.substr(name.rfind(':') + 1);
}

std::string undecided_text(const std::type_info& duty, std::string key, const core::state::Command& command) {
  constexpr std::size_t max_command_text = 300;
  std::ranges::replace(key, '\0', '/');
  const std::string text = core::base::visit(
      [](const auto& one) { return class_name(typeid(one)) + core::describe::text_of(one); }, command);
  return fmt::format("nothing wakes the duty {} for the key \"{}\", although it would propose {}", class_name(duty),
                     key, text.substr(0, max_command_text));
}

// How long a rolling restart may watch an allocation before it counts as steady.
core::Duration longest_min_healthy_time(const core::state::State& state, const core::state::Command& command) {
  core::Duration out = std::chrono::seconds(10);  // without an update block
  for (const auto& [id, transition] : core::base::get<core::state::UpdateDesiredTransition>(command).transitions) {
    const auto alloc = state.alloc(id);
    for (const core::model::TaskGroup& group : state.job(alloc->namespace_, alloc->job_id)->task_groups)
      if (group.update) out = std::max(out, group.update->min_healthy_time);
  }
  return out;
}

// Whether the leader's own duty knows something that a new one does not.
template <class Duty>
bool is_excused(const server::Leader& leader, core::Duration still_for, const core::state::Command& command) {
  if constexpr (std::same_as<Duty, server::Keyring>)
    return excused("root keys wait for their provider", !leader.config().keyring.providers.empty()) ||
           excused("an unused root key stays until the next interval",
                   core::base::holds_alternative<core::state::DeleteRows>(command));
  // It cannot tell since when an instance has been empty. The job's plan shows whether an evaluation is needed.
  if constexpr (std::same_as<Duty, server::Deployments>)
    return excused("a new leader evaluates a deployment once more", only_evaluations_of(command) != nullptr);
  // Nor can it tell since when a node has been gone.
  if constexpr (std::same_as<Duty, server::OwedEvaluations>)
    return excused("a new leader evaluates a deleted node's jobs once more",
                   leader.state().node(only_evaluations_of(command)->front().node_id) == nullptr);
  if constexpr (std::same_as<Duty, server::RollingRestarts>)
    return excused("a rolling restart watches an allocation for min_healthy_time",
                   still_for <= longest_min_healthy_time(leader.state(), command));
  return false;
}

template <class Duty>
std::optional<std::string> ask_duty(ReadingLeader& leader, core::Now now, core::Duration still_for,
                                    const Deletions& deletions) {
  // Root keys age without a write to them, so Keyring looks at them once in each interval.
  if (std::same_as<Duty, server::Keyring>) now.wall = now.wall + -leader.config().keyring.interval;
  for (const auto& [key, decision] : Duty(leader).undecided(now))
    for (const core::state::Command& command : decision.commands)
      if (!is_excused<Duty>(leader, still_for, command) && !deletions.excuse(command))
        return undecided_text(typeid(Duty), key, command);
  return std::nullopt;
}

}  // namespace

std::optional<std::string> undecided_duty(const LeaderAtWork& leader, core::Now now, core::Duration still_for,
                                          const Deletions& deletions) {
  ReadingLeader reader(leader);
  std::optional<std::string> wrong;
  using Duties = boost::mp11::mp_transform<std::type_identity, server::Leadership::Duties>;
  boost::mp11::mp_for_each<Duties>([&]<class Duty>(std::type_identity<Duty>) {
    constexpr bool calls_others = std::is_same_v<Duty, server::Keyring> || std::is_same_v<Duty, server::CsiClaims>;
    if constexpr (std::derived_from<Duty, server::Reconciler>)
      if (!wrong && (leader.calls_others || !calls_others)) wrong = ask_duty<Duty>(reader, now, still_for, deletions);
  });
  judged(wrong.has_value());
  return wrong;
}

}  // namespace simulator::checkers
