#include "core/client/task/steps/vault_token.hpp"

#include <set>
#include <string>

#include <fmt/format.h>
#include <boost/json/object.hpp>

#include "core/client/task/task_event.hpp"
#include "core/vault/session.hpp"

namespace core::client {
namespace {

constexpr Duration missing_identity_told_after = 3s;
constexpr std::uint32_t for_its_user = 0600;
constexpr std::uint32_t for_any_user = 0644;  // of an image: nobody here knows which

class VaultToken final : public Step {
 public:
  void begin(StepTurn& turn) override {
    if (config_of(turn) == nullptr)
      return fail(turn, fmt::format("no client configuration found for Vault cluster \"{}\"", wish_of(turn).cluster));
    waits_ = true;
    open(turn);
    session_->need(turn.now);
    // What the task was given before is still there, and renewed from now on.
    if (session_->is_valid(turn.now)) return token_is_there(turn);
    tell_at_ = turn.now.instant + missing_identity_told_after;
    go_on(turn);
  }

  void resume(StepTurn& turn) override {
    if (config_of(turn) == nullptr || kept_.empty()) return;
    open(turn);
    turn.prepared.vault = session_->access(*config_of(turn));
    go_on(turn);
  }

  void handle(StepTurn& turn, const WorkAnswer& answer) override {
    if (!is_open_) return;
    if (std::holds_alternative<ServicesHeard>(answer)) return go_on(turn);
    if (const auto* const http = std::get_if<world::HttpAnswered>(&answer); http != nullptr && http->token == call_)
      return answered(turn, *http);
    const auto* const written = std::get_if<world::TaskFileWritten>(&answer);
    if (written == nullptr || written->token != write_) return;
    write_.reset();
    if (!written->error.empty()) return fail(turn, "failed to write Vault token to disk: " + written->error);
    file_is_there(turn);
  }

  void wake(StepTurn& turn) override {
    if (tell_at_ <= turn.now.instant) {
      tell_at_ = Instant::never();
      if (waits_ && !has_identity_) note(turn, "Waiting for the servers to sign the task's identity");
    }
    if (is_open_) go_on(turn);
  }

  Instant deadline() const override {
    return is_open_ && session_ ? std::min(tell_at_, session_->deadline()) : Instant::never();
  }

  void stop(StepTurn& turn) override {
    turn.catalogue.forget(turn.key());
    for (auto* const open : {&call_, &write_}) {
      if (!*open) continue;
      turn.work.forget(**open);
      turn.out.emplace_back(world::EndWork{**open});
      open->reset();
    }
    if (session_) session_->forget_call();
    is_open_ = waits_ = false;
    is_replacement_ = false;
    tell_at_ = Instant::never();
  }

  // So that a later life of the agent goes on with the token that the task has.
  std::set<std::string> kept() const override {
    if (session_ && !session_->token().empty()) return {session_->token()};
    return kept_;
  }
  void restore(const std::set<std::string>& kept) override { kept_ = kept; }

 private:
  static const model::Vault& wish_of(const StepTurn& turn) { return *turn.place.task.vault; }
  static const vault::Config* config_of(const StepTurn& turn) {
    const auto found = turn.config.vaults.find(wish_of(turn).cluster);
    return found == turn.config.vaults.end() ? nullptr : &found->second;
  }

  void open(StepTurn& turn) {
    is_open_ = true;
    told_.clear();
    if (session_) return;
    const model::Vault& wish = wish_of(turn);
    session_.emplace(vault::Session::Wish{wish.role, wish.namespace_, wish.allow_token_expiration});
    if (!kept_.empty()) session_->take_up(*kept_.begin());
    kept_.clear();
  }

  // The newest token that the servers have signed, and what is due by now.
  void go_on(StepTurn& turn) {
    const Catalogue::Answer answer = turn.catalogue.identities(turn.key());
    const boost::json::value* const tokens =
        answer != nullptr && answer->is_object() ? answer->get_object().if_contains("Tokens") : nullptr;
    const std::string name = "vault_" + wish_of(turn).cluster;
    const boost::json::value* const token =
        tokens != nullptr && tokens->is_object() ? tokens->get_object().if_contains(name) : nullptr;
    has_identity_ = token != nullptr && token->is_string();
    if (has_identity_) session_->set_identity(std::string(token->get_string()));
    if (tokens != nullptr && !has_identity_ && waits_ && !session_->is_valid(turn.now))
      return fail(turn, fmt::format("the task has no identity named {}, and the servers have no default_identity for "
                                    "the Vault cluster \"{}\"",
                                    name, wish_of(turn).cluster));
    auto call = session_->take_due(turn.now, *config_of(turn));
    if (!call) return;
    call->token = turn.work.next(turn.key());
    call_ = call->token;
    turn.out.emplace_back(std::move(*call));
  }

