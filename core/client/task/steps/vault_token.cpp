#include "core/client/task/steps/vault_token.hpp"

#include <algorithm>
#include <string>

#include <fmt/format.h>
#include <boost/json/object.hpp>

#include "core/client/task/steps/file_writer.hpp"
#include "core/client/task/task_event.hpp"
#include "core/model/event_reason.hpp"
#include "core/vault/session.hpp"

namespace core::client {
namespace {

constexpr Duration missing_identity_report_delay = 3s;
// These two sort after every token.
constexpr const char* unwritten_mark = "~unwritten";
constexpr const char* untold_mark = "~untold";
constexpr std::uint32_t for_its_user = 0600;
constexpr std::uint32_t for_any_user = 0644;  // for containers, whose user is unknown to the client

class VaultToken final : public Step {
 public:
  // The stored state is the task's current token, and marks while its file or its `change_mode` is outstanding.
  explicit VaultToken(const StoredStep& stored)
      : is_unwritten_(stored.contains(unwritten_mark)),
        is_replacement_(stored.contains(untold_mark)),
        stored_token_(stored.empty() ? "" : *stored.begin()) {}

  void begin(StepTurn& turn) override {
    if (turn.task_runs && (config_of(turn) == nullptr || stored_token_.empty())) return;  // there is nothing to renew
    if (config_of(turn) == nullptr)
      return fail(turn,
                  fmt::format("no client configuration found for Vault cluster \"{}\"", vault_block_of(turn).cluster));
    waits_ = !turn.task_runs;
    writer_.forget();
    open(turn);
    if (turn.task_runs) {
      is_unwritten_ ? on_token_ready(turn) : share_token(turn);
      set_variables(turn);
    } else {
      session_->need(turn.now);
      // If the task's previous token is still valid, reuse it.
      if (session_->is_valid(turn.now)) return on_token_ready(turn);
      report_at_ = turn.now.instant + missing_identity_report_delay;
    }
    go_on(turn);
  }

  void input_changed(StepTurn& turn, StepInput input) override {
    if (is_open_ && input == StepInput::queries) go_on(turn);
  }

  void wake(StepTurn& turn) override {
    writer_.wake(turn);
    if (report_at_ <= turn.now.instant) {
      report_at_ = Instant::never();
      if (waits_ && !has_identity_) note(turn, "Waiting for the servers to sign the task's identity");
    }
    if (is_open_) go_on(turn);
  }

  Instant deadline() const override {
    return is_open_ && session_ ? std::min({report_at_, session_->deadline(), writer_.deadline()}) : Instant::never();
  }
  bool has_outdated_file() const override { return writer_.is_delayed(); }

  void stop(StepTurn& turn) override {
    turn.catalogue.forget(turn.key());
    calls_.cancel_all();
    writer_.forget();
    if (session_) session_->forget_call();
    is_open_ = waits_ = false;
    is_replacement_ = false;
    report_at_ = Instant::never();
  }

  StoredStep stored() const override {
    const std::string& token = session_ ? session_->token() : stored_token_;
    if (token.empty()) return {};
    StoredStep out{token};
    if (is_unwritten_) out.insert(unwritten_mark);
    if (is_replacement_) out.insert(untold_mark);
    return out;
  }

 private:
  static const model::Vault& vault_block_of(const StepTurn& turn) { return *turn.place.task.vault; }
  static const vault::Config* config_of(const StepTurn& turn) {
    const auto found = turn.config.vaults.find(vault_block_of(turn).cluster);
    return found == turn.config.vaults.end() ? nullptr : &found->second;
  }

  void open(StepTurn& turn) {
    is_open_ = true;
    told_.clear();
    if (session_) return;
    const model::Vault& wish = vault_block_of(turn);
    session_.emplace(vault::Session::Wish{wish.role, wish.namespace_, wish.allow_token_expiration});
    if (!stored_token_.empty()) session_->take_up(std::exchange(stored_token_, {}));
  }

  // Passes the latest workload identity to the session and sends any due request.
  void go_on(StepTurn& turn) {
    const Catalogue::Answer answer = turn.catalogue.identities(turn.key());
    const boost::json::value* const tokens =
        answer != nullptr && answer->is_object() ? answer->get_object().if_contains("Tokens") : nullptr;
    const std::string name = "vault_" + vault_block_of(turn).cluster;
    const boost::json::value* const token =
        tokens != nullptr && tokens->is_object() ? tokens->get_object().if_contains(name) : nullptr;
    has_identity_ = token != nullptr && token->is_string();
    if (has_identity_) session_->set_identity(std::string(token->get_string()));
    if (tokens != nullptr && !has_identity_ && waits_ && !session_->is_valid(turn.now))
      return fail(turn, fmt::format("the task has no identity named {}, and the servers have no default_identity for "
                                    "the Vault cluster \"{}\"",
                                    name, vault_block_of(turn).cluster));
    if (auto call = session_->take_due(turn.now, *config_of(turn)))
      calls_.send<world::HttpAnswered>(
          turn, std::move(*call), "a Vault token",
          [this](StepTurn& next, const world::HttpAnswered& http) { answered(next, http); });
  }

