#include "core/client/task/steps/template_vault.hpp"

#include <algorithm>
#include <map>
#include <utility>

#include <fmt/format.h>
#include <boost/json/array.hpp>
#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>

#include "core/base/text.hpp"
#include "core/client/task/task_event.hpp"
#include "core/model/event_reason.hpp"
#include "core/template/vault_records.hpp"
#include "core/vault/secrets.hpp"

namespace core::client {
namespace {

namespace json = boost::json;
using vault::Question;

// Converts a template function call to a Vault query. Errors match consul-template's wording.
std::expected<Question, std::string> question_of(const templates::Dependency& wanted) {
  Question out;
  const std::string written = wanted.arguments.empty() ? "" : wanted.arguments.front();
  out.path = base::trimmed(base::trimmed(written), "/");
  if (out.path.empty())
    return std::unexpected(
        fmt::format("vault.{}: invalid format: \"{}\"", wanted.function == "secrets" ? "list" : "read", out.path));
  if (wanted.function == "secrets") {
    out.kind = Question::Kind::list;
    return out;
  }
  bool writes = wanted.function == "pkiCert" || wanted.arguments.size() > 1;
  for (std::size_t i = 1; i < wanted.arguments.size(); ++i) {
    const std::string& pair = wanted.arguments[i];
    if (pair.empty()) continue;
    const auto equals = pair.find('=');
    if (equals == std::string::npos) return std::unexpected(fmt::format("not k=v pair: argument {}", i + 1));
    out.data[std::string(base::trimmed(pair.substr(0, equals)))] = base::trimmed(pair.substr(equals + 1));
  }
  if (writes) {
    out.kind = Question::Kind::write;
  } else if (const auto mark = out.path.find('?'); mark != std::string::npos) {
    out.query = out.path.substr(mark + 1);
    out.path = base::trimmed(out.path.substr(0, mark), "/");
  }
  out.path = vault::cleaned_path(out.path);
  return out;
}

// Returns a query's name for messages. It omits the data of a write, which may be secret.
std::string name_of(const Question& question) {
  constexpr const char* kinds[] = {"read", "list", "write"};
  return fmt::format("vault.{}({})", kinds[static_cast<std::size_t>(question.kind)], question.path);
}

// A task without a vault block uses the default cluster without a token, because a Vault proxy may add one.
const vault::Config* vault_of(const StepTurn& turn) {
  const auto found = turn.config.vaults.find(turn.place.task.vault ? turn.place.task.vault->cluster : "default");
  return found == turn.config.vaults.end() ? nullptr : &found->second;
}

// Adds the secret values in a Vault response to the filter. The metadata that KV version 2 returns next to the data is
// not secret and is skipped.
void add_vault_secrets(const json::value& text, SecretFilter& secrets) {
  json::error_code ignored;
  const json::value answer = json::parse(text.as_string(), ignored);
  const bool is_versioned = answer.find_pointer("/data/metadata/version", ignored) != nullptr;
  for (const char* const place : {is_versioned ? "/data/data" : "/data", "/auth/client_token", "/wrap_info/token"})
    if (const json::value* const found = answer.find_pointer(place, ignored)) secrets.add_strings(*found);
}

class VaultSource final : public TemplateSource {
 public:
  explicit VaultSource(Changed changed) : changed_(std::move(changed)) {}

