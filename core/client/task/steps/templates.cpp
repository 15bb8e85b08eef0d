#include "core/client/task/steps/templates.hpp"

#include <algorithm>
#include <charconv>
#include <expected>
#include <map>
#include <optional>
#include <utility>

#include <fmt/format.h>

#include "core/client/task/steps/change_script.hpp"
#include "core/client/task/steps/file_writer.hpp"
#include "core/client/task/steps/missing_inputs.hpp"
#include "core/client/task/steps/template_files.hpp"
#include "core/client/task/steps/template_inputs.hpp"
#include "core/client/task/steps/template_memory.hpp"
#include "core/client/task/steps/template_rendering.hpp"
#include "core/client/task/steps/template_state.hpp"
#include "core/client/task/task_event.hpp"
#include "core/model/event_reason.hpp"
#include "core/template/template.hpp"

namespace core::client {
namespace {

constexpr std::uint32_t default_mode = 0644;
constexpr std::uint32_t set_id_bits = 06000;
constexpr Duration missing_told_after = 3s;
constexpr std::size_t max_missing_named = 3;
constexpr int max_passes_to_settle = 3;  // constantly changing inputs must not block the task's start

// Parses an octal mode such as "0644" or "644".
std::expected<std::uint32_t, std::string> mode_of(const std::string& perms) {
  if (perms.empty()) return default_mode;
  std::uint32_t mode = 0;
  const auto read = std::from_chars(perms.data(), perms.data() + perms.size(), mode, 8);
  constexpr std::uint32_t highest = 07777;
  if (read.ec != std::errc{} || read.ptr != perms.data() + perms.size() || mode > highest)
    return std::unexpected(fmt::format("\"{}\" is not a valid file mode", perms));
  if ((mode & set_id_bits) != 0)
    return std::unexpected(fmt::format("perms \"{}\": a template cannot be a setuid or setgid file", perms));
  return mode;
}

TemplateState::Config timing_of(const model::Template& spec, const TemplateSettings& settings) {
  const auto bounded = [&](Duration asked) {
    asked = std::max(asked, settings.least_wait);
    return settings.most_wait > Duration{} ? std::min(asked, settings.most_wait) : asked;
  };
  const model::WaitConfig wait = spec.wait.value_or(model::WaitConfig{});
  return {.min_wait = wait.min ? bounded(*wait.min) : settings.min_wait,
          .max_wait = wait.max ? bounded(*wait.max) : settings.max_wait,
          .splay = spec.splay,
          .acts = spec.change_mode != "noop",
          .once = spec.once};
}

bool runs_script(const model::Template& spec) { return spec.change_mode == "script" && spec.change_script; }

// Returns "" if the template sends no signal.
std::string signal_of(const model::Template& spec) {
  if (spec.change_mode != "signal") return "";
  return spec.change_signal.empty() ? "SIGHUP" : spec.change_signal;
}

std::string missing_text(const std::set<std::string>& missing) {
  std::string text;
  std::size_t named = 0;
  for (const std::string& one : missing) {
    if (named++ == max_missing_named) break;
    text += (text.empty() ? "" : ", ") + one;
  }
  if (missing.size() > max_missing_named) text += fmt::format(", and {} more", missing.size() - max_missing_named);
  return text;
}

// Returns the rest of the entry that starts with `prefix`, or "" if there is none.
std::string stored_after(const StoredStep& stored, const std::string& prefix) {
  const auto entry = stored.lower_bound(prefix);
  return entry != stored.end() && entry->starts_with(prefix) ? entry->substr(prefix.size()) : "";
}

class Templates final : public Step {
 public:
  // The entries are "INDEX STATE" (see TemplateState) and "written INDEX VERSION" (see TemplateMemory).
  explicit Templates(StoredStep stored) : stored_(std::move(stored)) {}

  void begin(StepTurn& turn) override {
    task_waits_ = !turn.task_runs;
    holds_actions_ = true;
    passes_to_settle_ = 0;
    scripts_.cancel();
    if (turn.task_runs) return memory_.load(turn, inputs_, [this](StepTurn& next) { open(next); });
    open(turn);
  }

  void input_changed(StepTurn& turn, StepInput input) override {
    if (all_.empty()) return;  // this step has not started yet
    if (input == StepInput::queries) refresh(turn);
    if (input == StepInput::credentials) inputs_.ask(turn);
    if (input == StepInput::restart_turn && may_act()) act(turn);
  }

