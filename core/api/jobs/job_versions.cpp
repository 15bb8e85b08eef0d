// Routes for job versions, their diffs and their tags.
#include <algorithm>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include <fmt/format.h>

#include "core/api/jobs/spec.hpp"
#include "core/api/routes.hpp"
#include "core/api/shapes.hpp"
#include "core/describe/json.hpp"
#include "core/state/gates.hpp"
#include "core/state/watch.hpp"

namespace core::api {
namespace {

namespace json = boost::json;
namespace watch = state::watch;
using state::Table;

struct Named {
  std::string job;
  std::string tag;
};

// Parses a path such as "web/versions/golden".
std::optional<Named> named_in(std::string_view id) {
  constexpr std::string_view between = "/versions/";
  const auto at = id.rfind(between);
  if (at == 0 || at == std::string_view::npos || at + between.size() == id.size()) return std::nullopt;
  return Named{std::string(id.substr(0, at)), std::string(id.substr(at + between.size()))};
}

Write tag_version(const Call& call, const Named& named, std::uint64_t version,
                  std::optional<model::JobVersionTag> tag) {
  json::object shown{{"Name", tag ? tag->name : ""},
                     {"Description", tag ? tag->description : ""},
                     {"TaggedTime", tag ? tag->tagged_time : 0}};
  const bool pretty = call.query.pretty();
  return Write{
      state::TagJobVersion{call.namespace_(), named.job, version, std::move(tag), call.now.wall},
      [pretty, shown = std::move(shown)](std::uint64_t index, const state::Applied& applied, const state::State&) {
        return applied.error.empty() ? written(shown, index, pretty) : failure(400, applied.error);
      }};
}

using Versions = std::vector<state::Ref<model::Job>>;  // newest first

bool is_unmet(const state::Ref<model::Job>& version) {
  return version->admission != nullptr && version->admission->unmet;
}

/// Returns the base version for diffs, or null to compare each version with its predecessor.
std::expected<state::Ref<model::Job>, Answer> compared_with(const Call& call, const Versions& versions) {
  const std::string tag = call.query.get("diff_tag");
  if (tag.empty() && call.query.get("diff_version").empty()) return nullptr;
  const auto number = call.query.number("diff_version", 0);
  if (!number) return std::unexpected(failure(400, "diff_version must be a whole number"));
  const auto is_meant = [&](const auto& job) {
    return tag.empty() ? job->version == *number : job->version_tag && job->version_tag->name == tag;
  };
  const auto found = std::ranges::find_if(versions, is_meant);
  if (found != versions.end()) return *found;
  return std::unexpected(failure(
      404, tag.empty() ? fmt::format("version {} not found", *number) : fmt::format("tag \"{}\" not found", tag)));
}

json::array diffs_of(const Versions& versions, const state::Ref<model::Job>& with) {
  json::array out;
  for (std::size_t i = 0; i < versions.size(); ++i)
    if (with != nullptr || i + 1 < versions.size())
      out.push_back(diff_json(with != nullptr ? with.get() : versions[i + 1].get(), versions[i].get()));
  return out;
}

}  // namespace

Outcome job_versions(Call& call) {
  Versions versions;
  std::uint64_t newest_change = 0;  // the maximum over all versions, because tagging can modify an old one
  call.state().submitted_versions(call.namespace_(), call.id, [&](const auto& job) {
    versions.push_back(job);
    newest_change = std::max(newest_change, job->modify_index);
    return true;
  });
  // Removing a tag can drop a version without changing any of the others, so then only the table's index shows it.
  const bool has_all = !versions.empty() && versions.size() == versions.front()->version + 1;
  std::uint64_t index = has_all ? newest_change : call.state().table_index(Table::job_versions);
  // Only the gate shows that a wait has ended in vain.
  const std::string key = state::job_key(call.namespace_(), call.id);
  const auto gate = call.state().row<state::JobGates>(key);
  if (std::ranges::any_of(versions, is_unmet)) index = std::max(index, call.state().table_index(Table::job_gates));
  // The current version is shown with the job's status.
  if (const auto job = call.state().job(call.namespace_(), call.id)) index = std::max(index, job->modify_index);
  std::vector watched{watch::job_versions(call.namespace_(), call.id), watch::job(call.namespace_(), call.id),
                      watch::row<state::JobGates>(key)};
  return read(call, index, std::move(watched), [&] {
    if (versions.empty()) return failure(404, "job versions not found");
    json::value diffs = nullptr;
    if (call.query.flag("diffs")) {
      const auto with = compared_with(call, versions);
      if (!with) return with.error();
      if (auto all = diffs_of(versions, *with); !all.empty()) diffs = std::move(all);
    }
    json::array shown;
    // A version is stored with the status that the job had before it. It is shown with the last one that it had itself.
    auto newer = call.state().job(call.namespace_(), call.id);
    const std::uint64_t current = newer != nullptr ? newer->version : 0;
    const auto waiting =
        state::waits_for_dependencies(gate.get()) ? state::waiting_version(call.state(), *gate) : nullptr;
    for (const auto& job : versions) {
      json::object& one = shown.emplace_back(job_json(*job)).as_object();
      const bool waits = is_unmet(job) && waiting != nullptr && waiting->version == job->version;
      if (is_unmet(job) && !job->stop) one["Wait"] = waits ? "waiting" : "never started";
      if (job->is_unapplied_update()) {
        one["Status"] = waits ? "pending" : "dead";
      } else {
        const bool is_next = newer != nullptr && (job->version == current || newer->previous_version() == job->version);
        const auto status = is_next ? newer->status : job->status;
        one["Status"] = describe::to_json(job->stop && job->version != current ? model::JobStatus::dead : status);
        newer = job;
      }
      // Charge twice, because the diff is about as large as the version.
      for (int times = 0; times < 2; ++times)
        if (!spend_on_json(call.budget, shown.back(), true)) return over_budget(call.budget);
    }
    return json_answer(call, json::object{{"Versions", std::move(shown)},
                                          {"Diffs", std::move(diffs)},
                                          {"Index", index},
                                          {"LastContact", last_contact_ms(call.view)},
                                          {"KnownLeader", knows_leader(call.view)}});
  });
}

Outcome job_tag(Call& call) {
  const auto named = named_in(call.id);
  if (!named) return Answer{404, {}, ""};
  const auto body = body_object(call.request);
  if (!body) return body.error();
  const auto version = number_member(*body, "Version");
  if (!version) return version.error();
  const auto latest = bool_member(*body, "Latest");
  if (!latest) return latest.error();
  auto description = text_member(*body, "Description");
  if (!description) return description.error();
  if (*version < 0) return failure(400, "Version: expected a whole number");
  if (*latest && *version > 0)
    return failure(400, fmt::format("version must be zero when tagging latest, got: {}", *version));
  const auto job = call.state().job(call.namespace_(), named->job);
  if (job == nullptr) return failure(404, fmt::format("job \"{}\" not found", named->job));
  model::JobVersionTag tag{.name = named->tag,
                           .description = std::move(*description),
                           .tagged_time = call.now.wall.is_set() ? call.now.wall.unix_ns : 0};
  return tag_version(call, *named,
                     *latest ? state::newest_version(call.state(), job)->version : static_cast<std::uint64_t>(*version),
                     std::move(tag));
}

Outcome job_untag(Call& call) {
  const auto named = named_in(call.id);
  if (!named) return Answer{404, {}, ""};
  std::optional<std::uint64_t> version;
  call.state().submitted_versions(call.namespace_(), named->job, [&](const auto& job) {
    if (job->version_tag && job->version_tag->name == named->tag) version = job->version;
    return !version;
  });
  if (!version) return failure(404, fmt::format("tag \"{}\" not found on job \"{}\"", named->tag, named->job));
  return tag_version(call, *named, *version, std::nullopt);
}

}  // namespace core::api