  bool serves(const StepTurn&, const templates::Dependency& wanted) const override { return wanted.service == "Vault"; }
  std::expected<Query, std::string> open(StepTurn& turn, const templates::Dependency& wanted) override;
  Answer answer(StepTurn&, const std::string& id) override { return secrets_.text_of(questions_.at(id)); }
  base::Failures failures(const StepTurn&, const std::string& id) const override {
    return secrets_.failures(questions_.at(id));
  }
  void close(StepTurn&, const std::string& id) override {
    secrets_.forget(questions_.at(id));
    questions_.erase(id);
    if (questions_.empty()) calls_.cancel_all();
  }
  void ask(StepTurn& turn) override;
  Instant deadline() const override { return can_ask_ ? secrets_.deadline() : Instant::never(); }
  void save(json::object& to) const override {
    if (json::value saved = secrets_.save(); !saved.is_null()) to["vault"] = std::move(saved);
  }
  void restore(Now now, const json::object& from) override {
    if (const json::value* const saved = from.if_contains("vault")) secrets_.restore(now, *saved);
  }
  void forget_restored() override { secrets_.forget_restored(); }

 private:
  void answered(StepTurn& turn, const world::HttpAnswered& got);

  Changed changed_;
  StepCalls calls_;
  vault::Secrets secrets_;
  std::map<std::string, Question> questions_;  // open queries, by ID
  bool can_ask_ = false;
};

std::expected<TemplateSource::Query, std::string> VaultSource::open(StepTurn& turn,
                                                                    const templates::Dependency& wanted) {
  if (!turn.place.task.vault && vault_of(turn) == nullptr)
    return std::unexpected(fmt::format("the function \"{}\" needs a vault block in the job file", wanted.function));
  const auto question = question_of(wanted);
  if (!question) return std::unexpected(question.error());
  json::object data;
  for (const auto& [name, value] : question->data) data[name] = value;
  std::string id = json::serialize(json::array{name_of(*question), question->query, std::move(data)});
  questions_.emplace(id, *question);
  secrets_.configure(turn.config.templates.vault_retry, turn.config.templates.vault_default_lease);
  secrets_.ask(*question);
  const auto convert = wanted.function == "secrets"   ? templates::vault_names
                       : wanted.function == "pkiCert" ? templates::vault_certificate
                                                      : templates::vault_secret;
  return Query{std::move(id), [convert](const json::value& text) { return convert(text.as_string()); }, false, nullptr,
               question->kind == Question::Kind::list ? nullptr : add_vault_secrets};
}

void VaultSource::ask(StepTurn& turn) {
  const vault::Config* const config = vault_of(turn);
  const auto credential = turn.prepared.credentials.find("vault");
  const bool has_token = credential != turn.prepared.credentials.end();
  can_ask_ = config != nullptr && (has_token || !turn.place.task.vault);
  if (!can_ask_) return;
  const vault::Access access = has_token ? vault::Access{credential->second.token, credential->second.scope}
                                         : vault::Access{"", config->name_space};
  const auto number = [&] { return world::WorkToken{calls_.reserve(turn).value}; };
  for (const world::CallHttp& call : secrets_.take_due(turn.now, *config, access, number))
    calls_.send<world::HttpAnswered>(turn, call, "a secret from Vault",
                                     [this](StepTurn& next, const world::HttpAnswered& got) { answered(next, got); },
                                     {call.token.value});
}

void VaultSource::answered(StepTurn& turn, const world::HttpAnswered& got) {
  const auto heard = secrets_.answered(turn.now, got, turn.rng);
  constexpr std::uint16_t denied = 403;
  if (heard && heard->failure && heard->failure->status == denied && !turn.place.task.vault) {
    turn.news.emplace_back(FailWanted{task_event::killing_failed(
        model::event_text(model::EventReason::template_failed,
                          fmt::format("{} needs a vault block in the job file", name_of(heard->question))))});
    return;
  }
  if (heard && heard->failure)
    turn.news.emplace_back(StepNoted{
        task_event::of_source("Template", fmt::format("{}: {}", name_of(heard->question), heard->failure->text))});
  ask(turn);
  if (heard && (heard->is_new || secrets_.failures(heard->question).is_given_up())) changed_(turn);
}

}  // namespace

std::unique_ptr<TemplateSource> make_vault_source(const TemplateSource::Changed& changed) {
  return std::make_unique<VaultSource>(changed);
}

}  // namespace core::client
