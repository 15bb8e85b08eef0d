#include "core/client/steps/templates.hpp"

#include <algorithm>
#include <charconv>
#include <expected>
#include <map>
#include <optional>
#include <utility>

#include <fmt/format.h>

#include "core/client/steps/change_script.hpp"
#include "core/client/steps/template_files.hpp"
#include "core/client/task_event.hpp"
#include "core/template/env_file.hpp"
#include "core/template/template.hpp"

namespace core::client {
namespace {

constexpr std::uint32_t default_mode = 0644;
constexpr Duration missing_told_after = 3s;
constexpr std::size_t most_missing_named = 3;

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
    begin_all(turn, State::first);
  }

  void resume(StepTurn& turn) override { begin_all(turn, State::resumed); }

  void handle(StepTurn& turn, const WorkAnswer& answer) override {
    if (const auto* ran = std::get_if<world::ProgramRan>(&answer)) return scripts_.ran(turn, *ran);
    if (std::holds_alternative<ServicesHeard>(answer)) {
      if (state_ == State::stopped) return;  // it was for a step before this one
      if (state_ == State::watching) return render_later(turn);
    } else if (const auto* read = std::get_if<world::TaskFileRead>(&answer)) {
      if (!files_.read(turn, *read)) return;
      if (state_ == State::watching && files_.changed()) return render_later(turn);
    } else if (const auto* http = std::get_if<world::HttpAnswered>(&answer)) {
      if (state_ == State::stopped) return;
      const bool is_new = vault_.answered(turn, *http);
      vault_.ask(turn);
      if (!is_new) return;
      if (state_ == State::watching) return render_later(turn);
    } else if (const auto* written = std::get_if<world::TaskFileWritten>(&answer)) {
      const auto found = std::ranges::find(all_, std::optional(written->token), &One::write);
      if (found == all_.end()) return;
      found->write.reset();
      if (!written->error.empty())
        return fail(turn, fmt::format("failed to write \"{}\": {}", found->spec(turn).dest_path, written->error));
    } else {
      return;  // another step's
    }
    if (state_ != State::watching || rendering_) go_on(turn);
  }

  void wake(StepTurn& turn) override {
    if (tell_missing_at_ <= turn.now.instant) tell_missing(turn);
    if (files_.deadline() <= turn.now.instant) files_.look_again(turn);
    if (render_at_ <= turn.now.instant) {
      render_at_ = last_render_at_ = Instant::never();
      rendering_ = true;
      for (One& one : all_) one.settled = one.once;
      go_on(turn);
    }
    if (act_at_ <= turn.now.instant) act(turn);
    if (vault_.deadline() <= turn.now.instant) vault_.ask(turn);
  }

  Instant deadline() const override {
    return std::min({tell_missing_at_, files_.deadline(), vault_.deadline(), render_at_, act_at_});
  }

  void started(StepTurn& turn) override {
    for (const model::Template& one : turn.place.task.templates)
      if (one.change_mode == "script" && one.change_script && one.change_script->run_on_first_render && fresh_)
        scripts_.run(turn, *one.change_script);
    fresh_ = false;
  }

  void stop(StepTurn& turn) override {
    files_.stop(turn);
    vault_.stop(turn);
    turn.catalogue.forget(turn.key());
    if (turn.consul != nullptr) turn.consul->forget(turn.key());
    tell_missing_at_ = render_at_ = last_render_at_ = act_at_ = Instant::never();
    state_ = State::stopped;
  }

 private:
  enum class State { stopped, first, resumed, watching };

  struct One {
    std::size_t index = 0;
    std::string destination;  // within the allocation's folder
    std::uint32_t mode = default_mode;
    std::optional<std::string> text;  // as last written, or found
    std::optional<world::WorkToken> write;
    bool settled = false;  // rendered from what is known now
    bool once = false;
    bool changed = false;                          // since what the task was started with
    bool follows = false;                          // something that may change while the task runs
    std::map<std::string, std::string> variables;  // that it gives the task, with `env`

    const model::Template& spec(const StepTurn& turn) const { return turn.place.task.templates[index]; }
  };

  void begin_all(StepTurn& turn, State state) {
    all_.clear();
    environment_ = turn.prepared.env.all();
    files_.forget();
    missing_.clear();
    render_at_ = last_render_at_ = act_at_ = tell_missing_at_ = Instant::never();
    state_ = state;
    fresh_ = state == State::first;
    for (std::size_t i = 0; i < turn.place.task.templates.size(); ++i) {
      const model::Template& spec = turn.place.task.templates[i];
      One one{.index = i, .once = spec.once};
      const auto destination = path_in_alloc(turn.place, spec.dest_path, false);
      const auto mode = mode_of(spec.perms);
      if (!destination) return fail(turn, "template destination path escapes alloc directory");
      if (!mode) return fail(turn, fmt::format("\"{}\" is no file mode", spec.perms));
      one.destination = *destination;
      one.mode = *mode;
      all_.push_back(std::move(one));
    }
    go_on(turn);
  }

