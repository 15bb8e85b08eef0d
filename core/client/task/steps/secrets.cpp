#include "core/client/task/steps/secrets.hpp"

#include <algorithm>
#include <cctype>
#include <expected>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <boost/json/array.hpp>
#include <boost/json/object.hpp>

#include "core/base/base64.hpp"
#include "core/base/text.hpp"
#include "core/client/options.hpp"
#include "core/client/task/secret_program.hpp"
#include "core/client/task/secret_references.hpp"
#include "core/client/task/steps/missing_inputs.hpp"
#include "core/client/task/steps/sealed_file.hpp"
#include "core/client/task/steps/template_inputs.hpp"
#include "core/client/task/task_event.hpp"
#include "core/describe/json.hpp"
#include "core/describe/loose_json.hpp"
#include "core/model/event_details.hpp"
#include "core/model/event_reason.hpp"
#include "core/template/print.hpp"

namespace core::client {
namespace {

constexpr Duration missing_secrets_told_after = 3s;
constexpr Duration secrets_retry = 30s;  // used only if the task is already running
constexpr std::size_t max_secrets_named = 3;

bool has_built_in_provider(const model::Secret& secret) {
  return secret.provider == "nomad" || secret.provider == "vault";
}

// Returns "" if the setting is absent. As in Nomad, keys are case-insensitive and unknown keys are ignored.
std::expected<std::string, std::string> secret_setting(const model::Secret& secret, std::string_view key) {
  if (!secret.config.is_object()) return "";
  const auto is_same = [](unsigned char given, char wanted) { return std::tolower(given) == wanted; };
  for (const auto& item : secret.config.get_object()) {
    if (item.value().is_null() || !std::ranges::equal(item.key(), key, is_same)) continue;
    if (!item.value().is_string()) return std::unexpected(fmt::format("config.{} must be a string", key));
    return std::string(item.value().get_string());
  }
  return "";
}

// A built-in provider's `secret` block, expressed as a template dependency.
struct SecretRead {
  templates::Dependency dependency;
  bool is_nested = false;  // Vault KV version 2 nests the items one level deeper
};

std::expected<SecretRead, std::string> secret_read_of(const model::Secret& secret, const std::string& name_space) {
  using Kind = templates::Dependency::Kind;
  const bool is_vault = secret.provider == "vault";
  const auto setting = secret_setting(secret, is_vault ? "engine" : "namespace");
  if (!setting) return std::unexpected(setting.error());
  // Paths are not interpolated. Without this check, a path with "${NOMAD_JOB_ID}" would block the task forever.
  if (secret.path.find_first_of("(){}") != std::string::npos)
    return std::unexpected("path cannot contain template delimiters or parenthesis");
  const std::string path(base::trimmed(secret.path, "/ "));
  if (path.empty()) return std::unexpected("path cannot be empty");
  if (is_vault)
    return SecretRead{{.kind = Kind::outside, .function = "secret", .arguments = {path}, .service = "Vault"},
                      *setting == "kv_v2"};
  return SecretRead{{.kind = Kind::nomad_variable,
                     .function = "nomadVar",
                     .subject = path,
                     .name_space = setting->empty() ? name_space : *setting}};
}

// Extracts a secret's items from a response. Values that are not strings are formatted as in a template.
std::expected<SecretItems, std::string> secret_items_in(const templates::Value& answer, const SecretRead& read) {
  const templates::Value* data = &answer;
  if (answer.kind() == templates::Type::Kind::record && !answer.is_typed_nil()) data = answer.record().find("Data");
  const auto has_items = [&] { return data != nullptr && data->is_map() && templates::truth(*data); };
  if (read.is_nested && has_items()) data = data->map().find("data");
  SecretItems items;
  if (!has_items()) return items;
  std::size_t bytes = 0;
  for (const auto& [key, value] : data->map().entries) {
    std::string& text = items[key.text()];
    if (value.is_nil())
      text = "<no value>";
    else
      templates::print(text, value, max_secret_bytes);
    bytes += key.text().size() + text.size();
    if (bytes > max_secret_bytes) return std::unexpected(fmt::format("the secret exceeds {} bytes", max_secret_bytes));
  }
  return items;
}

// Returns the provider's stderr with the values from its stdout redacted, because a failing provider may repeat a
// secret in its error output.
std::string errors_without_output(const world::ProgramRan& ran, std::size_t max_bytes) {
  SecretFilter printed;
  const boost::json::value output = describe::parse_or_null(ran.output);
  if (!output.is_object())
    printed.add(ran.output);
  else if (const boost::json::value* const result = output.get_object().if_contains("result"))
    printed.add_strings(*result);
  return printed.apply(ran.errors.substr(0, max_bytes));
}

// Outside `config`, a reference without a value stays as written, as in Nomad. If all have values, the event withdraws
// an earlier finding.
model::TaskEvent unknown_secret_event(const model::Task& task, const TaskEnv& env) {
  boost::json::array written;
  for (const auto& [name, value] : task.env) written.emplace_back(value);
  for (const auto& artifact : task.artifacts) written.push_back(describe::to_json(artifact));
  for (const auto& mount : task.volume_mounts) written.push_back(describe::to_json(mount));
  for (const auto& service : task.services) written.push_back(describe::to_json(service));
  const std::string unknown = unknown_secret_in(env, written);
  model::TaskEvent event = task_event::hook_message(
      unknown.empty() ? "secrets: all references have values"
                      : fmt::format("secrets: {} has no value, and stays as written", unknown));
  event.details[model::event_detail::missing_secret] = unknown;
  return event;
}

class SecretsStep final : public Step {
 public:
  void begin(StepTurn& turn) override {
    cancel(turn);
    task_waits_ = !turn.task_runs;
    told_.clear();
    if (is_complete_ || turn.place.task.secrets.empty()) return finish(turn);
    if (task_waits_) return fetch(turn);
    file_.load(turn, [this](StepTurn& next, const boost::json::object& saved) {
      if (saved.empty()) return fetch(next);
      for (const auto& value : saved) values_[value.key()] = base::from_base64(value.value().as_string()).value_or("");
      finish(next);
    });
  }

