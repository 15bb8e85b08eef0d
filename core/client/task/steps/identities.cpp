#include "core/client/task/steps/identities.hpp"

#include <algorithm>
#include <charconv>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>

#include <fmt/format.h>
#include <boost/json/object.hpp>

#include "core/client/task/steps/file_writer.hpp"
#include "core/client/task/task_event.hpp"
#include "core/model/event_reason.hpp"

namespace core::client {
namespace {

constexpr Duration missing_tokens_told_after = 3s;
// prefixes the stored renewal time (Unix nanoseconds, or 0 for no expiry)
constexpr std::string_view renewal_mark = "renewal ";

void for_each_identity(const model::Task& task, const std::function<void(const model::WorkloadIdentity&)>& visit) {
  if (task.identity) visit(*task.identity);
  for (const model::WorkloadIdentity& one : task.identities) visit(one);
}

std::string name_of(const model::WorkloadIdentity& identity) {
  return identity.name.empty() ? "default" : identity.name;
}

class Identities final : public Step {
 public:
  // The stored state holds the renewal time and the tokens in the task's environment. Keeping the tokens prevents
  // templates that read them from changing when the agent restarts.
  explicit Identities(const StoredStep& stored) {
    for (const std::string& entry : stored)
      if (entry.starts_with(renewal_mark))
        std::from_chars(entry.data() + renewal_mark.size(), entry.data() + entry.size(), renew_at_.emplace().unix_ns);
      else
        variables_.emplace(entry.substr(0, entry.find('=')), entry.substr(entry.find('=') + 1));
  }

  StoredStep stored() const override {
    StoredStep out;
    for (const auto& [name, token] : variables_) out.insert(fmt::format("{}={}", name, token));
    if (renew_at_) out.insert(fmt::format("{}{}", renewal_mark, renew_at_->unix_ns));
    return out;
  }

  void begin(StepTurn& turn) override {
    if (turn.task_runs) turn.prepared.env.provide(turn.place, variables_);
    for (const auto& [name, token] : variables_) turn.secrets.add(token);
    waits_ = !turn.task_runs;
    tokens_.clear();  // discard the previous run's tokens
    changed_.clear();
    writer_.forget();
    if (waits_) tell_at_ = turn.now.instant + missing_tokens_told_after;
    look(turn);
  }

  void input_changed(StepTurn& turn, StepInput input) override {
    if (input == StepInput::queries) look(turn);
  }

  void wake(StepTurn& turn) override {
    writer_.wake(turn);
    if (tell_at_ > turn.now.instant) return;
    tell_at_ = Instant::never();
    if (waits_ && tokens_.empty())
      turn.news.emplace_back(
          StepNoted{task_event::of_source("Identity", "Waiting for the servers to sign the workload identities")});
  }
  Instant deadline() const override { return std::min(tell_at_, writer_.deadline()); }
  bool has_outdated_file() const override { return writer_.is_delayed(); }

  void stop(StepTurn& turn) override {
    turn.catalogue.forget(turn.key());
    writer_.forget();
    tokens_.clear();
    changed_.clear();
    waits_ = false;
    tell_at_ = Instant::never();
  }

