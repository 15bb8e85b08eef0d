#include "core/client/task/steps/templates.hpp"

#include <algorithm>
#include <charconv>
#include <expected>
#include <map>
#include <optional>
#include <utility>

#include <fmt/format.h>

#include "core/client/task/steps/change_script.hpp"
#include "core/client/task/steps/template_files.hpp"
#include "core/client/task/steps/template_rendering.hpp"
#include "core/client/task/steps/template_sources.hpp"
#include "core/client/task/task_event.hpp"
#include "core/template/template.hpp"

namespace core::client {
namespace {

constexpr std::uint32_t default_mode = 0644;
constexpr std::uint32_t set_id_bits = 06000;
constexpr Duration missing_told_after = 3s;
constexpr std::size_t most_missing_named = 3;
constexpr int most_passes_dropped = 3;  // in a row: what changes all the time must not keep a task from starting

// "0644", "644": octal, as chmod takes it.
std::optional<std::uint32_t> mode_of(const std::string& perms) {
  if (perms.empty()) return default_mode;
  std::uint32_t mode = 0;
  const auto read = std::from_chars(perms.data(), perms.data() + perms.size(), mode, 8);
  constexpr std::uint32_t highest = 07777;
  if (read.ec != std::errc{} || read.ptr != perms.data() + perms.size() || mode > highest) return std::nullopt;
  return mode;
}

class Templates final : public Step {
 public:
  void begin(StepTurn& turn) override {
    if (state_ == State::watching &&
        !turn.place.task.restart_policy.value_or(model::RestartPolicy{}).render_templates) {
      // Another run of the task in this life of the agent: what it reads is up to date.
      add_variables(turn);
      turn.news.emplace_back(StepDone{});
      return;
    }
    begin_all(turn, turn.task_runs ? State::comparing : State::first);
  }

  void input_changed(StepTurn& turn, StepInput input) override {
    if (state_ == State::stopped) return;  // it was for a step before this one
    if (input == StepInput::queries) data_came(turn, true);
    if (input == StepInput::credentials) sources_.ask(turn);
  }

  void wake(StepTurn& turn) override {
    if (tell_missing_at_ <= turn.now.instant) tell_missing(turn);
    if (files_.deadline() <= turn.now.instant) files_.look_again(turn);
    if (render_at_ <= turn.now.instant && !pass_) {
      render_at_ = last_render_at_ = Instant::never();
      rendering_ = true;
      for (One& one : all_) one.settled = one.once;
      go_on(turn);
    }
    if (act_at_ <= turn.now.instant) act(turn);
    if (sources_.deadline() <= turn.now.instant) sources_.ask(turn);
  }

  Instant deadline() const override {
    return std::min(
        {tell_missing_at_, files_.deadline(), sources_.deadline(), pass_ ? Instant::never() : render_at_, act_at_});
  }

  void started(StepTurn& turn) override {
    for (const model::Template& one : turn.place.task.templates)
      if (one.change_mode == "script" && one.change_script && one.change_script->run_on_first_render && fresh_)
        scripts_.run(turn, *one.change_script);
    fresh_ = false;
  }

  void stop(StepTurn& turn) override {
    end_pass();
    files_.stop();
    sources_.stop(turn);
    tell_missing_at_ = render_at_ = last_render_at_ = act_at_ = Instant::never();
    state_ = State::stopped;
  }

 private:
  enum class State {
    stopped,
    first,      // the task waits for the templates
    comparing,  // the task runs already: they are rendered, and compared with its files
    watching,
  };

  struct One {
    std::size_t index = 0;
    std::string destination;  // within the allocation's folder
    std::uint32_t mode = default_mode;
    std::optional<std::string> text;  // as last written, or found
    bool is_being_written = false;
    bool settled = false;  // rendered from what is known now
    bool once = false;
    bool changed = false;                          // since what the task was started with
    bool follows = false;                          // something that may change while the task runs
    std::map<std::string, std::string> variables;  // that it gives the task, with `env`
    std::vector<templates::Dependency> asked;      // in its last pass
    std::vector<std::string> missing;

    const model::Template& spec(const StepTurn& turn) const { return turn.place.task.templates[index]; }
  };

