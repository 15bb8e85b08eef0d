#include "core/client/services/consul_logins.hpp"
#include "core/base/backoff.hpp"
#include "core/describe/loose_json.hpp"

#include <algorithm>

#include <boost/json/array.hpp>
#include <boost/json/serialize.hpp>

namespace core::client {
namespace {

// limits concurrent logins and logouts, because Consul limits connections per address
constexpr std::size_t max_open_logins = 8;
constexpr Duration signing_timeout = 15s;
constexpr Duration longest_login_retry = 20s;
// allow a few retries, because Consul returns 500 for both temporary and permanent errors
constexpr std::uint32_t max_login_errors = 5;
constexpr Duration token_replication_time = 10s;
constexpr Duration token_replication_retry = 500ms;
constexpr Duration token_file_retry = 5s;

Instant next_login_attempt(Turn& turn, std::uint32_t failures) {
  const Duration wait = base::Backoff{1s, longest_login_retry}.after(failures - 1);
  return turn.now.instant + turn.rng.between(wait, wait + wait / 4);
}

boost::json::object json_object_in(std::string_view text) {
  return describe::LooseJson(describe::parse_or_null(text)).object();
}

// Accepts only printable ASCII without spaces, because the token is written to headers and files without escaping.
bool is_consul_secret(std::string_view text) {
  return !text.empty() && text.size() <= 1024 && std::ranges::all_of(text, [](char c) { return c > ' ' && c <= '~'; });
}

bool is_refusal(const world::HttpAnswered& answer) {
  return answer.error.empty() && answer.status >= 400 && answer.status < 500 && answer.status != 429;
}

}  // namespace

// Restores the token file, whose format is {"Tokens": {"ALLOC": {"KEY": "SECRET"}}, "Logouts": ["SECRET"]}.
void ConsulLogins::on(Turn& turn, const ClientStarted& started) {
  const boost::json::object file = json_object_in(started.stored->consul_tokens);
  if (file.empty() && !started.stored->consul_tokens.empty())
    turn.log(world::LogLevel::error, "failed to read the stored Consul tokens, logging in again");
  const boost::json::object& tokens = consul::object_in(file, "Tokens");
  for (const auto& alloc : tokens)
    for (const auto& [name, secret] : consul::map_in(tokens, alloc.key())) {
      const ConsulLoginKey key{alloc.key(), name};
      logins_[key] = {{.due = Instant::never()}, {}, {}, {}, secret};
      changed_.insert(key.first);
      publish(turn, key, {secret});
    }
  for (const std::string& secret : consul::texts_in(file, "Logouts")) logouts_[secret] = {};
}

void ConsulLogins::save(Turn& turn) {
  if (!store_.keeps()) {
    saved_version_ = version_;
    return;
  }
  boost::json::object tokens;
  for (const auto& [key, login] : logins_) {
    if (login.secret.empty()) continue;
    boost::json::value& of_alloc = tokens[key.first];
    (of_alloc.is_object() ? of_alloc.get_object() : of_alloc.emplace_object())[key.second] = login.secret;
  }
  boost::json::array logouts;
  for (const auto& [secret, attempt] : logouts_) logouts.emplace_back(secret);
  const boost::json::object file{{"Tokens", std::move(tokens)}, {"Logouts", std::move(logouts)}};
  save_at_ = Instant::never();
  store_.write(turn, calls_, store_.put_consul_tokens(boost::json::serialize(file)),
               [this, version = version_](Turn& next, const std::string& error) {
                 save_at_ = error.empty() ? at_once : next.now.instant + token_file_retry;
                 if (error.empty())
                   saved_version_ = version;
                 else
                   next.log(world::LogLevel::error, "error storing Consul tokens", {{"error", error}});
               });
}

void ConsulLogins::follow(const std::string& alloc_id) {
  const AllocRunner* const runner = allocs_.find(alloc_id);
  std::set<ConsulLoginKey> wanted;
  if (runner != nullptr && !runner->ended()) {
    const bool logs_in = !runner->is_waiting() && !runner->tasks().have_ended();
    const auto want = [&](const ConsulLoginKey& key, const std::string& identity, const std::string& task,
                          const std::string& service) {
      wanted.insert(key);
      if (logs_in) logins_.try_emplace(key, Login{{}, identity, task, service});
    };
    const auto want_services = [&](const std::vector<model::Service>& services, const std::string& task) {
      for (const model::Service& service : services)
        if (model::logs_in(service)) want(login_key(alloc_id, service), service.identity->name, task, service.name);
    };
    const model::TaskGroup& group = runner->tasks().place_of_group().group;
    want_services(group.services, "");
    for (const model::Task& task : group.tasks) {
      want_services(task.services, task.name);
      if (model::logs_in(group, task))
        want(login_key(alloc_id, task), model::consul_identity_name(group, task), task.name, "");
    }
  }
  const bool is_final = runner == nullptr || runner->durable();
  for (auto each = logins_.lower_bound({alloc_id, ""}); each != logins_.end() && each->first.first == alloc_id; ++each)
    each->second.is_wanted = wanted.contains(each->first) || !is_final;
}

// Queues a logout for each token that is no longer needed. Skips logins with a pending call, because the response may
// contain a token that must also be logged out.
void ConsulLogins::retire_unwanted(Turn& turn) {
  std::erase_if(logins_, [&](const auto& entry) {
    const Login& login = entry.second;
    if (login.is_wanted || login.is_open) return false;
    if (!login.secret.empty()) logouts_[login.secret] = {.version = ++version_};
    // Wake the tasks, because they may be waiting for the token of a service that a job update has removed.
    if (link_.tokens().get(entry.first).secret.empty()) tell_tasks(turn, entry.first.first);
    link_.tokens().erase(entry.first);
    return true;
  });
}

Instant ConsulLogins::due_of(const Attempt& attempt) const {
  return attempt.version > saved_version_ || open_calls_ >= max_open_logins ? Instant::never() : attempt.due;
}

// The Consul agent needs a service's token to deregister it, so log out only after the sync.
bool ConsulLogins::may_log_out() const {
  return link_.get() != nullptr && link_.get()->is_there() && !link_.get()->is_behind();
}

Instant ConsulLogins::deadline() const {
  if (!config_.consul) return Instant::never();
  if (!changed_.empty()) return at_once;
  Instant earliest = version_ > saved_version_ ? save_at_ : Instant::never();
  for (const auto& [key, login] : logins_) earliest = std::min(earliest, due_of(login));
  if (may_log_out())
    for (const auto& [secret, attempt] : logouts_) earliest = std::min(earliest, due_of(attempt));
  return earliest;
}

void ConsulLogins::wake(Turn& turn) {
  if (!config_.consul) return changed_.clear();
  const Instant now = turn.now.instant;
  if (deadline() > now) return;
  for (const std::string& id : std::exchange(changed_, {})) follow(id);
  retire_unwanted(turn);
  if (version_ > saved_version_ && save_at_ <= now) save(turn);
  for (const auto& [key, login] : logins_) {
    if (due_of(login) > now || allocs_.find(key.first) == nullptr) continue;  // a removed allocation needs no login
    login.secret.empty() ? sign(turn, key) : confirm(turn, key);
  }
  if (may_log_out())
    for (const auto& [secret, attempt] : logouts_)
      if (due_of(attempt) <= now) log_out(turn, secret);
  link_.tokens().has_logouts = !logouts_.empty();
}

ConsulLogins::Login& ConsulLogins::begin_call(const ConsulLoginKey& key) {
  Login& login = logins_.at(key);
  login.is_open = true;
  login.due = Instant::never();
  ++open_calls_;
  return login;
}

ConsulLogins::Login& ConsulLogins::end_call(const ConsulLoginKey& key) {
  Login& login = logins_.at(key);
  login.is_open = false;
  --open_calls_;
  changed_.insert(key.first);
  return login;
}

// Each attempt signs a new identity, so an expired one is never used.
void ConsulLogins::sign(Turn& turn, const ConsulLoginKey& key) {
  const Login& login = begin_call(key);
  const AllocTasks& tasks = allocs_.find(key.first)->tasks();
  const std::string service = TaskEnv(login.task.empty() ? tasks.place_of_group() : tasks.all().at(login.task).place())
                                  .interpolate(std::string_view(login.service));
  wire::rpc::ApiForward request{.method = "PUT", .target = "/v1/allocation/" + key.first + "/identities"};
  request.headers["x-nomad-node-secret"] = servers_.credential();
  if (login.service.empty())
    request.headers["x-nomad-task"] = login.task;
  else
    request.headers.insert({{"x-nomad-service-identity", login.identity}, {"x-nomad-service", service}});
  servers_.send(
      turn, calls_, std::move(request), {"a server to sign the workload identity " + login.identity, signing_timeout},
      [this, key, service](Turn& next, const wire::rpc::Body& body) {
        const Login& known = end_call(key);
        const auto* const reply = base::get_if<wire::rpc::ApiReply>(&body);
        const auto signed_now = json_object_in(reply != nullptr && reply->status == 200 ? reply->body.data : "");
        const std::string jwt = consul::text_in(consul::object_in(signed_now, "Tokens"), known.identity);
        if (jwt.empty())
          return failed(next, key, "waiting for the servers to sign the identity " + known.identity, false);
        if (known.is_wanted)
          log_in(next, key, jwt, service);
        else
          logins_.at(key).due = at_once;
      });
}

void ConsulLogins::log_in(Turn& turn, const ConsulLoginKey& key, const std::string& jwt, const std::string& service) {
  const Login& login = begin_call(key);
  const bool is_task = login.service.empty();
  const boost::json::object body{
      {"AuthMethod", is_task ? config_.consul->task_auth_method : config_.consul->service_auth_method},
      {"BearerToken", jwt},
      {"Meta",
       boost::json::object{{"node_id", servers_.node_id()},
                           {"requested_by", is_task ? "nomad_task_" + login.task : "nomad_service_" + service}}}};
  send<world::HttpAnswered>(
      turn, calls_, consul::request(*config_.consul, "POST", "/v1/acl/login", boost::json::serialize(body)),
      "Consul to respond to the login for identity " + login.identity,
      [this, key](Turn& next, const world::HttpAnswered& answer) { logged_in(next, key, answer); });
}

void ConsulLogins::logged_in(Turn& turn, const ConsulLoginKey& key, const world::HttpAnswered& answer) {
  Login& login = end_call(key);
  std::string why = consul::failure_of(answer);
  const std::string secret = consul::text_in(json_object_in(answer.body), "SecretID");
  if (why.empty() && !is_consul_secret(secret)) why = "the response contains no token";
  if (!why.empty()) {
    if (answer.error.empty()) ++login.errors;
    const std::string who = login.service.empty() ? "task " + login.task : "service " + login.service;
    return failed(turn, key, "failed to derive Consul token for " + who + ": " + why,
                  is_refusal(answer) || login.errors >= max_login_errors);
  }
  login.secret = secret;
  login.version = ++version_;
  login.due = at_once;
}

// Verifies that Consul accepts a new token. The token may not have replicated to all Consul servers yet.
void ConsulLogins::confirm(Turn& turn, const ConsulLoginKey& key) {
  Login& login = begin_call(key);
  login.confirm_until = std::min(login.confirm_until, turn.now.instant + token_replication_time);
  send<world::HttpAnswered>(turn, calls_,
                            consul::request(*config_.consul, "GET", "/v1/acl/token/self?stale=", "", login.secret),
                            "Consul to verify the token for identity " + login.identity,
                            [this, key](Turn& next, const world::HttpAnswered& answer) {
                              Login& known = end_call(key);
                              // After the deadline, publish the token even if it is unverified. Requests that use the
                              // token are retried if they fail.
                              if (consul::failure_of(answer).empty() || known.confirm_until <= next.now.instant)
                                publish(next, key, {known.secret});
                              else
                                known.due = next.now.instant + token_replication_retry;
                            });
}

void ConsulLogins::log_out(Turn& turn, const std::string& secret) {
  logouts_.at(secret).due = Instant::never();
  ++open_calls_;
  send<world::HttpAnswered>(turn, calls_, consul::request(*config_.consul, "POST", "/v1/acl/logout", "", secret),
                            "Consul to log out a token", [this, secret](Turn& next, const world::HttpAnswered& answer) {
                              --open_calls_;
                              const std::string why = consul::failure_of(answer);
                              // Consul rejects the logout if the token no longer exists.
                              if (why.empty() || is_refusal(answer) || why.contains("ACL not found")) {
                                logouts_.erase(secret);
                                ++version_;
                                link_.tokens().has_logouts = !logouts_.empty();
                                return;
                              }
                              Attempt& attempt = logouts_.at(secret);
                              attempt.due = next_login_attempt(next, ++attempt.failures);
                              if (attempt.failures == 1)
                                next.log(world::LogLevel::warn, "failed to log out of Consul", {{"error", why}});
                            });
}

void ConsulLogins::failed(Turn& turn, const ConsulLoginKey& key, std::string why, bool is_refused) {
  Login& login = logins_.at(key);
  login.due = next_login_attempt(turn, ++login.failures);
  const ConsulToken before = link_.tokens().get(key);
  if (before.error == why && before.is_refused == is_refused) return;
  turn.log(world::LogLevel::warn, "failed to log in to Consul", {{"alloc_id", key.first}, {"error", why}});
  publish(turn, key, {"", std::move(why), is_refused});
}

void ConsulLogins::publish(Turn& turn, const ConsulLoginKey& key, ConsulToken token) {
  link_.tokens().set(key, std::move(token));
  tell_tasks(turn, key.first);
  turn.tell(AllocChanged{key.first});
}

void ConsulLogins::tell_tasks(Turn& turn, const std::string& alloc_id) const {
  if (const AllocRunner* const runner = allocs_.find(alloc_id))
    for (const auto& [name, task] : runner->tasks().all())
      if (!task.is_dead()) turn.tell(TaskDataChanged{{alloc_id, name}});
}

}  // namespace core::client
