#include "core/client/task/steps/artifacts.hpp"

#include <algorithm>
#include <iterator>
#include <map>
#include <optional>
#include <set>
#include <utility>

#include <fmt/format.h>

#include "core/artifact/source.hpp"
#include "core/artifact/url.hpp"
#include "core/base/backoff.hpp"
#include "core/client/task/prefetch.hpp"
#include "core/client/task/task_event.hpp"
#include "core/describe/hash.hpp"

namespace core::client {
namespace {

constexpr std::size_t artifacts_at_once = 3;
constexpr base::Backoff download_backoff{500ms, 10s};

// Anyone who can read the allocation sees this message, so passwords and tokens are redacted.
std::string failure_text(const model::Artifact& failed, std::string_view why) {
  return fmt::format("failed to download artifact \"{}\": {}", artifact::redacted(failed.getter_source), why);
}

// True if the download was interrupted, or failed with an HTTP status that indicates a transient error.
bool is_worth_a_retry(const world::ArtifactFetched& failed) {
  constexpr std::uint16_t transient_statuses[] = {408, 425, 429, 500, 502, 503, 504};
  return failed.interrupted || std::ranges::count(transient_statuses, failed.status) > 0;
}

Duration download_timeout(const Config& config, artifact::Source::Kind kind) {
  using Kind = artifact::Source::Kind;
  switch (kind) {
    case Kind::git:
      return config.artifact_git_timeout;
    case Kind::hg:
      return config.artifact_hg_timeout;
    case Kind::s3:
      return config.artifact_s3_timeout;
    case Kind::gcs:
      return config.artifact_gcs_timeout;
    case Kind::http:
      break;
  }
  return config.artifacts.time;
}

world::FetchArtifact first_attempt(const StepTurn& turn, const model::Artifact& artifact,
                                   const std::string& destination) {
  const TaskEnv& env = turn.prepared.env;
  world::FetchArtifact fetch;
  fetch.key = turn.key();
  fetch.source = env.interpolate(artifact.getter_source);
  for (const auto& [name, value] : artifact.getter_options) fetch.options[name] = env.interpolate(value);
  for (const auto& [name, value] : artifact.getter_headers) fetch.headers[name] = env.interpolate(value);
  fetch.mode = artifact.getter_mode.empty() ? "any" : artifact.getter_mode;
  fetch.destination = destination;
  fetch.insecure = artifact.getter_insecure;
  if (artifact.chown) fetch.owner = turn.place.task.user;
  fetch.limits = turn.config.artifacts;
  const auto source = artifact::parse_source(fetch.source, fetch.options, fetch.mode);
  if (source) fetch.limits.time = download_timeout(turn.config, source->kind);
  fetch.instance = turn.config.instance;
  return fetch;
}

bool is_artifact_known_early(const StepTurn& turn, const model::Artifact& artifact) {
  const auto is_known = [&](const std::string& text) {
    return is_known_early(turn.place.task, turn.prepared.env, text);
  };
  const auto is_value_known = [&](const auto& entry) { return is_known(entry.second); };
  return is_known(artifact.getter_source) && is_known(artifact.relative_dest) &&
         std::ranges::all_of(artifact.getter_options, is_value_known) &&
         std::ranges::all_of(artifact.getter_headers, is_value_known);
}

// Whether the content is the same whenever it is downloaded. A checksum of type "file" is itself a download.
bool has_fixed_content(const model::Artifact& artifact) {
  const auto checksum = artifact.getter_options.find("checksum");
  return checksum != artifact.getter_options.end() && !checksum->second.empty() &&
         !checksum->second.starts_with("file:");
}

class Artifacts final : public Step {
 public:
  explicit Artifacts(StoredStep fetched) : fetched_(std::move(fetched)) {}

  void begin(StepTurn& turn) override {
    start_over(turn);
    const auto& all = turn.place.task.artifacts;
    if (std::ranges::any_of(all, [&](const model::Artifact& one) { return !fetched_.contains(artifact_name(one)); }))
      turn.news.emplace_back(StepNoted{task_event::downloading_artifacts()});
    go_on(turn);
  }

  void prefetch(StepTurn& turn, bool is_awaited) override {
    start_over(turn);
    early_.emplace();
    const auto& all = turn.place.task.artifacts;
    for (std::size_t index = 0; index < all.size(); ++index) {
      if (staged_.contains(index) || (!is_awaited && !has_fixed_content(all[index]))) continue;
      if (is_artifact_known_early(turn, all[index]))
        early_->insert(index);
      else if (is_awaited)
        turn.news.emplace_back(StepNoted{not_prefetched(fmt::format("Artifact {}", index + 1))});
    }
    go_on(turn);
  }

  void wake(StepTurn& turn) override {
    for (auto& [index, download] : open_)
      if (download.retry_at <= turn.now.instant) attempt(turn, index);
  }

  Instant deadline() const override {
    Instant earliest = Instant::never();
    for (const auto& [index, download] : open_) earliest = std::min(earliest, download.retry_at);
    return earliest;
  }

  void stop(StepTurn& turn) override {
    start_over(turn);
    for (const auto& [index, token] : std::exchange(staged_, {})) turn.out.emplace_back(world::EndWork{token});
  }

  // Omits artifacts in a memory-backed directory, because they do not survive a reboot.
  StoredStep stored() const override {
    StoredStep out;
    std::ranges::set_difference(fetched_, in_memory_, std::inserter(out, out.end()));
    return out;
  }

 private:
  struct Download {
    model::Artifact artifact;
    world::FetchArtifact fetch;  // the request for the next attempt
    Instant ends;                // deadline for all attempts together
    std::uint32_t attempts = 0;
    std::uint64_t requests_done = 0;
    Duration pause = download_backoff.first;
    Instant retry_at = Instant::never();  // time of the next attempt; never() while a call is pending
  };