  void wake(StepTurn& turn) override {
    memory_.wake(turn);
    writer_.wake(turn);
    scripts_.wake(turn);
    if (report_missing_at_ <= turn.now.instant) report_missing(turn);
    advance(turn);
  }

  Instant deadline() const override {
    Instant earliest =
        std::min({report_missing_at_, inputs_.deadline(), memory_.deadline(), writer_.deadline(), scripts_.deadline()});
    const bool renders = may_render();
    const bool acts = may_act();
    const bool may_restart = all_have_rendered();
    for (const One& one : all_) {
      if (renders) earliest = std::min(earliest, one.state.render_at());
      if (acts && (may_restart || !one.restarts)) earliest = std::min(earliest, one.state.act_at());
    }
    return earliest;
  }

  void started(StepTurn& turn) override {
    holds_actions_ = false;
    if (!std::exchange(is_first_run_, false)) return;
    for (const model::Template& one : turn.place.task.templates)
      if (runs_script(one) && one.change_script->run_on_first_render) scripts_.run(turn, *one.change_script);
  }

  void stop(StepTurn& turn) override {
    clear(turn);
    turn.catalogue.forget(turn.key());  // also releases the identity used to read variables
    task_waits_ = false;
  }

  bool has_outdated_file() const override { return writer_.is_delayed(); }

  StoredStep stored() const override {
    StoredStep out = stored_;
    for (const One& one : all_) {
      if (const std::string own = one.state.stored(); !own.empty()) out.insert(fmt::format("{} {}", one.index, own));
      if (!one.written_version.empty()) out.insert(fmt::format("written {} {}", one.index, one.written_version));
    }
    return out;
  }

 private:
  struct One {
    std::size_t index = 0;
    std::string destination;  // relative to the allocation directory
    std::uint32_t mode = default_mode;
    TemplateState state;
    bool overwrites_source = false;  // the destination is also the source, so the source is read only once
    bool restarts = false;           // a change restarts the task
    TemplateSource::Answer source{};
    std::vector<templates::Dependency> used{};       // dependencies of the last complete rendering
    std::vector<templates::Dependency> missing{};    // inputs missing in the last rendering
    std::map<std::string, std::string> variables{};  // environment variables, if `env` is set
    std::string written_version{};                   // version of the last output that was completely written
    bool awaits_turn = false;                        // its restart is due, and waits for a turn

    const model::Template& spec(const StepTurn& turn) const { return turn.place.task.templates[index]; }
  };

  bool all_have_rendered() const {
    return std::ranges::all_of(all_, [](const One& one) { return one.state.has_rendered(); });
  }
  bool any_is_writing() const {
    return std::ranges::any_of(all_, [](const One& one) { return one.state.is_writing(); });
  }
  bool may_render() const { return pass_ == nullptr && !(task_waits_ && passes_to_settle_ >= max_passes_to_settle); }
  // Files that change together, such as a certificate and its key, are all written before the task is notified.
  bool may_act() const { return !holds_actions_ && !any_is_writing() && !catches_up_; }

  void open(StepTurn& turn) {
    const bool renders_again =
        task_waits_ && turn.place.task.restart_policy.value_or(model::RestartPolicy{}).render_templates;
    if (renders_again) stored_.clear();
    // If only the task has restarted, the files are already up to date.
    if (all_.empty() || renders_again)
      if (const auto made = make_all(turn); !made) return fail(turn, made.error());
    advance(turn);
  }

  void clear(StepTurn& turn) {
    if (pass_ != nullptr) pass_->cancel();
    pass_.reset();
    pass_call_.cancel_all();
    memory_.cancel();
    inputs_.clear(turn);
    all_.clear();
    writer_.forget();
    told_missing_.clear();
    report_missing_at_ = Instant::never();
  }

  std::expected<void, std::string> make_all(StepTurn& turn) {
    clear(turn);
    const StoredStep stored = std::exchange(stored_, {});
    environment_ = std::make_shared<const std::map<std::string, std::string>>(turn.prepared.env.all());
    is_first_run_ = task_waits_;
    const TaskPaths paths(turn.place);
    for (const model::Template& spec : turn.place.task.templates) {
      const auto destination = paths.in_alloc(spec.dest_path, false);
      if (!destination) return std::unexpected("template destination path escapes alloc directory");
      const auto mode = mode_of(spec.perms);
      if (!mode) return std::unexpected(mode.error());
      const std::string own = stored_after(stored, fmt::format("{} ", all_.size()));
      const TemplateState::Config timing = timing_of(spec, turn.config.templates);
      all_.push_back({all_.size(), *destination, *mode,
                      task_waits_ ? TemplateState(timing, own) : TemplateState(timing, own, turn.now.instant, turn.rng),
                      !spec.source_path.empty() && paths.in_alloc(spec.source_path, true) == destination,
                      signal_of(spec).empty() && !runs_script(spec)});
      all_.back().written_version = stored_after(stored, fmt::format("written {} ", all_.back().index));
      if (spec.once && !spec.envvars && !task_waits_) all_.back().state.leave_alone();
      use(turn, all_.back(), {});
    }
    return {};
  }

