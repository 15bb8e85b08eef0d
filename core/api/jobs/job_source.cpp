#include "core/api/jobs/job_source.hpp"

#include <algorithm>
#include <array>
#include <utility>

#include <fmt/format.h>

#include "core/api/routes.hpp"
#include "core/describe/json.hpp"
#include "core/state/schema.hpp"
#include "core/state/spec.hpp"
#include "core/state/watch.hpp"

namespace core::api {
namespace {

namespace json = boost::json;

// How many earlier versions to compare. Servers keep six, plus tagged versions.
constexpr int max_compared_versions = 6;

std::string source_key(const std::string& namespace_, const std::string& id, std::uint64_t version) {
  return state::version_key(state::job_key(namespace_, id), version);
}

bool says_the_same(const model::Job& stored, model::Job job) {
  job.stop = stored.stop;
  job.redeploy_version = stored.redeploy_version;
  job.nomad_token_id = stored.nomad_token_id;
  job.version_tag = stored.version_tag;
  return !state::spec_changed(stored, std::move(job));
}

// Formats a size such as "1.5 MB".
std::string size_of_source(std::uint64_t bytes) {
  static constexpr std::array units{"B", "kB", "MB", "GB"};
  double size = static_cast<double>(bytes);
  std::size_t unit = 0;
  while (size >= 1000 && unit + 1 < units.size()) {
    size /= 1000;
    ++unit;
  }
  return unit == 0 || size >= 10 ? fmt::format("{:.0f} {}", size, units[unit])
                                 : fmt::format("{:.1f} {}", size, units[unit]);
}

}  // namespace

std::expected<std::shared_ptr<const model::JobSource>, Answer> source_in(const Call& call, const json::object& body,
                                                                         std::vector<std::string>& warnings) {
  const json::value* const given = member(body, "Submission");
  if (given == nullptr) return nullptr;
  if (!given->is_object()) return std::unexpected(failure(400, "Submission: expected an object"));
  const json::object& submission = given->get_object();
  auto out = std::make_shared<model::JobSource>();
  std::uint64_t size = 0;
  for (const auto& [name, to] :
       {std::pair{"Source", &out->source}, {"Format", &out->format}, {"Variables", &out->variables}}) {
    auto text = text_member(submission, name);
    if (!text) return std::unexpected(std::move(text.error()));
    *to = std::move(*text);
    size += to->size();
  }
  if (const json::value* const flags = member(submission, "VariableFlags")) {
    if (!flags->is_object()) return std::unexpected(failure(400, "VariableFlags: expected an object"));
    for (const auto& [name, value] : flags->get_object()) {
      if (!value.is_string()) return std::unexpected(failure(400, "VariableFlags: expected string values"));
      size += name.size() + value.get_string().size();
      out->variable_flags.emplace(name, value.get_string());
    }
  }
  const std::uint64_t maximum = call.view.job_limits().max_source_bytes;
  if (size <= maximum) return out;
  warnings.push_back(fmt::format("job source size of {} exceeds maximum of {} and will be discarded",
                                 size_of_source(size), size_of_source(maximum)));
  return nullptr;
}

state::Ref<model::JobSource> source_of(const state::State& state, const model::Job& job, std::uint64_t version) {
  state::Ref<model::JobSource> found;
  int compared = 0;
  state.submitted_versions(job.namespace_, job.id, [&](const state::Ref<model::Job>& stored) {
    if (stored->version > version) return true;
    const auto source = state.row<state::JobSources>(source_key(job.namespace_, job.id, stored->version));
    if (source != nullptr && (stored.get() == &job || says_the_same(*stored, job))) found = source;
    return found == nullptr && ++compared < max_compared_versions;
  });
  return found;
}

Outcome job_submission(Call& call) {
  const auto version = call.query.has("version") ? call.query.number("version", 0) : std::unexpected(std::string());
  if (!version) return failure(400, "Unable to parse job submission version parameter");
  const auto job = call.state().submitted_version(call.namespace_(), call.id, *version);
  const auto source = job != nullptr ? source_of(call.state(), *job, *version) : nullptr;
  const std::uint64_t index = source != nullptr ? std::max(source->job_modify_index, job->job_modify_index)
                                                : index_of(call, state::Table::job_sources);
  return read(call, index,
              {state::watch::row<state::JobSources>(source_key(call.namespace_(), call.id, *version)),
               state::watch::job_versions(call.namespace_(), call.id)},
              [&] {
                if (source == nullptr) return failure(404, "job source not found");
                json::value shown = describe::to_json(*source);
                shown.as_object()["Version"] = *version;
                shown.as_object()["JobModifyIndex"] = index;
                return json_answer(call, shown);
              });
}

}  // namespace core::api