  // Cancelling a call discards its staging area. A download that is waiting to retry has no pending call, so its
  // staging area is discarded explicitly.
  void start_over(StepTurn& turn) {
    calls_.cancel_all();
    for (const auto& [index, download] : open_)
      if (download.retry_at != Instant::never()) turn.out.emplace_back(world::EndWork{download.fetch.resumes});
    open_.clear();
    early_.reset();
    failure_.reset();
    next_ = 0;
  }

  // Starts more downloads, up to the concurrency limit. After a failure no new download starts, but running ones finish
  // so that they need not be repeated.
  void go_on(StepTurn& turn) {
    const auto& all = turn.place.task.artifacts;
    while (!failure_ && open_.size() < artifacts_at_once && next_ < all.size()) {
      const std::size_t index = next_++;
      if (early_ && !early_->contains(index)) continue;
      if (!fetched_.contains(artifact_name(all[index]))) start(turn, index);
    }
    if (!open_.empty()) return;
    if (failure_)
      turn.news.emplace_back(*std::exchange(failure_, std::nullopt));
    else
      turn.news.emplace_back(StepDone{});
  }

  void start(StepTurn& turn, std::size_t index) {
    const model::Artifact& artifact = turn.place.task.artifacts[index];
    const auto destination = path_in_alloc(turn.place, artifact.relative_dest, false);
    if (!destination) {
      const std::string why =
          fmt::format("destination \"{}\" is outside the allocation directory", artifact.relative_dest);
      failure_ = StepFailed{task_event::failed_artifact(failure_text(artifact, why)), false};
      return;
    }
    world::FetchArtifact fetch = first_attempt(turn, artifact, *destination);
    const Instant ends = fetch.limits.time > Duration{} ? turn.now.instant + fetch.limits.time : Instant::never();
    open_.emplace(index, Download{artifact, std::move(fetch), ends});
    if (const auto staged = staged_.extract(index)) return install(turn, index, staged.mapped());
    attempt(turn, index);
  }

  void attempt(StepTurn& turn, std::size_t index) {
    Download& download = open_.at(index);
    download.retry_at = Instant::never();
    ++download.attempts;
    // Keep the time limit above zero, because zero means no limit.
    if (download.ends != Instant::never())
      download.fetch.limits.time = std::max(download.ends - turn.now.instant, Duration{1});
    calls_.send<world::ArtifactFetched>(
        turn, download.fetch, "the download of an artifact",
        [this, index](StepTurn& next, const world::ArtifactFetched& fetched) { attempt_ended(next, index, fetched); });
  }

  void attempt_ended(StepTurn& turn, std::size_t index, const world::ArtifactFetched& fetched) {
    if (fetched.error.empty() && early_) {
      staged_.emplace(index, fetched.token);
      open_.erase(index);
      return go_on(turn);
    }
    if (fetched.error.empty()) return install(turn, index, fetched.token);
    Download& download = open_.at(index);
    // Each request to an object store has its own retries.
    if (std::exchange(download.requests_done, fetched.requests_done) < fetched.requests_done) {
      download.attempts = 1;
      download.pause = download_backoff.first;
    }
    const Instant retry_at = turn.now.instant + download.pause;
    if (is_worth_a_retry(fetched) && download.attempts <= download.fetch.limits.retries && retry_at < download.ends) {
      download.fetch.resumes = fetched.token;
      download.retry_at = retry_at;
      download.pause = download_backoff.next(download.pause);
      return;
    }
    turn.out.emplace_back(world::EndWork{fetched.token});
    const std::string tries = download.attempts > 1 ? fmt::format(" (tried {} times)", download.attempts) : "";
    // A failure after the deadline is always recoverable. If the host never responded, the client generated the timeout
    // itself and `recoverable` is not set.
    finish(turn, index, fetched.error + tries, fetched.recoverable || turn.now.instant >= download.ends);
  }

  void install(StepTurn& turn, std::size_t index, world::WorkToken staged) {
    calls_.send<world::TaskFileWritten>(turn, world::InstallArtifact{{}, turn.key(), staged},
                                        "the installation of an artifact",
                                        [this, index](StepTurn& next, const world::TaskFileWritten& written) {
                                          finish(next, index, written.error, true);
                                        });
  }

  void finish(StepTurn& turn, std::size_t index, const std::string& error, bool recoverable) {
    const Download download = std::move(open_.extract(index).mapped());
    if (error.empty()) {
      fetched_.insert(artifact_name(download.artifact));
      if ((download.fetch.destination + '/').starts_with(turn.place.task.name + "/secrets/"))
        in_memory_.insert(artifact_name(download.artifact));
    } else if (!failure_) {
      const std::string why = turn.secrets.apply(error);
      failure_ = StepFailed{task_event::failed_artifact(failure_text(download.artifact, why)), recoverable};
    }
    go_on(turn);
  }

  StepCalls calls_;
  StoredStep fetched_;
  StoredStep in_memory_;                            // artifacts in memory, which a restarted agent fetches again
  std::map<std::size_t, Download> open_;            // by index in the task's artifact list
  std::map<std::size_t, world::WorkToken> staged_;  // downloaded by prefetch(), and not installed yet
  std::optional<std::set<std::size_t>> early_;      // during prefetch(), the artifacts to download
  std::size_t next_ = 0;
  std::optional<StepFailed> failure_;
};

}  // namespace

std::string artifact_name(const model::Artifact& artifact) {
  return fmt::format("{:016x}", describe::hash_of(artifact));
}

std::unique_ptr<Step> make_artifacts_step(const StoredStep& stored) { return std::make_unique<Artifacts>(stored); }

}  // namespace core::client