  // Sets the template's dependencies. The dependencies of its last complete rendering are kept too, so that their
  // leases stay alive while new inputs are missing. Returns true if a new dependency already has a result.
  bool use(StepTurn& turn, const One& one, std::vector<templates::Dependency> all) {
    const model::Template& spec = one.spec(turn);
    if (spec.once && one.state.has_rendered()) return inputs_.use(turn, one.index, {});
    all.insert(all.end(), one.used.begin(), one.used.end());
    if (!spec.source_path.empty() && !(one.overwrites_source && one.source != nullptr))
      all.push_back(source_file(spec.source_path));
    if (one.state.needs_its_file()) all.push_back(destination_file(one.destination));
    return inputs_.use(turn, one.index, all);
  }

  void refresh(StepTurn& turn) {
    for (const std::size_t index : inputs_.refresh(turn))
      all_[index].state.input_changed(turn.now.instant, task_waits_);
    // A permanently failed input is fatal only before the task starts. A running task continues with its existing
    // files.
    if (const std::string why = task_waits_ ? inputs_.given_up(turn) : ""; !why.empty()) return fail(turn, why);
    log_failures(turn);
    advance(turn);
  }

  void log_failures(StepTurn& turn) {
    std::set<std::string> failures = inputs_.failures(turn);
    for (const std::string& one : failures)
      if (!logged_failures_.contains(one)) log(turn, "failed to read a template dependency", {"error", one});
    logged_failures_ = std::move(failures);
  }

  static void log(StepTurn& turn, std::string message, world::LogField field) {
    field.value = turn.secrets.apply(std::move(field.value));
    turn.client.log(world::LogLevel::warn, std::move(message),
                    {{"alloc_id", turn.place.alloc.id}, {"task", turn.place.task.name}, std::move(field)});
  }

  // Performs any rendering and actions that are due.
  void advance(StepTurn& turn) {
    if (may_render())
      if (const auto begun = begin_pass(turn); !begun) return fail(turn, begun.error());
    catches_up_ = catches_up_ && pass_ != nullptr;
    inputs_.ask(turn);
    if (may_act()) act(turn);
    if (task_waits_ && pass_ == nullptr && all_have_rendered() && !any_is_writing()) let_task_start(turn);
  }

  void let_task_start(StepTurn& turn) {
    task_waits_ = false;
    for (One& one : all_) one.state.task_starts();
    for (One& one : all_) one.awaits_turn = false;
    add_variables(turn);
    turn.news.emplace_back(StepDone{});
  }

  void add_variables(StepTurn& turn) const {
    for (const One& one : all_)
      for (const auto& [name, value] : one.variables) turn.prepared.env.set(name, value);
  }

  // ---- rendering and writing

  std::expected<void, std::string> begin_pass(StepTurn& turn) {
    const auto is_due = [&](const One& one) { return one.state.is_due(turn.now.instant); };
    if (std::ranges::none_of(all_, is_due)) return {};
    const TemplateSettings& settings = turn.config.templates;
    const auto usual = templates::default_denylist();
    auto work = std::make_shared<TemplateRendering>(TemplateRendering::Setting{
        environment_, settings.denied_functions.value_or(std::vector(usual.begin(), usual.end())),
        turn.place.alloc.namespace_, turn.now.wall, memory_.seed(turn), inputs_.size()});
    for (One& one : all_)
      if (is_due(one))
        if (auto added = add_to(*work, turn, one); !added) return added;
    if (work->empty()) return {};
    if (task_waits_ && all_have_rendered()) ++passes_to_settle_;
    pass_ = work;
    pass_call_.send<world::Computed>(turn, world::Compute{{}, "templates", std::move(work), world::Pool::templates},
                                     "templates to be rendered",
                                     [this](StepTurn& next, const world::Computed&) { remember_pass(next); });
    return {};
  }

