#include "core/client/task/steps/template_vault.hpp"

#include <algorithm>
#include <vector>

#include <fmt/format.h>
#include <boost/json/array.hpp>
#include <boost/json/serialize.hpp>

#include "core/client/task/task_event.hpp"
#include "core/template/value.hpp"
#include "core/vault/secrets.hpp"

namespace core::client {
namespace {

namespace json = boost::json;
using templates::Record;
using templates::Type;
using templates::Value;
using vault::Question;

constexpr Type secret_type{Type::Kind::record, "*dependency.Secret"};
constexpr Type certificate_type{Type::Kind::record, "dependency.PemEncoded"};

// Vault's library keeps numbers as they are written: json.Number, a text.
Value value_of(const json::value& value) {
  if (value.is_number()) return Value(json::serialize(value));
  if (const json::array* const array = value.if_array()) {
    std::vector<Value> out;
    for (const json::value& one : *array) out.push_back(value_of(one));
    return {templates::types::list, std::move(out)};
  }
  if (const json::object* const object = value.if_object()) {
    templates::Map out;
    for (const auto& [name, one] : *object) out.set(std::string_view(name), value_of(one));
    return {templates::types::map, std::move(out)};
  }
  if (value.is_bool()) return Value(value.get_bool());
  return value.is_string() ? Value(std::string(value.get_string())) : Value();
}

Value text_list_of(const json::object& object, std::string_view name) {
  std::vector<std::string> out;
  if (const json::value* const found = object.if_contains(name); found != nullptr && found->is_array())
    for (const json::value& one : found->get_array())
      if (one.is_string()) out.emplace_back(one.get_string());
  return Value::of_texts(out);
}

Value secret_of(const json::object& answer) {
  using vault::text_in;
  const json::value* const data = answer.if_contains("data");
  return {secret_type,
          Record{{{"RequestID", Value(text_in(answer, "request_id"))},
                  {"LeaseID", Value(text_in(answer, "lease_id"))},
                  {"LeaseDuration", Value(vault::number_in(answer, "lease_duration"))},
                  {"Renewable", Value(vault::truth_in(answer, "renewable"))},
                  {"Data", data != nullptr && data->is_object() ? value_of(*data)
                                                                : Value(templates::types::map, templates::Map{})},
                  {"Warnings", text_list_of(answer, "warnings")}},
                 {},
                 {}}};
}

Value names_of(const json::object& answer) {
  std::vector<std::string> names;
  const json::object& data = vault::object_in(answer, "data");
  if (const json::value* const keys = data.if_contains("keys"); keys != nullptr && keys->is_array())
    for (const json::value& one : keys->get_array())
      if (one.is_string()) names.emplace_back(one.get_string());
  std::ranges::sort(names);
  return Value::of_texts(names);
}

// With the line end that each part of a PEM file has.
std::string pem_in(std::string text) {
  if (!text.empty() && !text.ends_with('\n')) text += '\n';
  return text;
}

Value certificate_of(const json::object& answer) {
  const json::object& data = vault::object_in(answer, "data");
  std::vector<std::string> chain;
  if (const json::value* const found = data.if_contains("ca_chain"); found != nullptr && found->is_array())
    for (const json::value& one : found->get_array())
      if (one.is_string()) chain.push_back(pem_in(std::string(one.get_string())));
  const std::string issuer = pem_in(vault::text_in(data, "issuing_ca"));
  if (!issuer.empty() && std::ranges::find(chain, issuer) == chain.end()) chain.push_back(issuer);
  Record fields{{{"Cert", Value(pem_in(vault::text_in(data, "certificate")))},
                 {"Key", Value(pem_in(vault::text_in(data, "private_key")))},
                 {"CA", Value(issuer)},
                 {"CAChain", Value::of_texts(chain)}},
                {},
                {}};
  // `.Data.Cert` reads as `.Cert` does.
  Record out = fields;
  out.methods.emplace_back("Data", Value(certificate_type, std::move(fields)));
  return {certificate_type, std::move(out)};
}

std::string trimmed(std::string text, std::string_view what) {
  text.erase(0, std::min(text.size(), text.find_first_not_of(what)));
  text.resize(text.find_last_not_of(what) + 1);
  return text;
}

// In consul-template's words.
std::expected<Question, std::string> question_of(const templates::Dependency& wanted) {
  Question out;
  const std::string written = wanted.arguments.empty() ? "" : wanted.arguments.front();
  out.path = trimmed(trimmed(written, " \t\r\n"), "/");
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
    out.data[trimmed(pair.substr(0, equals), " \t\r\n")] = trimmed(pair.substr(equals + 1), " \t\r\n");
  }
  if (writes) {
    out.kind = Question::Kind::write;
  } else if (const auto mark = out.path.find('?'); mark != std::string::npos) {
    out.query = out.path.substr(mark + 1);
    out.path = trimmed(out.path.substr(0, mark), "/");
  }
  return out;
}

// What is written may be a secret: only the path is told.
std::string name_of(const Question& question) {
  constexpr const char* kinds[] = {"read", "list", "write"};
  return fmt::format("vault.{}({})", kinds[static_cast<std::size_t>(question.kind)], question.path);
}

class VaultSource final : public TemplateSource {
 public:
  explicit VaultSource(Changed changed) : changed_(std::move(changed)) {}

