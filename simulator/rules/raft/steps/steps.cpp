#include "simulator/rules/raft/steps/steps.hpp"

#include <fmt/format.h>

#include "core/describe/text.hpp"
#include "simulator/rules/raft/steps/upkeep.hpp"

namespace simulator::raft_rules {
namespace {

void remember_step(Before& out, const Step& step) {
  const Raft& raft = step.raft;
  const auto* closed = step.event_as<PeerUnreachable>();
  if (step.is_from_leader())
    out.protects_until = step.now + step.config().heartbeat_timeout;
  else if (raft.term() != out.term || raft.role() != Role::follower || (closed != nullptr && out.leader == closed->id))
    out.protects_until = {};
  out.role = raft.role();
  out.term = raft.term();
  out.is_writing_vote = raft.vote() && !raft.hard_state_durable();
  out.vote = raft.vote();
  out.leader = raft.leader();
  out.base = raft.log().base_index();
  out.last = raft.last_index();
  out.last_term = raft.log().last_term();
  out.applied = raft.commit_index();
  out.applied_term = raft.log().term_at(out.applied).value_or(Term{});
  out.committed = raft.known_committed();
  out.configuration_index = raft.configuration_index();
  if (step.effect<ConfigurationChanged>() != nullptr) out.configuration = raft.configuration();
  out.deadline = raft.deadline();
}

}  // namespace

Term Step::received_term() const {
  const auto* got = event_as<MessageReceived>();
  return got == nullptr ? Term{} : std::visit([](const auto& message) { return message.term; }, got->message);
}

bool Step::is_from_leader() const {
  return (received<AppendEntries>() != nullptr || received<Heartbeat>() != nullptr ||
          received<InstallSnapshot>() != nullptr) &&
         received_term() >= before.term;
}

bool Step::protects_leader() const {
  const auto* vote = received<RequestVote>();
  if (vote != nullptr ? vote->transfer : received<RequestPreVote>() == nullptr) return false;
  return was_leader() || (now < before.protects_until && before.leader != sender());
}

void Step::fail(const char* rule, const std::string& what) const {
  constexpr std::size_t max_quoted = 200;
  if (violation) return;
  violation = {rule, now, fmt::format("{} ({} in term {}) {}", id(), name(raft.role()), raft.term().value, what)};
  if (const auto* got = event_as<MessageReceived>())
    violation->what += fmt::format("; it had just received from {}: {}", sender(),
                                   core::describe::text_of(got->message).substr(0, max_quoted));
}

std::optional<Duration> StepRules::Memory::track_writes(Instant now, const Event& event, const Effects& effects) {
  if (const auto* done = std::get_if<Persisted>(&event); done != nullptr && !writes.empty()) {
    last_write = now - writes.front().second;
    slowest_write = std::max(slowest_write, last_write);
    disk_answered = now;
    std::erase_if(writes, [&](const auto& write) { return write.first <= done->sequence; });
  }
  for (const Effect& effect : effects)
    if (const auto* write = std::get_if<Persist>(&effect)) writes.emplace_back(write->sequence, now);
  if (writes.empty()) return std::nullopt;
  return now - std::max(writes.front().second, disk_answered);
}

void StepRules::extend_leader_log(const Raft& raft, const Commits& commits) {
  LeaderLog& log = leaders_[raft.term()];
  log.leader = raft.config().self;
  for (Index at{log.terms.size()}; at <= raft.last_index(); ++at)
    log.terms.push_back(at <= raft.log().base_index() ? commits.term_at(at) : raft.log().at(at).term);
}

std::optional<checkers::Violation> StepRules::check(std::size_t server, Instant now, const Event& event,
                                                    const Effects& effects, const Raft& raft, const Disks& disks,
                                                    const Commits& commits) {
  Memory& memory = servers_[server];
  const bool starts = std::holds_alternative<Started>(event);
  if (starts) memory = Memory();
  if (raft.is_leader()) extend_leader_log(raft, commits);
  const std::optional<Duration> silence = memory.track_writes(now, event, effects);
  std::optional<checkers::Violation> violation;
  const Step step{server,
                  now,
                  event,
                  effects,
                  raft,
                  memory.before,
                  disks,
                  leaders_,
                  silence,
                  memory.slowest_write,
                  memory.last_write,
                  violation};
  check_upkeep(step, commits);
  if (!starts) {
    memory.replies.check(step);
    memory.elections.check(step);
    if (!step.was_leader() && raft.is_leader()) memory.leading = Leading(now);
    memory.leading.hear(step);
    memory.requests.check(step, memory.leading);
    memory.leading.check(step);
  }
  remember_step(memory.before, step);
  return violation;
}

}  // namespace simulator::raft_rules
