#include "core/client/task/steps/envoy_bootstrap.hpp"

#include <algorithm>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <boost/json/array.hpp>
#include <boost/json/serialize.hpp>

#include "core/base/backoff.hpp"
#include "core/client/task/connect_env.hpp"
#include "core/client/task/steps/consul_token.hpp"
#include "core/client/task/steps/envoy_command.hpp"
#include "core/client/task/steps/secret_files.hpp"
#include "core/client/task/task_event.hpp"
#include "core/consul/self.hpp"
#include "core/model/connect.hpp"

namespace core::client {
namespace {

constexpr Duration bootstrap_timeout = 60s;
// short, because the first attempt usually fails only while the service is being registered
constexpr base::Backoff bootstrap_backoff{100ms, 5s};
constexpr std::size_t longest_bootstrap_error = 500;

class EnvoyBootstrap final : public Step {
 public:
  void begin(StepTurn& turn) override {
    stop(turn);
    const model::Service* const service = model::service_of(turn.place.group, turn.place.task);
    if (service != nullptr) turn.prepared.env.provide(turn.place, envoy_variables(turn.place, *service));
    if (turn.task_runs) return;
    give_up_at_ = turn.now.instant + bootstrap_timeout;
    gap_ = bootstrap_backoff.first;
    wake(turn);
  }

  void wake(StepTurn& turn) override {
    retry_at_ = Instant::never();
    const model::Service* const service = model::service_of(turn.place.group, turn.place.task);
    if (service == nullptr)
      return fail(turn, "the group has no Connect service for task kind " + turn.place.task.kind, false);
    if (!turn.config.consul) return fail(turn, "Consul is not configured on this client", false);
    const std::string id = proxy_service_id(turn.place, *service);
    program_ = envoy_command(turn.place, turn.prepared.env, *service, *turn.config.consul);
    calls_.send<world::HttpAnswered>(
        turn,
        consul::request(*turn.config.consul, "GET", "/v1/agent/service/" + consul::escaped(id), "", secret_of(turn)),
        "Consul to return the proxy's service registration",
        [this, id](StepTurn& next, const world::HttpAnswered& answer) {
          const std::string why = consul::failure_of(answer);
          why.empty() ? ask_for_version(next)
                      : try_again(next, fmt::format("failed to find service {} in Consul: {}", id, why));
        });
  }

  Instant deadline() const override { return retry_at_; }

  void stop(StepTurn&) override {
    calls_.cancel_all();
    retry_at_ = Instant::never();
  }

 private:
  static std::string secret_of(const StepTurn& turn) {
    const auto own = turn.prepared.credentials.find(consul_service_credential);
    return own == turn.prepared.credentials.end() ? turn.config.consul->token : own->second.token;
  }

  void ask_for_version(StepTurn& turn) {
    const boost::json::object* const config = turn.place.task.config.if_object();
    const boost::json::value* const image = config == nullptr ? nullptr : config->if_contains("image");
    if (image == nullptr || !image->is_string() ||
        !turn.prepared.env.interpolate_alone(image->get_string())
             .contains(fmt::format("${{{}}}", envoy_version_variable)))
      return run(turn);
    calls_.send<world::HttpAnswered>(
        turn, consul::request(*turn.config.consul, "GET", "/v1/agent/self"),
        "Consul to report its supported Envoy versions", [this](StepTurn& next, const world::HttpAnswered& answer) {
          if (const std::string why = consul::failure_of(answer); !why.empty())
            return try_again(next, "error retrieving supported Envoy versions from Consul: " + why);
          const std::string version = consul::envoy_version_of(answer.body);
          if (version.empty())
            return fail(next,
                        "Consul did not report any supported envoy versions: set a versioned image in sidecar_task or "
                        "in the node metadata connect.sidecar_image",
                        false);
          next.prepared.env.provide(next.place, {{envoy_version_variable, version}});
          run(next);
        });
  }

  // Secrets are passed in the environment, which other users on the host cannot read.
  void run(StepTurn& turn) {
    world::RunProgram program = program_;
    if (const std::string secret = secret_of(turn); !secret.empty()) program.env["CONSUL_HTTP_TOKEN"] = secret;
    if (!turn.config.consul->auth.empty()) program.env["CONSUL_HTTP_AUTH"] = turn.config.consul->auth;
    calls_.send<world::ProgramRan>(turn, std::move(program),
                                   "the consul command to generate the Envoy bootstrap configuration",
                                   [this](StepTurn& next, const world::ProgramRan& ran) { write(next, ran); });
  }

  void write(StepTurn& turn, const world::ProgramRan& ran) {
    if (ran.code == world::ErrorCode::not_found)
      return fail(turn, "the consul executable was not found in the agent's PATH", false);
    std::string why = ran.error;
    if (why.empty() && ran.exit_code != 0)
      why = fmt::format("exit status {}: {}", ran.exit_code,
                        ran.errors.substr(0, std::min(ran.errors.find_last_not_of('\n') + 1, longest_bootstrap_error)));
    if (why.empty() && ran.output.size() >= program_.output_limit) why = "the configuration is too large";
    boost::json::array environment;
    for (const auto& [name, value] : program_.env) environment.emplace_back(name + '=' + value);
    std::vector<SecretFile> files{
        {".envoy_bootstrap.cmd", fmt::format("{}\n", fmt::join(program_.argv.begin() + 1, program_.argv.end(), " "))},
        {".envoy_bootstrap.env", boost::json::serialize(environment) + '\n'}};
    if (why.empty()) files.push_back({"envoy_bootstrap.json", ran.output});
    write_secret_files(turn, calls_, std::move(files), [this, why](StepTurn& next, const std::string& error) {
      if (!why.empty() || !error.empty()) return try_again(next, why.empty() ? error : why);
      next.news.emplace_back(StepDone{});
    });
  }

  void try_again(StepTurn& turn, const std::string& why) {
    if (give_up_at_ <= turn.now.instant) return fail(turn, why, true);
    retry_at_ = turn.now.instant + gap_;
    gap_ = bootstrap_backoff.next(gap_);
  }

  static void fail(StepTurn& turn, const std::string& why, bool recoverable) {
    turn.news.emplace_back(StepFailed{
        task_event::hook_failed("envoy_bootstrap: error creating bootstrap configuration for Connect proxy sidecar: " +
                                why),
        recoverable});
  }

  StepCalls calls_;
  world::RunProgram program_;  // the command of the current attempt
  Instant give_up_at_;
  Instant retry_at_ = Instant::never();
  Duration gap_{};
};

}  // namespace

bool wants_envoy_bootstrap(const model::TaskGroup&, const model::Task& task) { return model::is_proxy(task); }

std::unique_ptr<Step> make_envoy_bootstrap_step(const StoredStep&) { return std::make_unique<EnvoyBootstrap>(); }

}  // namespace core::client