  void input_changed(StepTurn& turn, StepInput /*input*/) override { take_answers(turn); }

  void wake(StepTurn& turn) override {
    file_.wake(turn);
    if (retry_at_ <= turn.now.instant) return fetch(turn);
    if (report_at_ <= turn.now.instant) report_missing(turn);
    inputs_.ask(turn);
  }

  Instant deadline() const override { return std::min({retry_at_, report_at_, inputs_.deadline(), file_.deadline()}); }
  bool holds_later_steps() const override { return !is_complete_; }

  void stop(StepTurn& turn) override {
    cancel(turn);
    turn.catalogue.forget(turn.key());  // release the identity used to read variables
  }

 private:
  void cancel(StepTurn& turn) {
    inputs_.clear(turn);
    reads_.clear();
    programs_.cancel_all();
    file_.cancel();
    report_at_ = retry_at_ = Instant::never();
  }

  void fetch(StepTurn& turn) {
    retry_at_ = Instant::never();
    values_.clear();
    const std::vector<model::Secret>& all = turn.place.task.secrets;
    for (std::size_t index = 0; index < all.size(); ++index) {
      if (!has_built_in_provider(all[index])) continue;
      auto read = secret_read_of(all[index], turn.place.alloc.namespace_);
      if (!read) return fail_in(turn, all[index], read.error());
      inputs_.use(turn, index, {read->dependency});
      reads_.emplace(index, std::move(*read));
    }
    if (reads_.empty()) return run_program_from(turn, 0);
    report_at_ = turn.now.instant + missing_secrets_told_after;
    take_answers(turn);
  }

  void take_answers(StepTurn& turn) {
    if (reads_.empty()) return;
    inputs_.refresh(turn);
    if (const std::string why = task_waits_ ? inputs_.given_up(turn) : ""; !why.empty()) return fail(turn, why);
    for (auto read = reads_.begin(); read != reads_.end();) {
      const model::Secret& secret = turn.place.task.secrets[read->first];
      const TemplateInput input = inputs_.used_by(read->first).begin()->second;
      if (!input.query) return fail_in(turn, secret, input.query.error());
      if (input.answer == nullptr) {
        ++read;
        continue;
      }
      const auto items = secret_items_in(input.query->value_of(*input.answer), read->second);
      if (!items) return fail_in(turn, secret, items.error());
      add(turn, secret, *items);
      inputs_.use(turn, read->first, {});
      read = reads_.erase(read);
    }
    if (!reads_.empty()) return inputs_.ask(turn);
    report_at_ = Instant::never();
    // An external provider's `env` may refer to secrets from built-in providers only.
    turn.prepared.env.set_secrets(turn.place, values_);
    run_program_from(turn, 0);
  }

  void run_program_from(StepTurn& turn, std::size_t index) {
    const std::vector<model::Secret>& all = turn.place.task.secrets;
    while (index < all.size() && has_built_in_provider(all[index])) ++index;
    if (index == all.size()) return save(turn);
    const model::Secret& secret = all[index];
    const std::string& folder = turn.config.templates.secret_provider_dir;
    if (folder.empty() || secret.provider.contains('/'))
      return fail(turn, fmt::format("plugin not found: \"{}\"", secret.provider));
    const TaskEnv of_task = turn.prepared.env;  // copied, so this does not use up the task's expansion limit
    Variables env;
    for (const auto& [name, value] : secret.env) {
      // A name such as "NOMAD_NAMESPACE=prod" would let the job override a variable that the client sets for the
      // provider.
      if (name.contains('=') || name.contains('\0'))
        return fail_in(turn, secret, "variable names in env cannot contain \"=\" or a NUL byte");
      if (!may_set_for_provider(turn.config.options, name))
        return fail_in(
            turn, secret,
            fmt::format("env cannot set {} unless it is listed in the client option \"secrets.env.allowlist\"", name));
      env[name] = of_task.interpolate(std::string_view(value));
    }
    env["NOMAD_JOB_ID"] = turn.place.alloc.job->id;
    env["NOMAD_NAMESPACE"] = turn.place.alloc.namespace_;
    programs_.send<world::ProgramRan>(
        turn, secret_fetch_call(folder + '/' + secret.provider, secret.path, std::move(env)),
        "the secret provider " + secret.provider,
        [this, index](StepTurn& next, const world::ProgramRan& ran) { program_ran(next, index, ran); });
  }