  struct Pass {
    std::shared_ptr<TemplateRendering> work;
    bool is_outdated = false;    // something that templates read has come or changed since it began
    bool is_incomplete = false;  // a template that was not part of it may be ready by now
  };

  void begin_all(StepTurn& turn, State state) {
    end_pass();
    ++generation_;
    has_changed_files_ = false;
    all_.clear();
    environment_ = std::make_shared<const std::map<std::string, std::string>>(turn.prepared.env.all());
    paths_.emplace(turn.place);
    files_.stop();
    render_at_ = last_render_at_ = act_at_ = tell_missing_at_ = Instant::never();
    state_ = state;
    fresh_ = state == State::first;
    for (std::size_t i = 0; i < turn.place.task.templates.size(); ++i) {
      const model::Template& spec = turn.place.task.templates[i];
      One one{.index = i, .once = spec.once};
      const auto destination = paths_->in_alloc(spec.dest_path, false);
      const auto mode = mode_of(spec.perms);
      if (!destination) return fail(turn, "template destination path escapes alloc directory");
      if (!mode) return fail(turn, fmt::format("\"{}\" is no file mode", spec.perms));
      if ((*mode & set_id_bits) != 0)
        return fail(turn, fmt::format("perms \"{}\": a template cannot be a setuid or setgid file", spec.perms));
      one.destination = *destination;
      one.mode = *mode;
      all_.push_back(std::move(one));
    }
    go_on(turn);
  }

  // Starts a pass over what can be rendered. A pass that is under way goes on from here when it ends.
  void go_on(StepTurn& turn) {
    if (pass_) {
      pass_->is_incomplete = true;
      return;
    }
    const auto& denied = turn.config.templates.denied_functions;
    const auto usual = templates::default_denylist();
    auto work = std::make_shared<TemplateRendering>(
        TemplateRendering::Setting{environment_, denied.value_or(std::vector(usual.begin(), usual.end())),
                                   turn.place.alloc.namespace_, turn.now.wall});
    for (One& one : all_) {
      if (one.settled || one.is_being_written) continue;
      if (auto added = add_to(*work, turn, one); !added) return fail(turn, added.error());
    }
    sources_.ask(turn);
    if (work->empty()) return wait_or_finish(turn);
    pass_ = Pass{work};
    pass_call_.send<world::Computed>(turn, world::Compute{{}, "templates", std::move(work), world::Pool::templates},
                                     "the rendering of templates",
                                     [this](StepTurn& next, const world::Computed&) { take_pass(next); });
  }

  // Something that templates read has come. `has_changed`: it is not what was known of it.
  void data_came(StepTurn& turn, bool has_changed) {
    if (state_ == State::watching && has_changed) return render_later(turn);
    if (pass_) pass_->is_outdated = true;
    if (state_ != State::watching || rendering_) go_on(turn);
  }

  // A file that changes before the task starts may have been rendered already. That is made good at the next look.
  void file_read(StepTurn& turn, bool has_changed) {
    has_changed_files_ = has_changed_files_ || has_changed;
    data_came(turn, state_ == State::watching && std::exchange(has_changed_files_, false));
  }

  TemplateSource::Found find(StepTurn& turn, const templates::Dependency& wanted) {
    if (wanted.kind != templates::Dependency::Kind::file) return sources_.find(turn, wanted);
    const auto path = readable_path(turn, *paths_, wanted.subject, false);
    if (!path) return std::unexpected("'" + wanted.subject + "' is outside of sandbox");
    const auto text = files_.find(turn, *path);
    if (!text || !*text) return std::nullopt;
    return templates::Value(**text);
  }

  // With what is known of all that it asked for the last time. Looking for these is what has them fetched.
  std::expected<void, std::string> add_to(TemplateRendering& work, StepTurn& turn, One& one) {
    model::Template spec = one.spec(turn);
    // What an earlier life of the agent has written tells whether anything has changed since.
    if (state_ == State::comparing && !one.text) {
      const auto found = files_.find(turn, one.destination);
      if (!found) return {};
      one.text = found->value_or("");
    }
    if (!spec.source_path.empty()) {
      const auto path = readable_path(turn, *paths_, spec.source_path, true);
      if (!path) return std::unexpected("template source path escapes alloc directory");
      const auto read = files_.find(turn, *path);
      if (read && !*read) one.missing = {fmt::format("file({})", spec.source_path)};
      if (!read || !*read) return {};
      spec.embedded_tmpl = **read;
    }
    for (const templates::Dependency& dependency : one.asked)
      if (!work.knows(dependency)) work.give(dependency, find(turn, dependency));
    work.add({one.index, std::move(spec)});
    return {};
  }