  std::expected<void, std::string> add_to(TemplateRendering& work, StepTurn& turn, One& one) {
    one.state.begin_rendering();
    TemplateRendering::Order order{one.index, one.spec(turn), inputs_.used_by(one.index)};
    const std::string& source = order.spec.source_path;
    if (const auto read = order.inputs.find(input_key(source_file(source))); read != order.inputs.end()) {
      if (!read->second.query) return std::unexpected(read->second.query.error());
      one.source = read->second.answer;
    }
    order.source = one.source;
    order.keeps_destination = one.state.keeps_file();
    if (!task_waits_ && !one.state.has_rendered()) order.earlier = memory_.last_text(one.index);
    if (one.state.needs_its_file())
      order.destination = order.inputs.at(input_key(destination_file(one.destination))).answer;
    const bool lacks_source = !source.empty() && order.source == nullptr;
    if (lacks_source) note_missing(turn, one, {source_file(source)});
    if (lacks_source || (one.state.needs_its_file() && order.destination == nullptr))
      one.state.lacks_inputs(turn.now.instant);
    else
      work.add(std::move(order));
    return {};
  }

  void remember_pass(StepTurn& turn) {
    memory_.save(turn, inputs_, pass_->results(), [this](StepTurn& next) { take_pass(next); });
  }

  void take_pass(StepTurn& turn) {
    for (TemplateRendering::Result& result : std::exchange(pass_, nullptr)->take()) {
      if (!result.error.empty() && !result.asked_for_more) return fail(turn, result.error);
      One& one = all_[result.index];
      take(turn, one, std::move(result));
    }
    if (all_have_rendered()) inputs_.forget_restored();
    if (!task_waits_) add_variables(turn);
    advance(turn);
  }

  void take(StepTurn& turn, One& one, TemplateRendering::Result result) {
    const Instant now = turn.now.instant;
    // If the last write before the agent restart is known, any difference from it is an edit by the task. Ignore the
    // edit, as an agent that kept running would.
    if (result.found && !result.found->empty())
      result.found = memory_.digest_of(one.index, one.written_version).value_or(*result.found);
    if (result.found) one.state.found(*result.found, now, turn.rng);
    note_missing(turn, one, std::move(result.awaited));
    if (!result.text) {
      one.state.lacks_inputs(now);
      if (use(turn, one, std::move(result.asked))) one.state.input_changed(now, true);
      return;
    }
    one.variables = std::move(result.variables);
    one.used = std::move(result.asked);
    if (one.state.rendered(result.digest))
      write(turn, one, std::move(*result.text));
    else
      one.written_version = memory_.version(one.index);
    use(turn, one, {});
  }

  void write(StepTurn& turn, const One& one, std::string text) {
    const model::Template& spec = one.spec(turn);
    writer_.write(turn, std::to_string(one.index),
                  {.key = turn.key(),
                   .path = one.destination,
                   .bytes = std::move(text),
                   .mode = one.mode,
                   .uid = spec.uid,
                   .gid = spec.gid},
                  [this, index = one.index](StepTurn& next, const auto& how) { written(next, all_[index], how); });
  }

  void written(StepTurn& turn, One& one, const FileWriter::Written& how) {
    // A full disk may be temporary, so apply the restart policy.
    if (!how.error.empty())
      return fail(turn, fmt::format("failed to write \"{}\": {}", one.spec(turn).dest_path, how.error), true);
    catches_up_ = catches_up_ || how.was_delayed;
    one.written_version = memory_.version(one.index);
    one.state.written(turn.now.instant, turn.rng);
    advance(turn);
  }

  // ---- actions on the task