  bool serves(const StepTurn&, const templates::Dependency& wanted) const override { return wanted.service == "Vault"; }
  Found find(StepTurn& turn, const templates::Dependency& wanted) override;
  void ask(StepTurn& turn) override;
  Instant deadline() const override { return has_token_ ? secrets_.deadline() : Instant::never(); }
  void stop(StepTurn&) override {
    secrets_.stop();
    calls_.cancel_all();
  }

 private:
  void answered(StepTurn& turn, const world::HttpAnswered& answer);

  Changed changed_;
  StepCalls calls_;
  vault::Secrets secrets_;
  world::WorkToken last_request_;  // the numbers by which `secrets_` knows its requests
  bool has_token_ = false;
};

TemplateSource::Found VaultSource::find(StepTurn& turn, const templates::Dependency& wanted) {
  if (!turn.place.task.vault)
    return std::unexpected(fmt::format("the function \"{}\" needs a vault block in the job file", wanted.function));
  if (wanted.arguments.empty()) return Value();
  const auto question = question_of(wanted);
  if (!question) return std::unexpected(question.error());
  const vault::Secrets::Answer answer = secrets_.ask(*question);
  if (answer == nullptr) return std::nullopt;
  if (question->kind == Question::Kind::list) return names_of(*answer);
  if (answer->empty()) return Value();
  return wanted.function == "pkiCert" ? certificate_of(*answer) : secret_of(*answer);
}

void VaultSource::ask(StepTurn& turn) {
  const auto config =
      turn.place.task.vault ? turn.config.vaults.find(turn.place.task.vault->cluster) : turn.config.vaults.end();
  const auto credential = turn.prepared.credentials.find("vault");
  has_token_ = credential != turn.prepared.credentials.end() && config != turn.config.vaults.end();
  if (!has_token_) return;
  const vault::Access access{credential->second.token, credential->second.scope};
  const auto number = [&] { return ++last_request_; };
  for (const world::CallHttp& call : secrets_.take_due(turn.now, config->second, access, number))
    calls_.send<world::HttpAnswered>(turn, call, "a secret from Vault",
                                     [this, own = call.token](StepTurn& next, world::HttpAnswered answer) {
                                       answer.token = own;
                                       answered(next, answer);
                                     });
}

void VaultSource::answered(StepTurn& turn, const world::HttpAnswered& answer) {
  const auto heard = secrets_.answered(turn.now, answer, turn.rng);
  if (heard && heard->failure)
    turn.news.emplace_back(StepNoted{
        task_event::of_source("Template", fmt::format("{}: {}", name_of(heard->question), heard->failure->text))});
  ask(turn);
  if (heard && heard->is_new) changed_(turn);
}

}  // namespace

std::unique_ptr<TemplateSource> make_vault_source(const TemplateSource::Changed& changed) {
  return std::make_unique<VaultSource>(changed);
}

}  // namespace core::client
