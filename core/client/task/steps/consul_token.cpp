#include "core/client/task/steps/consul_token.hpp"

#include "core/client/services/consul_tokens.hpp"
#include "core/client/task/steps/secret_files.hpp"
#include "core/client/task/task_event.hpp"

namespace core::client {
namespace {

std::vector<ConsulLoginKey> consul_logins_of(const std::string& alloc_id, const model::TaskGroup& group,
                                             const model::Task& task) {
  std::vector<ConsulLoginKey> out;
  for (const auto* const services : {&group.services, &task.services})
    for (const model::Service& service : *services)
      if (model::logs_in(service)) out.push_back(login_key(alloc_id, service));
  if (model::logs_in(group, task)) out.push_back(login_key(alloc_id, task));
  return out;
}

class ConsulTokenStep final : public Step {
 public:
  void begin(StepTurn& turn) override {
    stop(turn);
    if (turn.task_runs) return static_cast<void>(share(turn));
    if (!turn.config.consul) return fail(turn, "cannot log in: Consul is not configured on this client", false);
    waits_ = true;
    look(turn);
  }

  void input_changed(StepTurn& turn, StepInput input) override {
    if (waits_ && input == StepInput::queries) look(turn);
  }

  void stop(StepTurn&) override {
    calls_.cancel_all();
    waits_ = false;
    told_.clear();
  }

 private:
  void look(StepTurn& turn) {
    bool has_all = true;
    std::string error;
    for (const ConsulLoginKey& key : consul_logins_of(turn.place.alloc.id, turn.place.group, turn.place.task)) {
      const ConsulToken token = turn.consul_tokens.get(key);
      if (token.is_refused) return fail(turn, token.error, false);
      has_all = has_all && !token.secret.empty();
      if (error.empty()) error = token.error;
    }
    if (!error.empty() && std::exchange(told_, error) != error)
      turn.news.emplace_back(StepNoted{task_event::of_source("Consul", error)});
    if (!has_all) return;
    waits_ = false;
    write_secret_files(turn, calls_, share(turn), [this](StepTurn& next, const std::string& why) {
      if (!why.empty()) return fail(next, "failed to write Consul token: " + why, true);
      next.news.emplace_back(StepDone{});
    });
  }

  // Makes the Consul tokens available to later steps and returns the token files to write for the task.
  static std::vector<SecretFile> share(StepTurn& turn) {
    const TaskPlace& place = turn.place;
    std::vector<SecretFile> files;
    if (const std::string own = turn.consul_tokens.get(login_key(place.alloc.id, place.task)).secret; !own.empty()) {
      turn.prepared.credentials[consul_credential] = {own, ""};
      turn.secrets.add(own);
      turn.prepared.env.provide(place, {{"CONSUL_TOKEN", own}, {"CONSUL_HTTP_TOKEN", own}});
      files.push_back({"consul_token", own});
    }
    const model::Service* const service = model::service_of(place.group, place.task);
    if (service == nullptr || !model::logs_in(*service)) return files;
    const std::string secret = turn.consul_tokens.get(login_key(place.alloc.id, *service)).secret;
    if (!secret.empty()) turn.prepared.credentials[consul_service_credential] = {secret, ""};
    turn.secrets.add(secret);
    files.push_back({"si_token", secret});
    return files;
  }

  void fail(StepTurn& turn, const std::string& why, bool recoverable) {
    stop(turn);
    turn.news.emplace_back(StepFailed{task_event::setup_failure(why, false), recoverable});
  }

  StepCalls calls_;
  bool waits_ = false;
  std::string told_;  // the last error reported as a task event
};

}  // namespace

bool wants_consul_token(const model::TaskGroup& group, const model::Task& task) {
  return !consul_logins_of("", group, task).empty();
}

std::unique_ptr<Step> make_consul_token_step(const StoredStep&) { return std::make_unique<ConsulTokenStep>(); }

}  // namespace core::client
