#include "core/client/node/secret_providers.hpp"

#include <algorithm>
#include <set>
#include <string_view>
#include <utility>

#include "core/client/task/secret_program.hpp"
#include "core/client/volumes/programs.hpp"

namespace core::client {
namespace {

constexpr Duration longest_wait_for_providers = 10s;
constexpr Duration provider_retry = 1min;
constexpr std::size_t max_secret_providers = 64;

// Parses a NUL-separated list of provider names. Skips "nomad" and "vault", because plugins cannot replace the built-in
// providers.
std::set<std::string> provider_names_in(std::string_view listing) {
  std::set<std::string> names;
  while (!listing.empty()) {
    const std::string_view name = listing.substr(0, listing.find('\0'));
    listing.remove_prefix(std::min(listing.size(), name.size() + 1));
    if (!name.empty() && name != "nomad" && name != "vault") names.emplace(name);
  }
  return names;
}

}  // namespace

void SecretProviders::on(Turn& turn, const HostKnown& known) {
  if (folder_.empty()) return;
  // Delay the startup of an existing node until its providers are detected. If it registered without a provider, the
  // servers would stop the system tasks that need that provider.
  if (known.had_ids) {
    startup_.hold();
    holds_start_until_ = turn.now.instant + longest_wait_for_providers;
  }
  list(turn);
}

void SecretProviders::on(Turn& turn, const LookAtHostAgain&) {
  if (round_ > 0) list(turn);
}

void SecretProviders::wake(Turn& turn) {
  if (retry_at_ <= turn.now.instant) list(turn);
  if (holds_start_until_ > turn.now.instant) return;
  turn.log(world::LogLevel::warn, "starting without the secret providers that have not responded yet");
  release_start();
}

void SecretProviders::release_start() {
  if (std::exchange(holds_start_until_, Instant::never()) != Instant::never()) startup_.release();
}

void SecretProviders::list(Turn& turn) {
  retry_at_ = Instant::never();
  send<world::ProgramRan>(turn, calls_, volume_helper({"plugins", folder_}), "the list of secret providers",
                          [this, round = ++round_](Turn& next, const world::ProgramRan& ran) {
                            if (round == round_) listed(next, ran);
                          });
}

void SecretProviders::listed(Turn& turn, const world::ProgramRan& ran) {
  const auto listing = helper_result(ran);
  if (!listing) {
    turn.log(world::LogLevel::warn, "error finding secrets plugins", {{"dir", folder_}, {"error", listing.error()}});
    return release_start();
  }
  std::set<std::string> names = provider_names_in(*listing);
  if (names.size() > max_secret_providers) {
    turn.log(world::LogLevel::warn,
             "too many secret provider plugins; loading them in alphabetical order up to the limit",
             {{"dir", folder_}, {"limit", std::to_string(max_secret_providers)}});
    names.erase(std::next(names.begin(), max_secret_providers), names.end());
  }
  for (const auto& [name, version] : std::map(versions_))
    if (!names.contains(name)) set_version(turn, name, "");
  unanswered_ = names.size();
  for (const std::string& name : names)
    send<world::ProgramRan>(turn, calls_, secret_fingerprint_call(folder_ + '/' + name),
                            "the version of the secret provider " + name,
                            [this, name, round = round_](Turn& next, const world::ProgramRan& answer) {
                              if (round == round_) fingerprinted(next, name, answer);
                            });
  if (names.empty()) release_start();
}

void SecretProviders::fingerprinted(Turn& turn, const std::string& name, const world::ProgramRan& ran) {
  const auto version = read_secret_fingerprint(ran);
  if (version)
    failing_.erase(name);
  else
    retry_at_ = turn.now.instant + provider_retry;
  if (!version && failing_.insert(name).second)
    turn.log(world::LogLevel::error, "secrets plugin failed fingerprint",
             {{"plugin", name}, {"error", version.error()}});
  if (ran.code != world::ErrorCode::timed_out) set_version(turn, name, version.value_or(""));
  if (--unanswered_ == 0) release_start();
}

void SecretProviders::set_version(Turn& turn, const std::string& name, const std::string& version) {
  const std::string attribute = "plugins.secrets." + name + ".version";
  if (version.empty())
    versions_.erase(name);
  else
    versions_[name] = version;
  node_.change(turn, [&](model::Node& node) {
    if (version.empty())
      node.attributes.erase(attribute);
    else
      node.attributes[attribute] = version;
  });
}

}  // namespace core::client