  // Applies the change modes that are due. A restart makes pending signals and scripts unnecessary. The restart is
  // delayed until every template has rendered, because the task could not start earlier.
  void act(StepTurn& turn) {
    std::set<std::string> signals;
    std::vector<One*> scripted;
    for (One& one : all_) {
      if (one.state.act_at() > turn.now.instant || (one.restarts && !all_have_rendered())) continue;
      // No action is needed between runs, because the next run starts with the current file.
      holds_actions_ = !turn.is_running;
      if (holds_actions_) return;
      if (one.restarts && one.spec(turn).max_parallel > 0) {
        one.awaits_turn = true;
        one.state.acting();
        continue;
      }
      if (one.restarts) return restart(turn);
      if (runs_script(one.spec(turn)))
        scripted.push_back(&one);
      else
        signals.insert(signal_of(one.spec(turn)));
    }
    if (const auto limit = lowest_max_parallel(turn); limit && turn.is_running) {
      turn.news.emplace_back(RestartTurnWanted{*limit});
      if (turn.has_restart_turn || *limit == 0) return restart(turn);
    }
    for (One& one : all_)
      if (one.state.is_pending() && signals.contains(signal_of(one.spec(turn)))) one.state.acted();
    for (const std::string& signal : signals)
      turn.news.emplace_back(
          SignalWanted{signal, task_event::signaling(signal, model::event_text(model::EventReason::template_signal))});
    for (One* const one : scripted) {
      one->state.acted();
      scripts_.run(turn, *one->spec(turn).change_script);
    }
  }

  // Returns nullopt if no template waits for a turn, and 0 if a job update has removed the limit of one that waits.
  std::optional<std::int32_t> lowest_max_parallel(const StepTurn& turn) const {
    std::optional<std::int32_t> lowest;
    for (const One& one : all_)
      if (one.awaits_turn && (!lowest || one.spec(turn).max_parallel < *lowest)) lowest = one.spec(turn).max_parallel;
    return lowest;
  }

  void restart(StepTurn& turn) {
    holds_actions_ = true;
    scripts_.cancel();
    for (One& one : all_) one.state.acting();
    turn.news.emplace_back(
        RestartWanted{task_event::restart_signaled(model::event_text(model::EventReason::template_restart))});
  }

  void note_missing(const StepTurn& turn, One& one, std::vector<templates::Dependency> missing) {
    one.missing = std::move(missing);
    if (!one.missing.empty()) report_missing_at_ = std::min(report_missing_at_, turn.now.instant + missing_told_after);
  }

  // Reports missing inputs as a task event until every template has rendered once, and in the agent log afterwards.
  void report_missing(StepTurn& turn) {
    report_missing_at_ = Instant::never();
    std::set<std::string> missing;
    std::vector<templates::Dependency> awaited;
    for (const One& one : all_) awaited.insert(awaited.end(), one.missing.begin(), one.missing.end());
    for (const templates::Dependency& dependency : awaited) missing.insert(dependency.shown());
    const std::string text = missing_text(missing);
    if (std::exchange(told_missing_, text) == text || text.empty()) return;
    // A restored task cannot restart before its templates have rendered, so it must not hold up its group.
    if (!all_have_rendered()) turn.news.emplace_back(RestartTurnWanted{0});
    if (all_have_rendered())
      log(turn, "template is waiting for missing dependencies", {"missing", text});
    else
      turn.news.emplace_back(StepNoted{missing_inputs_event(text, awaited)});
  }

  void fail(StepTurn& turn, const std::string& why, bool may_pass = false) {
    const bool waited = task_waits_;
    stop(turn);
    const std::string text = model::event_text(model::EventReason::template_failed, why);
    auto event = task_event::killing_failed(text);
    if (waited && may_pass)
      turn.news.emplace_back(StepFailed{task_event::setup_failure(text, false), true});
    else if (waited)
      turn.news.emplace_back(StepFailed{std::move(event), false});
    else
      turn.news.emplace_back(FailWanted{std::move(event)});
  }

  StoredStep stored_;     // restored state, kept until begin()
  std::vector<One> all_;  // empty before begin() and after stop()
  // The task's environment without the variables that templates set, so that one template cannot read another
  // template's variables.
  std::shared_ptr<const std::map<std::string, std::string>> environment_;
  TemplateInputs inputs_{[this](StepTurn& turn) { refresh(turn); }};
  TemplateMemory memory_;
  std::shared_ptr<TemplateRendering> pass_;  // null unless a pass is running
  StepCalls pass_call_;
  ChangeScripts scripts_;
  bool task_waits_ = false;
  FileWriter writer_{task_waits_};
  bool catches_up_ = false;    // actions wait for the pass that follows a delayed write
  bool holds_actions_ = true;  // actions are deferred until the task has started
  bool is_first_run_ = false;  // this is the first run with these files
  int passes_to_settle_ = 0;   // extra passes before the start, after all templates were rendered
  std::set<std::string> logged_failures_;
  std::string told_missing_;
  Instant report_missing_at_ = Instant::never();
};

}  // namespace

std::unique_ptr<Step> make_templates_step(const StoredStep& stored) { return std::make_unique<Templates>(stored); }

}  // namespace core::client
