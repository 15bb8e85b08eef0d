#include "core/vault/presence.hpp"

#include <algorithm>
#include <utility>

#include "core/base/backoff.hpp"
#include "core/vault/request.hpp"

namespace core::vault {
namespace {

constexpr base::Backoff presence_backoff{1s, 15s};  // short, because Vault may still be starting

}  // namespace

std::optional<world::CallHttp> Presence::take_due(Now now, const Config& config) {
  if (asking_ || due_ > now.instant) return std::nullopt;
  asking_ = true;
  return get(config, {}, "sys/seal-status");
}

Presence::News Presence::answered(Now now, const world::HttpAnswered& answer, Rng& rng) {
  asking_ = false;
  std::string failure;
  if (auto failed = failure_of(answer)) failure = std::move(failed->text);
  const boost::json::object status = object_of(answer);
  std::string version = text_in(status, "version");
  if (failure.empty() && version.empty()) failure = "the sys/seal-status response contains no version";
  if (!failure.empty()) {
    const Duration wait = presence_backoff.after(failures_++);
    due_ = now.instant + rng.between(wait, 2 * wait);
    const bool is_new = std::exchange(failure_, failure) != failure;
    return {.attributes = {}, .failure = is_new ? std::move(failure) : std::string()};
  }
  due_ = Instant::never();
  if (version.starts_with("Vault ")) version.erase(0, 6);
  const std::string prefix = name_ == "default" ? "vault." : "vault." + name_ + ".";
  return {.attributes = {{prefix + "accessible", "true"},
                         {prefix + "version", std::move(version)},
                         {prefix + "cluster_id", text_in(status, "cluster_id")},
                         {prefix + "cluster_name", text_in(status, "cluster_name")}},
          .failure = {}};
}

}  // namespace core::vault
