#include "core/server/leader/replication.hpp"

#include <algorithm>
#include <iterator>
#include <utility>
#include <variant>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "core/base/backoff.hpp"
#include "core/describe/text.hpp"
#include "core/server/consensus/entries.hpp"

namespace core::server {
namespace {

constexpr Duration changes_gathered_for = 100ms;
constexpr base::Backoff replication_backoff{1s, 30s};  // doubles after each failure
constexpr Duration pause_for_jobs = 1min;
constexpr std::size_t longest_reason = 500;
constexpr std::size_t place_of_namespaces = 0;
static_assert(std::same_as<std::tuple_element_t<place_of_namespaces, SharedTables>, state::Namespaces>);

/// Returns the error to log for a failed response, or an empty string on success.
std::string refusal_in(const wire::rpc::Body& answer) {
  if (const auto* const failure = base::get_if<wire::rpc::Failure>(&answer)) return failure->message;
  const auto* const reply = base::get_if<wire::rpc::ApiReply>(&answer);
  if (reply == nullptr) return "rpc error";
  if (reply->status == 200) return "";
  std::string why = reply->body.data.substr(0, longest_reason);
  if (reply->status == 403)
    why += " (acl.replication_token must be the secret ID of a management token in the authoritative region)";
  if (reply->status == 404) why = "the authoritative region's servers are too old to support replication: upgrade them";
  return why;
}

}  // namespace

void Replication::begin(Now now, Effects& effects) {
  const ReplicationConfig& config = leader_.config().replication;
  if (config.from.empty()) return;
  log(effects, world::LogLevel::info, "nomad",
      "replicating namespaces, node pools and ACLs from the authoritative region",
      {{"authoritative_region", config.from}});
  ask_at_ = now.instant;
}

void Replication::wake(Now now, Effects& effects) {
  if (ask_at_ > now.instant) return;
  ask_at_ = Instant::never();
  const ReplicationConfig& config = leader_.config().replication;
  wire::rpc::ApiForward request;
  request.method = "GET";
  request.target = std::string(shared_rows_route);
  if (seen_) {
    if (namespaces_again_ <= now.instant) {
      // An impossible index forces the table to be sent again, until a response has been applied.
      (*seen_)[place_of_namespaces] = UINT64_MAX;
      namespaces_again_ = Instant::never();
    }
    request.target += "?index=1&seen=" + text_of(*seen_);
    if (namespaces_again_ != Instant::never())
      request.target += "&wait=" + describe::duration_text(namespaces_again_ - now.instant);
  }
  if (!config.token.empty()) request.headers["x-nomad-token"] = config.token;
  leader_.ask_region(
      config.from, std::move(request),
      [this](Now at, const wire::rpc::Body& answer, Effects& out) { answered(at, answer, out); }, effects);
}

void Replication::answered(Now now, const wire::rpc::Body& answer, Effects& effects) {
  if (const std::string why = refusal_in(answer); !why.empty()) return failed(now, why, effects);
  const std::string& bytes = base::get<wire::rpc::ApiReply>(answer).body.data;
  const auto told = read_shared(bytes, known_level(leader_.config().level));
  if (!told) return failed(now, told.error(), effects);
  SharedChanges changes = changes_to(leader_.state(), *told, seen_, now.wall);
  left_.assign(std::make_move_iterator(changes.commands.begin()), std::make_move_iterator(changes.commands.end()));
  next_ = told->indexes;
  leader_.count("nomad.replication.rows", changes.rows);
  if (!changes.in_use.empty()) {
    namespaces_again_ = now.instant + pause_for_jobs;
    log(effects, world::LogLevel::warn, "nomad",
        "namespaces deleted in the authoritative region still have jobs in this region",
        {{"namespaces", fmt::format("{}", fmt::join(changes.in_use, ", "))}});
  }
  propose_next(now, effects);
}

void Replication::propose_next(Now now, Effects& effects) {
  if (!left_.empty()) {
    state::Command command = std::move(left_.front());
    left_.pop_front();
    const auto then = [this](Now at, const Outcome& outcome, Effects& out) {
      if (outcome.is_applied()) return propose_next(at, out);
      failed(at, outcome.error, out);
    };
    return leader_.propose(now, std::move(command), {.then = then}, effects);
  }
  seen_ = next_;
  if (std::exchange(pause_, {}) > Duration{})
    log(effects, world::LogLevel::info, "nomad", "replication from the authoritative region has resumed",
        {{"authoritative_region", leader_.config().replication.from}});
  ask_at_ = now.instant + changes_gathered_for;
}

void Replication::failed(Now now, const std::string& why, Effects& effects) {
  left_.clear();
  pause_ = replication_backoff.next(pause_);
  ask_at_ = now.instant + pause_;
  leader_.count("nomad.replication.failed", 1);
  log(effects, world::LogLevel::error, "nomad", "failed to replicate namespaces, node pools and ACLs",
      {{"authoritative_region", leader_.config().replication.from},
       {"error", why},
       {"next-try-in", describe::duration_text(pause_)}});
}

}  // namespace core::server