  void take_pass(StepTurn& turn) {
    const Pass pass = *std::exchange(pass_, std::nullopt);
    // While the task runs, a change has a pass of its own (render_later).
    const bool drops = pass.is_outdated && state_ != State::watching && dropped_passes_++ < most_passes_dropped;
    if (!drops) dropped_passes_ = 0;
    bool again = pass.is_outdated || pass.is_incomplete;
    std::vector<TemplateRendering::Result> results = pass.work->take();
    for (TemplateRendering::Result& result : results) {
      One& one = all_[result.index];
      one.asked = std::move(result.asked);
      one.follows = !one.asked.empty() || !one.spec(turn).source_path.empty();
      again = again || result.asked_for_more;
      if (result.asked_for_more || (drops && one.follows)) continue;
      if (!result.error.empty()) return fail(turn, result.error);
      one.missing = std::move(result.missing);
      if (!result.text) continue;
      one.variables = std::move(result.variables);
      take(turn, one, std::move(*result.text));
    }
    again ? go_on(turn) : wait_or_finish(turn);
  }

  void end_pass() {
    if (!pass_) return;
    pass_->work->cancel();
    pass_call_.cancel_all();
    pass_.reset();
  }

  void wait_or_finish(StepTurn& turn) {
    const bool misses = std::ranges::any_of(all_, [](const One& one) { return !one.missing.empty(); });
    if (misses && tell_missing_at_ == Instant::never() && state_ != State::watching)
      tell_missing_at_ = turn.now.instant + missing_told_after;
    if (std::ranges::all_of(all_, [](const One& one) { return one.settled && !one.is_being_written; })) finish(turn);
  }

  void take(StepTurn& turn, One& one, std::string text) {
    const model::Template& spec = one.spec(turn);
    one.settled = true;
    if (one.text == text && state_ != State::first) return;
    one.changed = state_ != State::first;
    one.text = text;
    one.is_being_written = true;
    writes_.send<world::TaskFileWritten>(
        turn,
        world::WriteTaskFile{.key = turn.key(),
                             .path = one.destination,
                             .bytes = std::move(text),
                             .mode = one.mode,
                             .uid = spec.uid,
                             .gid = spec.gid},
        "the disk to write " + one.destination,
        [this, index = one.index, generation = generation_](StepTurn& next, const world::TaskFileWritten& answer) {
          if (generation == generation_ && state_ != State::stopped) written(next, all_[index], answer.error);
        });
  }

  void written(StepTurn& turn, One& one, const std::string& error) {
    one.is_being_written = false;
    if (!error.empty()) return fail(turn, fmt::format("failed to write \"{}\": {}", one.spec(turn).dest_path, error));
    if (state_ != State::watching || rendering_) go_on(turn);
  }

  void add_variables(StepTurn& turn) const {
    for (const One& one : all_)
      for (const auto& [name, value] : one.variables) turn.prepared.env.set(name, value);
  }

  void finish(StepTurn& turn) {
    tell_missing_at_ = Instant::never();
    rendering_ = false;
    const State was = std::exchange(state_, State::watching);
    files_.watch(turn);
    add_variables(turn);
    if (was == State::first) {
      turn.news.emplace_back(StepDone{});
      return;
    }
    const bool asks =
        std::ranges::any_of(all_, [&](const One& one) { return one.changed && one.spec(turn).change_mode != "noop"; });
    if (!asks || act_at_ != Instant::never()) return;
    Duration splay{};
    for (const One& one : all_)
      if (one.changed) splay = std::max(splay, one.spec(turn).splay);
    act_at_ = turn.now.instant + (splay > Duration{} ? turn.rng.between(Duration{}, splay) : Duration{});
  }

