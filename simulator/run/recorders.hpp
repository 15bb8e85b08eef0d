// What a run records on request: a mark for each event, and the place of each operation in the story.
#pragma once

#include <string>
#include <vector>

#include "core/describe/text.hpp"
#include "simulator/run/run.hpp"

namespace simulator {

class Marker final : public io_sim::Watcher {
 public:
  Marker(const io_sim::World& world, std::vector<Mark>& marks) : world_(world), marks_(marks) {}
  void handled(io_sim::NodeId node, io_sim::TrueTime at, const core::world::Event& event,
               const core::world::Effects& effects) override {
    std::string text = core::describe::text_of(event);
    for (const core::world::Effect& effect : effects) {
      if (text.size() > longest_mark) break;
      text += " -> " + core::describe::text_of(effect);
    }
    if (text.size() > longest_mark) text.replace(longest_mark, std::string::npos, "...");
    marks_.push_back({world_.trace_hash(), at, node, static_cast<std::uint32_t>(event.index()), std::move(text)});
  }

 private:
  static constexpr std::size_t longest_mark = 300;  // bytes

  const io_sim::World& world_;
  std::vector<Mark>& marks_;
};

/// Fills RunLog::steps. An operation's line is the first that the story gets before the world's step ends.
class StepLog {
 public:
  StepLog(RunLog* log, const io_sim::World& world, const std::vector<StoryLine>& story)
      : log_(log), world_(world), story_(story) {}

  /// Returns a filter that decides as `keeps` does, and logs what it keeps. It needs a log.
  OperationFilter filter(OperationFilter keeps) {
    return [this, keeps = std::move(keeps)](Operation operation) {
      if (keeps && !keeps(operation)) return false;
      end_step();
      log_->steps.push_back({operation, world_.now()});
      next_line_ = story_.size();
      return true;
    };
  }

  void end_step() {
    if (next_line_ && *next_line_ < story_.size()) log_->steps.back().line = next_line_;
    next_line_.reset();
  }

 private:
  RunLog* log_;
  const io_sim::World& world_;
  const std::vector<StoryLine>& story_;
  std::optional<std::size_t> next_line_;  // set from an operation to the end of the world's step
};

}  // namespace simulator
