#include "simulator/rules/coverage/event_points.hpp"

#include "core/base/log_lines.hpp"

namespace simulator::coverage {
namespace {

namespace log_line = core::log_line;
namespace world = core::world;
using core::base::Phrase;

struct Line {
  Phrase phrase;
  Point point;
};

// What agents say of themselves in their logs, at the level INFO, which is all that is kept of them.
constexpr Line server_lines[] = {
    {Phrase(log_line::disk_stalled), "a leader found its disk stalled"},
    {Phrase(log_line::quorum_missed), "a leader missed its quorum"},
    {Phrase(log_line::transfer_started), "leadership was handed over"},
    {Phrase(log_line::server_promoted), "a non-voter was promoted"},
    {Phrase(log_line::dead_server_removed), "a dead server was cleaned up"},
    {log_line::torn_write, "a torn write was cut off at a restart"},
    {log_line::member_suspected, "a member was suspected"},
    {log_line::rumour_refuted, "a member refuted a suspicion"},
    {log_line::member_failed, "a member was declared failed"},
    {log_line::member_left, "a member left"},
    {Phrase(log_line::plan_rejected), "a plan was rejected for a node"},
    {Phrase(log_line::foreign_server), "a server met one of another cluster"},
    {Phrase(log_line::twin_agents), "two agents ran under one node ID"},
    {Phrase(log_line::process_paused), "an agent noticed that it had stood still"},
};

std::string name_of_member(std::string_view name_and_address) {
  return std::string(name_and_address.substr(0, name_and_address.find(' ')));
}

void note(const world::Logged& logged, Coverage& coverage) {
  for (const Line& line : server_lines)
    if (line.phrase.matches(logged.message)) return coverage.reached(line.point);
}

void note_outside(const world::Event& event, Coverage& coverage) {
  if (const auto* engine = core::base::get_if<world::EngineAnswered>(&event)) {
    if (engine->code == world::ErrorCode::not_connected) coverage.reached("the container engine could not be reached");
    if (engine->code == world::ErrorCode::timed_out) coverage.reached("a call to the container engine timed out");
  } else if (const auto* http = core::base::get_if<world::HttpAnswered>(&event)) {
    if (http->code == world::ErrorCode::timed_out) coverage.reached("an HTTP call timed out");
  } else if (const auto* ran = core::base::get_if<world::ProgramRan>(&event)) {
    if (ran->exit_code != 0 || !ran->error.empty()) coverage.reached("a program of the host failed");
  } else if (const auto* folder = core::base::get_if<world::AllocDirMade>(&event)) {
    if (!folder->error.empty()) coverage.reached("a folder or file of a task could not be written");
  } else if (const auto* made = core::base::get_if<world::NetworkNamespaceMade>(&event)) {
    if (!made->error.empty()) coverage.reached("a network namespace could not be made or removed");
  } else if (const auto* removed = core::base::get_if<world::NetworkNamespaceRemoved>(&event)) {
    if (!removed->error.empty()) coverage.reached("a network namespace could not be made or removed");
  }
}

}  // namespace

void EventPoints::launching(const io_sim::Launch& launch) {
  if (!launch.image.empty()) coverage_.reached("a container started");
  if (launch.isolation) coverage_.reached("a process started in a root of its own");
  if (!launch.network_namespace.empty()) coverage_.reached("a task started in a network of its own");
}

void EventPoints::signalled(const io_sim::HostTask& task, std::int32_t signal) {
  if (!task.life.is_ended_by(signal)) coverage_.reached("a task survived a signal");
  if (signal == io_sim::sigkill && !(task.life.is_ended_by(io_sim::sigterm) && task.life.is_ended_by(io_sim::sigint)))
    coverage_.reached("a task was killed after it had ignored a signal");
}

void EventPoints::ended(const io_sim::HostTask& task) {
  if (task.ended && task.ended->exit_code != 0) coverage_.reached("a task failed");
  if (task.ended && task.ended->oom_killed) coverage_.reached("a task was killed for its memory");
}

void EventPoints::note_member(io_sim::NodeId node, std::string_view text) {
  if (const auto member = log_line::member_failed.subject_in(text)) failed_.emplace(node, name_of_member(*member));
  if (const auto member = log_line::member_joined.subject_in(text);
      member && failed_.erase({node, name_of_member(*member)}) > 0)
    coverage_.reached("a member came back after it had failed");
}

void EventPoints::handled(io_sim::NodeId node, bool is_server, const world::Event& event,
                          const world::Effects& effects) {
  if (core::base::holds_alternative<world::StreamClosed>(event)) {
    coverage_.reached("a connection broke");
  } else if (const auto* done = core::base::get_if<world::DiskBatchDone>(&event)) {
    if (!done->error.empty()) coverage_.reached("a disk refused an operation");
  } else if (const auto* read = core::base::get_if<world::DirectoryRead>(&event)) {
    if (!read->error.empty()) coverage_.reached("a folder could not be read");
  } else if (core::base::holds_alternative<world::TaskLost>(event)) {
    coverage_.reached("a restarted client missed a task");
  } else if (const auto* fetched = core::base::get_if<world::ArtifactFetched>(&event)) {
    if (fetched->error.empty())
      coverage_.reached("an artifact was fetched");
    else
      coverage_.reached("an artifact could not be fetched");
  } else if (const auto* written = core::base::get_if<world::TaskFileWritten>(&event)) {
    if (written->error.empty())
      coverage_.reached("a template was written");
    else
      coverage_.reached("a folder or file of a task could not be written");
  } else {
    note_outside(event, coverage_);
  }
  bool recovers = false;
  for (const world::Effect& effect : effects) {
    if (core::base::holds_alternative<world::Exited>(effect)) coverage_.reached("an agent ended by itself");
    if (const auto* answered = core::base::get_if<world::ApiAnswered>(&effect))
      if (answered->status >= 500 && answered->body.find("No cluster leader") != std::string::npos)
        coverage_.reached("a request was refused for want of a leader");
    recovers = recovers || core::base::holds_alternative<world::RecoverTask>(effect);
    if (const auto* line = core::base::get_if<world::Logged>(&effect);
        line != nullptr && line->message == log_line::exec_ended)
      coverage_.reached("a command ran inside a task");
    if (const auto* logged = core::base::get_if<world::Logged>(&effect); logged != nullptr && is_server) {
      note(*logged, coverage_);
      note_member(node, logged->message);
    }
  }
  if (recovers) coverage_.reached("a restarted client looked for its tasks");
}

}  // namespace simulator::coverage