  // A restart makes signals and scripts needless: the task begins with what is new.
  void act(StepTurn& turn) {
    act_at_ = Instant::never();
    std::set<std::string> signals;
    std::vector<const model::ChangeScript*> scripts;
    bool restart = false;
    for (One& one : all_) {
      if (!std::exchange(one.changed, false)) continue;
      const model::Template& spec = one.spec(turn);
      if (spec.change_mode == "signal")
        signals.insert(spec.change_signal.empty() ? "SIGHUP" : spec.change_signal);
      else if (spec.change_mode == "script" && spec.change_script)
        scripts.push_back(&*spec.change_script);
      else if (spec.change_mode != "noop")
        restart = true;
    }
    if (restart) {
      turn.news.emplace_back(
          RestartWanted{task_event::restart_signaled("Template with change_mode restart re-rendered")});
      return;
    }
    for (const std::string& signal : signals)
      turn.news.emplace_back(SignalWanted{signal, task_event::signaling(signal, "Template re-rendered")});
    for (const model::ChangeScript* const script : scripts) scripts_.run(turn, *script);
  }

  // Several changes that come together are rendered once.
  void render_later(StepTurn& turn) {
    const TemplateSettings& settings = turn.config.templates;
    const auto bounded = [&](Duration asked) {
      asked = std::max(asked, settings.least_wait);
      return settings.most_wait > Duration{} ? std::min(asked, settings.most_wait) : asked;
    };
    Duration quiet{};
    Duration longest{};
    for (const One& one : all_) {
      if (!one.follows) continue;
      const model::WaitConfig wait = one.spec(turn).wait.value_or(model::WaitConfig{});
      quiet = std::max(quiet, wait.min ? bounded(*wait.min) : settings.min_wait);
      longest = std::max(longest, wait.max ? bounded(*wait.max) : settings.max_wait);
    }
    if (last_render_at_ == Instant::never()) last_render_at_ = turn.now.instant + longest;
    render_at_ = std::min(turn.now.instant + quiet, last_render_at_);
  }

  void tell_missing(StepTurn& turn) {
    tell_missing_at_ = Instant::never();
    std::set<std::string> missing;
    for (const One& one : all_) missing.insert(one.missing.begin(), one.missing.end());
    if (missing.empty()) return;
    std::string text;
    std::size_t named = 0;
    for (const std::string& one : missing) {
      if (named++ == most_missing_named) break;
      text += (text.empty() ? "" : ", ") + one;
    }
    if (missing.size() > most_missing_named) text += fmt::format(", and {} more", missing.size() - most_missing_named);
    turn.news.emplace_back(StepNoted{task_event::of_source("Template", "Missing: " + text)});
  }

  void fail(StepTurn& turn, const std::string& why) {
    const State was = state_;
    stop(turn);
    auto event = task_event::killing_failed("Template failed: " + why);
    if (was == State::first)
      turn.news.emplace_back(StepFailed{std::move(event), false});
    else
      turn.news.emplace_back(FailWanted{std::move(event)});
  }

  State state_ = State::stopped;
  std::vector<One> all_;
  // The task's, without what templates add: they do not see each other.
  std::shared_ptr<const std::map<std::string, std::string>> environment_;
  TemplateFiles files_{[this](StepTurn& turn, bool has_changed) { file_read(turn, has_changed); }};
  TemplateSources sources_{[this](StepTurn& turn) { data_came(turn, true); }};
  StepCalls pass_call_;
  StepCalls writes_;              // are never cancelled: a poststop task may read the files
  std::uint32_t generation_ = 0;  // of `all_`
  ChangeScripts scripts_;
  std::optional<TaskPaths> paths_;
  std::optional<Pass> pass_;
  int dropped_passes_ = 0;
  bool has_changed_files_ = false;
  bool rendering_ = false;  // again, while the task runs
  bool fresh_ = false;      // the run that is about to start is the first
  Instant tell_missing_at_ = Instant::never();
  Instant render_at_ = Instant::never();
  Instant last_render_at_ = Instant::never();  // however much more changes
  Instant act_at_ = Instant::never();
};

}  // namespace

std::unique_ptr<Step> make_templates_step(const StoredStep&) { return std::make_unique<Templates>(); }

}  // namespace core::client
