// A client whose only task has templates.
#pragma once

#include <gtest/gtest.h>

#include "tests/core/client/rig.hpp"

namespace tests {

inline core::model::Template made_of(const std::string& text, const std::string& to) {
  core::model::Template out;
  out.embedded_tmpl = text;
  out.dest_path = to;
  out.change_mode = "restart";
  return out;
}

// A client that runs "a1", whose only task has the given templates.
struct Templated : Rig {
  explicit Templated(std::vector<core::model::Template> templates) {
    core::model::Task task = Rig::task("t");
    task.env = {{"COLOR", "blue"}};
    task.templates = std::move(templates);
    run(std::chrono::seconds(2));
    place("a1", Rig::job_of({task}));
  }
  void restart_agent() {
    crash();
    boot();
    run(std::chrono::seconds(30));
  }
  std::string file(const std::string& path) const {
    const auto found = files_.find({"a1", path});
    return found == files_.end() ? "(none)" : found->second;
  }
  bool had_event(const std::string& text) const {
    const auto all = events("a1");
    return std::ranges::any_of(all, [&](const std::string& one) { return one.find(text) != std::string::npos; });
  }
  std::size_t starts() const { return processes_.at({"a1", "t"}).size(); }
  const core::world::StartTask& start() const {
    const core::world::StartTask* last = nullptr;
    for (const core::world::Effect& effect : effects_seen_)
      if (const auto* one = core::base::get_if<core::world::StartTask>(&effect)) last = one;
    return *last;
  }
};

inline core::model::Template signalling(const std::string& text, const std::string& to) {
  core::model::Template out = made_of(text, to);
  out.change_mode = "signal";
  out.change_signal = "SIGHUP";
  return out;
}

// Returns the number of signals that the client has sent to the task.
inline std::size_t signals_sent(const Templated& rig) {
  return static_cast<std::size_t>(std::ranges::count_if(rig.effects_seen_, [](const core::world::Effect& effect) {
    return core::base::holds_alternative<core::world::SignalTask>(effect);
  }));
}

inline void start_with(Templated& rig, const std::map<std::string, std::string>& files) {
  for (const auto& [name, text] : files) rig.files_[{"a1", "t/local/" + name}] = text;
  rig.run(std::chrono::seconds(10));
  ASSERT_EQ(rig.running("a1"), 1);
}

}  // namespace tests