  void answered(StepTurn& turn, const world::HttpAnswered& answer) {
    const vault::Session::News news = session_->answered(turn.now, answer, turn.rng);
    if (news.failure) {
      if (news.is_hopeless) return fail(turn, "failed to derive vault token: " + news.failure->text);
      if (std::exchange(told_, news.failure->text) != news.failure->text) note(turn, news.failure->text);
    } else {
      told_.clear();
    }
    if (news.is_new) {
      is_replacement_ = is_replacement_ || news.is_replacement;
      on_token_ready(turn);
    } else if (waits_ && session_->is_valid(turn.now)) {
      on_token_ready(turn);
    }
    if (is_open_) go_on(turn);
  }

  void share_token(StepTurn& turn) const {
    const vault::Access access = session_->access(*config_of(turn));
    turn.secrets.add(access.token);
    turn.prepared.credentials["vault"] = {access.token, access.name_space};
    turn.news.emplace_back(CredentialsChanged{});
  }

  void on_token_ready(StepTurn& turn) {
    share_token(turn);
    is_unwritten_ = !waits_;
    if (vault_block_of(turn).disable_file) return file_is_there(turn);
    writer_.write(turn, "token",
                  {.key = turn.key(),
                   .path = path_in_alloc(turn.place, "secrets/vault_token", false).value(),
                   .bytes = session_->token(),
                   .mode = turn.abilities.hides_user() ? for_any_user : for_its_user},
                  [this](StepTurn& next, const FileWriter::Written& written) {
                    if (!written.error.empty())
                      return fail(next, "failed to write Vault token to disk: " + written.error);
                    file_is_there(next);
                  });
  }

  void file_is_there(StepTurn& turn) {
    is_unwritten_ = false;
    if (waits_) {
      set_variables(turn);
      waits_ = is_replacement_ = false;
      report_at_ = Instant::never();
      turn.news.emplace_back(StepDone{});
      return;
    }
    if (!std::exchange(is_replacement_, false)) return;
    const model::Vault& wish = vault_block_of(turn);
    const std::string why = model::event_text(model::EventReason::vault_token_changed);
    if (wish.change_mode == "restart")
      turn.news.emplace_back(RestartWanted{task_event::restart_signaled(why)});
    else if (wish.change_mode == "signal")
      turn.news.emplace_back(SignalWanted{wish.change_signal, task_event::signaling(wish.change_signal, why)});
    else
      note(turn, "new Vault token acquired");
  }

  static void set_variables(StepTurn& turn) {
    if (!vault_block_of(turn).env) return;
    const Credential& credential = turn.prepared.credentials.at("vault");
    Variables variables{{"VAULT_TOKEN", credential.token}};
    if (!credential.scope.empty()) variables["VAULT_NAMESPACE"] = credential.scope;
    turn.prepared.env.provide(turn.place, variables);
  }

  static void note(StepTurn& turn, const std::string& what) {
    turn.news.emplace_back(StepNoted{task_event::of_source("Vault", what)});
  }

  void fail(StepTurn& turn, const std::string& why) {
    const bool waited = waits_ || !is_open_;
    stop(turn);
    auto event = task_event::killing_failed(model::event_text(model::EventReason::vault_failed, why));
    if (waited)
      turn.news.emplace_back(StepFailed{std::move(event), false});
    else
      turn.news.emplace_back(FailWanted{std::move(event)});
  }

  bool is_open_ = false;  // the task runs, or is about to
  bool waits_ = false;    // the task's start is waiting for this step
  bool has_identity_ = false;
  bool is_unwritten_ = false;    // the running task's file has an older token
  bool is_replacement_ = false;  // notify the task once the token is written
  std::optional<vault::Session> session_;
  std::string stored_token_;  // restored token, kept until the session is created
  StepCalls calls_;
  FileWriter writer_{waits_};
  std::string told_;  // the last reported failure
  Instant report_at_ = Instant::never();
};

}  // namespace

bool wants_vault_token(const model::TaskGroup&, const model::Task& task) { return task.vault.has_value(); }

std::unique_ptr<Step> make_vault_token_step(const StoredStep& stored) { return std::make_unique<VaultToken>(stored); }

}  // namespace core::client