  void answered(StepTurn& turn, const world::HttpAnswered& answer) {
    call_.reset();
    const vault::Session::News news = session_->answered(turn.now, answer, turn.rng);
    if (news.failure) {
      if (news.is_hopeless) return fail(turn, "failed to derive vault token: " + news.failure->text);
      if (std::exchange(told_, news.failure->text) != news.failure->text) note(turn, news.failure->text);
    } else {
      told_.clear();
    }
    if (news.is_new) {
      is_replacement_ = is_replacement_ || news.is_replacement;
      token_is_there(turn);
    } else if (waits_ && session_->is_valid(turn.now)) {
      token_is_there(turn);
    }
    if (is_open_) go_on(turn);
  }

  void token_is_there(StepTurn& turn) {
    turn.prepared.vault = session_->access(*config_of(turn));
    if (wish_of(turn).disable_file) return file_is_there(turn);
    const bool is_of_image = turn.abilities.files == drivers::Files::image;
    if (write_) turn.work.forget(*write_);
    write_ = turn.work.next(turn.key());
    turn.out.emplace_back(world::WriteTaskFile{.token = *write_,
                                               .key = turn.key(),
                                               .path = path_in_alloc(turn.place, "secrets/vault_token", false).value(),
                                               .bytes = session_->token(),
                                               .mode = is_of_image ? for_any_user : for_its_user,
                                               .uid = {},
                                               .gid = {}});
  }

  void file_is_there(StepTurn& turn) {
    if (waits_) {
      set_variables(turn);
      waits_ = is_replacement_ = false;
      tell_at_ = Instant::never();
      turn.news.emplace_back(StepDone{});
      return;
    }
    if (!std::exchange(is_replacement_, false)) return;
    const model::Vault& wish = wish_of(turn);
    const std::string why = "Vault: new Vault token acquired";
    if (wish.change_mode == "restart")
      turn.news.emplace_back(RestartWanted{task_event::restart_signaled(why)});
    else if (wish.change_mode == "signal")
      turn.news.emplace_back(SignalWanted{wish.change_signal, task_event::signaling(wish.change_signal, why)});
    else
      note(turn, "new Vault token acquired");
  }

  // What the job says of these variables itself counts more.
  static void set_variables(StepTurn& turn) {
    if (!wish_of(turn).env) return;
    const auto set = [&](const char* name, const std::string& value) {
      if (!value.empty() && !turn.place.task.env.contains(name)) turn.prepared.env.set(name, value);
    };
    set("VAULT_TOKEN", turn.prepared.vault->token);
    set("VAULT_NAMESPACE", turn.prepared.vault->name_space);
  }

  static void note(StepTurn& turn, const std::string& what) {
    turn.news.emplace_back(StepNoted{task_event::of_source("Vault", what)});
  }

  void fail(StepTurn& turn, const std::string& why) {
    const bool waited = waits_ || !is_open_;
    stop(turn);
    auto event = task_event::killing_failed("Vault: " + why);
    if (waited)
      turn.news.emplace_back(StepFailed{std::move(event), false});
    else
      turn.news.emplace_back(FailWanted{std::move(event)});
  }

  bool is_open_ = false;  // the task runs, or is about to
  bool waits_ = false;    // the task does, for its start
  bool has_identity_ = false;
  bool is_replacement_ = false;  // the task is to hear of the token that is being written
  std::optional<vault::Session> session_;
  std::set<std::string> kept_;  // the token of an earlier life
  std::optional<world::WorkToken> call_;
  std::optional<world::WorkToken> write_;
  std::string told_;  // the last failure that was told
  Instant tell_at_ = Instant::never();
};

}  // namespace

bool wants_vault_token(const model::TaskGroup&, const model::Task& task) { return task.vault.has_value(); }

std::unique_ptr<Step> make_vault_token_step() { return std::make_unique<VaultToken>(); }

}  // namespace core::client