 private:
  void look(StepTurn& turn) {
    const Catalogue::Answer answer = turn.catalogue.identities(turn.key());
    const boost::json::value* const given =
        answer != nullptr && answer->is_object() ? answer->get_object().if_contains("Tokens") : nullptr;
    if (given == nullptr || !given->is_object()) return;
    std::map<std::string, std::string> tokens;
    for (const auto& [name, token] : given->get_object())
      if (token.is_string()) tokens.emplace(name, token.get_string());
    if (tokens == tokens_) return;
    turn.secrets.add_strings(*given);
    const auto before = std::exchange(tokens_, std::move(tokens));
    const boost::json::value* const after = answer->get_object().if_contains("RenewAfter");
    const Duration renew_after{after != nullptr && after->is_int64() ? after->get_int64() : 0};
    // After an agent restart, a running task keeps its tokens until their original renewal time. Earlier releases did
    // not store that time; in that case the files are replaced without notifying the task.
    if (!waits_ && before.empty() && renew_at_) {
      if (renew_after > Duration{})
        turn.catalogue.renew_identities_by(turn.key(),
                                           turn.now.instant + std::max(Duration{}, *renew_at_ - turn.now.wall));
      return;
    }
    next_renewal_ = renew_after > Duration{} ? turn.now.wall + renew_after : WallTime{};
    for_each_identity(turn.place.task, [&](const model::WorkloadIdentity& identity) {
      const std::string name = name_of(identity);
      const auto old = before.find(name);
      if (old != before.end() && old->second == tokens_[name]) return;
      if (!before.empty()) changed_.insert(name);
      if (identity.file) write(turn, identity);
    });
    if (writer_.is_idle()) writes_ended(turn);
  }

  void write(StepTurn& turn, const model::WorkloadIdentity& identity) {
    const std::string name = name_of(identity);
    const std::string file = name == "default" ? "secrets/nomad_token" : fmt::format("secrets/nomad_{}.jwt", name);
    const auto path = path_in_alloc(turn.place, identity.filepath.empty() ? file : identity.filepath, false);
    if (!path) return;
    // Make the task's user the owner of the file, because `filepath` may point outside the protected `secrets`
    // directory.
    writer_.write(turn, name, {.key = turn.key(), .path = *path, .bytes = tokens_[name], .owner = turn.place.task.user},
                  [this](StepTurn& next, const FileWriter::Written& how) { written(next, how.error); });
  }

  void written(StepTurn& turn, const std::string& error) {
    if (!error.empty()) {
      stop(turn);
      turn.news.emplace_back(StepFailed{task_event::setup_failure(error, false), true});
    } else if (writer_.is_idle()) {
      writes_ended(turn);
    }
  }

  // The old renewal time stays while a file is outdated, so that a restarted agent renews immediately.
  void writes_ended(StepTurn& turn) {
    renew_at_ = next_renewal_;
    if (waits_) {
      variables_.clear();
      for_each_identity(turn.place.task, [&](const model::WorkloadIdentity& identity) {
        const std::string name = name_of(identity);
        if (identity.env) variables_[name == "default" ? "NOMAD_TOKEN" : "NOMAD_TOKEN_" + name] = tokens_[name];
      });
      turn.prepared.env.provide(turn.place, variables_);
      waits_ = false;
      changed_.clear();
      tell_at_ = Instant::never();
      turn.news.emplace_back(StepDone{});
      return;
    }
    for_each_identity(turn.place.task, [&](const model::WorkloadIdentity& identity) {
      const std::string name = name_of(identity);
      if (changed_.erase(name) == 0) return;
      const std::string why = model::event_text(model::EventReason::identity_changed, name);
      if (identity.change_mode == "restart") turn.news.emplace_back(RestartWanted{task_event::restart_signaled(why)});
      if (identity.change_mode == "signal")
        turn.news.emplace_back(
            SignalWanted{identity.change_signal, task_event::signaling(identity.change_signal, why)});
    });
  }

  bool waits_ = false;  // the task's start is waiting for this step
  std::map<std::string, std::string> tokens_;
  Variables variables_;               // the variables that the current run started with
  std::set<std::string> changed_;     // renewed identities whose `change_mode` has not been applied yet
  std::optional<WallTime> renew_at_;  // renewal time of the tokens given to the task
  WallTime next_renewal_;             // renewal time of `tokens_`
  FileWriter writer_{waits_};
  Instant tell_at_ = Instant::never();
};

}  // namespace

bool wants_identities(const model::TaskGroup&, const model::Task& task) {
  return (task.identity && (task.identity->env || task.identity->file)) || !task.identities.empty();
}

std::unique_ptr<Step> make_identities_step(const StoredStep& stored) { return std::make_unique<Identities>(stored); }

}  // namespace core::client
