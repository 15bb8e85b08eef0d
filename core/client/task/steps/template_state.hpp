// The state machine of one template: when to render it, write it and apply its change mode.
//
//   idle ──is_due()──► rendering ──rendered(), new text──► writing ──written()──► idle, with a pending action
//                          └──lacks_inputs(), or the same text──► idle
//
// Invariant: once the file differs from the version that the task started with or was last notified of, an action is
// pending until acted() or task_starts(). stored() preserves this across agent restarts, so a change is never lost. The
// action runs once, or twice if the agent stops between the action and the state write.
#pragma once

#include <string>

#include "core/base/rng.hpp"
#include "core/base/time.hpp"

namespace core::client {

class TemplateState {
 public:
  struct Config {
    Duration min_wait{};  // quiet period after a change before rendering
    Duration max_wait{};  // maximum delay from the first change to rendering
    Duration splay{};     // maximum random delay between a write and its action
    bool acts = true;     // true unless `change_mode` is "noop"
    bool once = false;    // the template is rendered only once
  };

  /// Creates the state for a task that has not started. The template is due for rendering immediately and overwrites
  /// its file, unless keeps_file() is true. `stored` is the value of stored() from before an agent restart, or empty.
  explicit TemplateState(Config config, const std::string& stored = "");
  /// Creates the state for a running task that was restored after an agent restart. `stored` is the earlier value of
  /// stored(), or empty.
  TemplateState(Config config, const std::string& stored, Instant now, Rng& rng);

  /// Call when an input arrives or changes. `at_once` skips the wait times.
  void input_changed(Instant now, bool at_once);
  bool is_due(Instant now) const { return render_at() <= now; }
  void begin_rendering();
  /// Records the digest of the file found after an agent restart. An empty digest means that the file does not exist.
  void found(const std::string& digest, Instant now, Rng& rng);
  /// Call when rendering produced no output. The template becomes due when the next input arrives or changes.
  void lacks_inputs(Instant now);
  /// Call with the digest of the rendered output. If this returns true, write the file and call written().
  bool rendered(const std::string& digest);
  void written(Instant now, Rng& rng);

  /// Call after requesting a task restart. The action stays pending until task_starts().
  void acting() { act_at_ = Instant::never(); }
  /// Call after sending the signal or running the script.
  void acted();
  /// Call just before the task starts. Clears any pending action, because the task will read the current file.
  void task_starts() { acted(); }

  /// True if found() must be called before the first rendered().
  bool needs_its_file() const { return needs_its_file_; }
  /// True for a `once` template that was rendered before the agent restarted. Its file is kept if it still exists.
  bool keeps_file() const { return keeps_file_; }
  /// Marks the template as rendered without reading its file. Requires keeps_file().
  void leave_alone();
  /// True if the template has been rendered since the agent started.
  bool has_rendered() const { return has_rendered_; }
  bool is_writing() const { return stage_ == Stage::writing; }
  bool is_pending() const { return is_pending_; }
  Instant render_at() const { return stage_ == Stage::idle ? render_at_ : Instant::never(); }
  Instant act_at() const { return act_at_; }
  /// Returns the state to persist across agent restarts, or "" if there is none.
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
  bool restores_file_ = false;  // the file was unreadable and is rewritten with the contents that the task last saw
  std::string file_digest_;     // digest of the file, including a pending write; empty if unknown
  std::string known_digest_;    // digest that the task started with or was last notified of; empty if unknown
  Instant render_at_{};
  Instant latest_render_at_ = Instant::never();
  Instant act_at_ = Instant::never();
};

}  // namespace core::client