  void program_ran(StepTurn& turn, std::size_t index, const world::ProgramRan& ran) {
    const model::Secret& secret = turn.place.task.secrets[index];
    const auto items = read_fetched_secret(ran, secret.provider, secret.name);
    if (!items && !ran.errors.empty()) {
      constexpr std::size_t max_logged = 4096;
      turn.client.log(world::LogLevel::warn, "secret provider failed",
                      {{"alloc_id", turn.place.alloc.id},
                       {"task", turn.place.task.name},
                       {"provider", secret.provider},
                       {"stderr", turn.secrets.apply(errors_without_output(ran, max_logged))}});
    }
    if (!items) return fail(turn, items.error());
    add(turn, secret, *items);
    run_program_from(turn, index + 1);
  }

  void add(StepTurn& turn, const model::Secret& secret, const SecretItems& items) {
    for (const auto& [key, value] : items) {
      turn.secrets.add(value);
      values_[fmt::format("secret.{}.{}", secret.name, key)] = value;
    }
  }

  void save(StepTurn& turn) {
    boost::json::object saved;
    for (const auto& [name, value] : values_) saved[name] = base::to_base64(value);
    file_.save(turn, saved, [this](StepTurn& next) { finish(next); });
  }

  void finish(StepTurn& turn) {
    is_complete_ = true;
    for (const auto& [name, value] : values_) turn.secrets.add(value);
    turn.prepared.env.set_secrets(turn.place, values_);
    if (!task_waits_) return;
    turn.news.emplace_back(StepNoted{unknown_secret_event(turn.place.task, turn.prepared.env)});
    turn.news.emplace_back(StepDone{});
  }

  // Reports the secrets that are still missing. The event type is "Template", as in Nomad, which implements `secret`
  // blocks with templates.
  void report_missing(StepTurn& turn) {
    report_at_ = Instant::never();
    std::vector<std::string> names;
    std::vector<templates::Dependency> awaited;
    for (const auto& [index, read] : reads_) {
      if (names.size() < max_secrets_named) names.push_back(read.dependency.shown());
      awaited.push_back(read.dependency);
    }
    if (reads_.size() > names.size()) names.push_back(fmt::format("and {} more", reads_.size() - names.size()));
    turn.news.emplace_back(StepNoted{missing_inputs_event(fmt::format("{}", fmt::join(names, ", ")), awaited)});
  }

  void fail_in(StepTurn& turn, const model::Secret& secret, const std::string& why) {
    fail(turn, fmt::format("secret \"{}\": {}", secret.name, why));
  }

  void fail(StepTurn& turn, const std::string& why) {
    model::TaskEvent event = task_event::hook_failed(model::event_text(model::EventReason::secrets_failed, why));
    event.details["message"] = event.message = event.display_message;
    cancel(turn);
    if (task_waits_) {
      turn.news.emplace_back(StepFailed{std::move(event), false});
      return;
    }
    retry_at_ = turn.now.instant + secrets_retry;
    if (std::exchange(told_, event.message) != event.message) turn.news.emplace_back(StepNoted{std::move(event)});
  }

  Variables values_;  // by "secret.NAME.KEY"
  bool is_complete_ = false;
  bool task_waits_ = false;
  std::map<std::size_t, SecretRead> reads_;  // pending reads, by index of the block
  TemplateInputs inputs_{[this](StepTurn& turn) { take_answers(turn); }};
  StepCalls programs_;
  SealedFile file_{".nomad-secrets"};
  std::string told_;  // the last failure reported for a running task
  Instant report_at_ = Instant::never();
  Instant retry_at_ = Instant::never();
};

}  // namespace

// A task that has references but no `secret` block gets the step only for its finding.
bool wants_secrets(const model::TaskGroup&, const model::Task& task) {
  return !task.secrets.empty() ||
         std::ranges::any_of(task.env, [](const auto& variable) { return variable.second.contains("${secret."); });
}

std::unique_ptr<Step> make_secrets_step(const StoredStep&) { return std::make_unique<SecretsStep>(); }

}  // namespace core::client