  // Renders what can be, writes what is new; all done when nothing is left to wait for.
  void go_on(StepTurn& turn) {
    missing_.clear();
    for (One& one : all_) {
      if (one.settled || one.write) continue;
      if (auto rendered = render(turn, one); !rendered) return fail(turn, rendered.error());
    }
    vault_.ask(turn);
    if (!missing_.empty() && tell_missing_at_ == Instant::never() && state_ != State::watching)
      tell_missing_at_ = turn.now.instant + missing_told_after;
    const auto ready = [](const One& one) { return one.settled && !one.write; };
    if (!std::ranges::all_of(all_, ready)) return;
    finish(turn);
  }

  std::expected<void, std::string> render(StepTurn& turn, One& one) {
    const model::Template& spec = one.spec(turn);
    // What an earlier life of the agent has written tells whether anything has changed since.
    if (state_ == State::resumed && !one.text) {
      const auto found = files_.find(turn, one.destination);
      if (!found) return {};
      one.text = found->value_or("");
    }
    std::string text = spec.embedded_tmpl;
    if (!spec.source_path.empty()) {
      const auto path = readable_path(turn, spec.source_path, true);
      if (!path) return std::unexpected("template source path escapes alloc directory");
      const auto read = files_.find(turn, *path);
      if (!read) return {};
      if (!*read) {
        missing_.insert(fmt::format("file({})", spec.source_path));
        return {};
      }
      text = **read;
    }
    const TemplateSource source(files_, vault_, turn);
    const auto& denied = turn.config.templates.denied_functions;
    const auto outcome = templates::render(
        {.text = text,
         .left_delimiter = spec.left_delim,
         .right_delimiter = spec.right_delim,
         .environment = &environment_,
         .now = turn.now.wall,
         .missing_key = spec.err_missing_key ? templates::MissingKey::error : templates::MissingKey::zero,
         .denied = denied ? std::span<const std::string>(*denied) : templates::default_denylist(),
         .name_space = turn.place.alloc.namespace_,
         .source = &source});
    if (!outcome) return std::unexpected(told(spec, outcome.error()));
    if (const auto* missing = std::get_if<templates::Missing>(&*outcome)) {
      for (const templates::Dependency& dependency : missing->dependencies) missing_.insert(dependency.name());
      return {};
    }
    const auto& rendered = std::get<templates::Rendered>(*outcome);
    one.follows = !rendered.used.empty() || !spec.source_path.empty();
    return take(turn, one, rendered.text);
  }

  // consul-template's words: where the template is from, and at which stage it failed.
  static std::string told(const model::Template& spec, const templates::Error& error) {
    return fmt::format("{}: {}: {}", spec.source_path.empty() ? "(dynamic)" : spec.source_path,
                       error.stage == templates::Error::Stage::parse ? "parse" : "execute", error.message);
  }

  std::expected<void, std::string> take(StepTurn& turn, One& one, const std::string& text) {
    const model::Template& spec = one.spec(turn);
    one.settled = true;
    if (spec.envvars) {
      auto read = templates::parse_env_file(text);
      if (!read)
        return std::unexpected(
            fmt::format("failed to read environment variables: error parsing env template \"{}\": {}", spec.dest_path,
                        read.error().message));
      one.variables = {read->begin(), read->end()};
    }
    if (one.text == text && state_ != State::first) return {};
    one.changed = state_ != State::first;
    one.text = text;
    one.write = turn.work.next(turn.key());
    turn.out.emplace_back(world::WriteTaskFile{.token = *one.write,
                                               .key = turn.key(),
                                               .path = one.destination,
                                               .bytes = text,
                                               .mode = one.mode,
                                               .uid = spec.uid,
                                               .gid = spec.gid});
    return {};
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
    if (missing_.empty()) return;
    std::string text;
    std::size_t named = 0;
    for (const std::string& one : missing_) {
      if (named++ == most_missing_named) break;
      text += (text.empty() ? "" : ", ") + one;
    }
    if (missing_.size() > most_missing_named)
      text += fmt::format(", and {} more", missing_.size() - most_missing_named);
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
  std::map<std::string, std::string>
      environment_;  // the task's, without what templates add: they do not see each other
  TemplateFiles files_;
  TemplateVault vault_;
  ChangeScripts scripts_;
  std::set<std::string> missing_;
  bool rendering_ = false;  // again, while the task runs
  bool fresh_ = false;      // the run that is about to start is the first
  Instant tell_missing_at_ = Instant::never();
  Instant render_at_ = Instant::never();
  Instant last_render_at_ = Instant::never();  // however much more changes
  Instant act_at_ = Instant::never();
};

}  // namespace

std::unique_ptr<Step> make_templates_step() { return std::make_unique<Templates>(); }

}  // namespace core::client
