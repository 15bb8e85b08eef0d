// One template of a task over time: when it is rendered and written, and when its change mode is due.
//
//   idle ──is_due()──► rendering ──rendered(), another text──► writing ──written()──► idle, with a pending action
//                          └──lacks_inputs(), or the same text──► idle
//
// Invariant: once its file differs from what the task was started with or last told of, an action is pending until
// acted() or task_starts(). stored() carries that over a restart of the agent. So a change is acted on once, or twice
// if the agent ends between the action and the write of its state; it is never lost.
#pragma once

#include <string>

#include "core/base/rng.hpp"
#include "core/base/time.hpp"

namespace core::client {

class TemplateState {
 public:
  struct Config {
    Duration min_wait{};  // without a further change, before it is rendered again
    Duration max_wait{};  // since the first change, however many follow
    Duration splay{};     // the longest time from a write to its action
    bool acts = true;     // its change mode is not "noop"
    bool once = false;    // its first text is its last
  };

  /// For a task that waits for it. It is due at once, and is written whatever the file holds, unless it keeps_file().
  /// `stored` is what stored() said in an earlier life of the agent, or empty.
  explicit TemplateState(Config config, const std::string& stored = "");
  /// For a task that an earlier life of the agent has started. `stored` is what stored() said then, or empty.
  TemplateState(Config config, const std::string& stored, Instant now, Rng& rng);

  /// Something that it reads has come or changed. `at_once`: without its waits.
  void input_changed(Instant now, bool at_once);
  bool is_due(Instant now) const { return render_at() <= now; }
  void begin_rendering();
  /// The digest of what its file held when the agent restarted; empty: there is no file.
  void found(const std::string& digest, Instant now, Rng& rng);
  /// The rendering has ended without a text. The next input that comes or changes makes it due.
  void lacks_inputs(Instant now);
  /// The rendering has ended with a text of this digest. True: write it, and call written().
  bool rendered(const std::string& digest);
  void written(Instant now, Rng& rng);

  /// Its restart is requested. The action stays pending until task_starts().
  void acting() { act_at_ = Instant::never(); }
  /// The task has had its signal or script.
  void acted();
  /// The task is about to start with the file as it is.
  void task_starts() { acted(); }

  /// It needs found() before its first text can be judged.
  bool needs_its_file() const { return needs_its_file_; }
  /// It has had its one text in an earlier life of the agent. If its file is still there, that is its text.
  bool keeps_file() const { return keeps_file_; }
  /// For one that keeps_file(), if nothing has to be read from that: it counts as rendered.
  void leave_alone();
  /// In this life of the agent.
  bool has_rendered() const { return has_rendered_; }
  bool is_writing() const { return stage_ == Stage::writing; }
  bool is_pending() const { return is_pending_; }
  Instant render_at() const { return stage_ == Stage::idle ? render_at_ : Instant::never(); }
  Instant act_at() const { return act_at_; }
  /// Empty: there is nothing to keep.
  std::string stored() const;

 private:
  enum class Stage { idle, rendering, writing };

  void set_pending(Instant now, Rng& rng);

  Config config_;
  Stage stage_ = Stage::idle;
  bool needs_its_file_ = false;
  bool keeps_file_ = false;
  bool has_rendered_ = false;
  bool lacks_inputs_ = true;
  bool is_pending_ = false;
  bool restores_file_ = false;  // it could not be read, and gets the text that the task knows
  std::string file_digest_;     // of what is in the file, or on its way there; empty: not known
  std::string known_digest_;    // of what the task was started with or last told of; empty: not known
  Instant render_at_{};
  Instant latest_render_at_ = Instant::never();
  Instant act_at_ = Instant::never();
};

}  // namespace core::client
