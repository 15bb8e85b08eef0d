#include "simulator/scenario/known_jobs.hpp"

#include <algorithm>
#include <set>

#include <fmt/format.h>

#include "simulator/scenario/cli_words.hpp"
#include "simulator/scenario/own_jobs.hpp"

namespace simulator {
namespace {

// For a command whose job, if it has one, could not be read with the scenario.
bool may_register_jobs(const OperatorCommand& command) {
  const auto words = split_words(command.words).value_or(std::vector<std::string>{});
  return std::ranges::any_of(words, [](const std::string& word) {
    return word == "run" || word == "restore" || word == "import" || word == "migrate" || word.contains("/v1/job");
  });
}

}  // namespace

void each_action(const Scenario& scenario, const std::function<void(Place, const Action&)>& each) {
  for (const Entry& entry : scenario.timeline) each(entry.place, entry.action);
  for (const Nemesis& nemesis : scenario.nemeses) each(nemesis.place, nemesis.action);
}

bool KnownJobs::Known::is_called(std::string_view name) const {
  const bool is_pattern = id.ends_with('*');
  const std::string_view stem = std::string_view(id).substr(0, id.size() - (is_pattern ? 1 : 0));
  if (!name.starts_with(stem)) return false;
  std::string_view rest = name.substr(stem.size());
  if (is_pattern) {
    const std::size_t digits = std::min(rest.find_first_not_of("0123456789"), rest.size());
    if (digits == 0) return false;
    rest.remove_prefix(digits);
  }
  return rest.empty() || (job->is_periodic() && rest.starts_with("/periodic-")) ||
         (job->is_parameterized() && rest.starts_with("/dispatch-"));
}

KnownJobs::KnownJobs(const Scenario& scenario) {
  each_action(scenario, [&](Place, const Action& action) {
    if (const auto* run = core::base::get_if<RunJob>(&action); run != nullptr && run->job) {
      all_.push_back({run->id.empty() ? run->job->id : run->id, run->job.get()});
      has_commands_or_patterns_ = has_commands_or_patterns_ || run->id.ends_with('*');
    } else if (const auto* command = core::base::get_if<OperatorCommand>(&action)) {
      has_commands_or_patterns_ = true;
      if (command->job) all_.push_back({command->job->id, command->job.get()});
      has_unknown_ = has_unknown_ || (!command->job && may_register_jobs(*command));
    }
  });
  if (scenario.workload && scenario.workload->steps.high > 0) generated_prefixes_.push_back(generated::job_prefix);
  if (scenario.api) generated_prefixes_.push_back(api_users::job_prefix);
  if (scenario.registers) generated_prefixes_.push_back(register_prefix);
}

bool KnownJobs::accepts_any(Place place, const Reading& reading) const {
  return has_unknown_ || (has_commands_or_patterns_ && !reading.must_match(place));
}

void KnownJobs::check_id(Place place, const std::string& id, Reading& reading) const {
  if (id.empty() || accepts_any(place, reading)) return;
  if (std::ranges::none_of(all_, [&](const Known& known) { return known.is_called(id); }) &&
      std::ranges::none_of(generated_prefixes_, [&](std::string_view prefix) { return id.starts_with(prefix); }))
    refuse(place, id, reading);
}

void KnownJobs::check_pattern(Place place, const std::string& pattern, Reading& reading) const {
  const std::string start = pattern.substr(0, pattern.size() - 1);
  const auto fits = [&](const Known& known) {
    return known.id.starts_with(start) || known.is_called(start) || known.is_called(start + '1');
  };
  const auto overlaps = [&](std::string_view prefix) { return prefix.starts_with(start) || start.starts_with(prefix); };
  if (!accepts_any(place, reading) && std::ranges::none_of(all_, fits) &&
      std::ranges::none_of(generated_prefixes_, overlaps))
    refuse(place, pattern, reading);
}

void KnownJobs::refuse(Place place, const std::string& id, Reading& reading) const {
  std::set<std::string_view> ids;
  for (const Known& known : all_) ids.insert(known.id);
  const std::vector<std::string_view> known(ids.begin(), ids.end());
  reading.fail(place, fmt::format("job \"{}\", which the scenario never runs", id),
               known.empty() ? "a job from a \"run\" action" : "one of its jobs: " + one_of(known), nearest(id, known));
}

std::vector<std::string> image_spellings(const std::string& image) {
  std::string_view bare = image;
  for (const std::string_view prefix : {"docker://", "https://", "docker.io/", "library/"})
    if (bare.starts_with(prefix)) bare.remove_prefix(prefix.size());
  constexpr std::string_view default_tag = ":latest";
  if (bare.ends_with(default_tag)) bare.remove_suffix(default_tag.size());
  const bool has_tag = bare.substr(bare.rfind('/') + 1).contains(':');
  std::vector<std::string> out{image};
  for (const std::string_view registry : {"", "docker.io/", "docker.io/library/"}) {
    out.push_back(fmt::format("{}{}", registry, bare));
    if (!has_tag) out.push_back(fmt::format("{}{}{}", registry, bare, default_tag));
  }
  return out;
}

}  // namespace simulator
