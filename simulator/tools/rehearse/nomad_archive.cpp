#include "simulator/tools/rehearse/nomad_archive.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <map>
#include <memory>
#include <string_view>

#include <fmt/format.h>

#include "agent/cli/json.hpp"
#include "core/jobspec/nomad_form.hpp"
#include "core/model/running.hpp"
#include "core/server/archive/tar.hpp"
#include "simulator/report/story.hpp"
#include "simulator/tools/rehearse/stand_ins.hpp"

namespace simulator::rehearse {
namespace {

// The beginnings of the names of records that have no effect on a rehearsal.
constexpr std::string_view irrelevant_records[] = {"ACL", "JobSubmission", "ScalingEvents", "Variables",
                                                   "WrappedRootKeys"};

// Nomad writes meta.json first. Returns an empty string if another file comes first.
std::string leading_meta_json(const core::server::PackedBytes& bytes) {
  constexpr std::size_t size_offset = 124;
  constexpr std::size_t size_digits = 12;
  core::server::GzipReader in(bytes, core::server::max_unpacked_bytes(bytes.size));
  std::string header;
  in.append_to(header, core::server::tar_block);
  if (header.size() < core::server::tar_block || header.substr(0, header.find('\0')) != "meta.json") return "";
  std::uint64_t size = 0;
  std::from_chars(header.data() + size_offset, header.data() + size_offset + size_digits, size, 8);
  std::string out;
  in.append_to(out, size);
  return out;
}

// The reader replaces the constraints that Nomad's servers imply, such as the one that needs Consul on the node.
void restore_stored_jobs(Capture& capture) {
  std::map<JobRef, JobRef> restored;  // keyed by pointer, so iterating would be nondeterministic
  const auto restore = [&](JobRef& job) {
    JobRef& known = restored[job];
    if (known == nullptr) known = std::make_shared<const model::Job>(core::jobspec::in_nomad_form(*job));
    job = known;
  };
  std::ranges::for_each(capture.jobs, restore);
  std::ranges::for_each(capture.versions, restore);
  for (model::Allocation& alloc : capture.allocs) restore(alloc.job);
}

// An archive has no results of checks, but it has the health that a deployment or a drain last saw.
void infer_failing_checks(Capture& capture) {
  bool any_is_checked = false;
  for (model::Allocation& alloc : capture.allocs) {
    const model::TaskGroup* const group = alloc.job->find_group(alloc.task_group);
    if (!model::is_running(alloc) || group == nullptr || !has_checks(*group)) continue;
    any_is_checked = true;
    const bool is_watched = !alloc.deployment_id.empty() || alloc.deployment_status;
    if (is_watched && (!alloc.deployment_status || alloc.deployment_status->healthy != true))
      alloc.unhealthy_checks.emplace_back();
  }
  if (any_is_checked)
    capture.notes.assumptions.emplace_back(
        "Instances that became healthy still pass their checks. An archive of HashiCorp's Nomad has no check results.");
}

void doubt_what_is_missing(Capture& capture, const core::migration::NomadState& read) {
  std::vector<std::string> missing;
  for (const core::migration::Loss& loss : read.losses)
    if (loss.kind != "derived-tokens" &&
        std::ranges::none_of(irrelevant_records, [&](std::string_view name) { return loss.record.starts_with(name); }))
      missing.push_back(fmt::format("\"{}\"", loss.text));
  read.state.allocs("", [&](const core::state::Ref<model::Allocation>& alloc) {
    if (alloc->job == nullptr && !alloc->client_terminal())
      missing.push_back(fmt::format("the job of allocation {}", alloc->name));
    return true;
  });
  if (!missing.empty())
    capture.notes.doubts.push_back(
        fmt::format("Parts of the archive of HashiCorp's Nomad are not copied: {}.", list_text(missing)));
  if (!capture.servers.empty()) return;
  capture.servers.push_back({.name = "server-1." + capture.region});
  capture.notes.doubts.emplace_back("The archive lists no servers, so the copy has one that no loss affects.");
}

// An archive does not have the servers' version, so that of the client which reported last stands for it.
std::string version_of_latest_client(const Capture& capture) {
  const model::Node* latest = nullptr;
  for (const model::Node& node : capture.nodes)
    if (node.attributes.contains("nomad.version") &&
        (latest == nullptr || node.status_updated_at > latest->status_updated_at))
      latest = &node;
  return latest == nullptr ? "of an unknown version" : std::string(latest->attributes.at("nomad.version"));
}

}  // namespace

std::vector<std::string> voters_in_nomad_archive(const core::server::PackedBytes& bytes) {
  namespace cli = agent::cli;
  constexpr std::int64_t voter = 0;
  const cli::Json meta = cli::parse_json(leading_meta_json(bytes)).value_or(nullptr);
  std::vector<std::string> out;
  for (const cli::Json& server : cli::items(cli::at(meta, "Configuration"), "Servers"))
    if (cli::number(server, "Suffrage") == voter) out.push_back(cli::text(server, "Address"));
  return out;
}

void complete_nomad_capture(Capture& capture, const core::migration::NomadState& read) {
  capture.hashicorp_version = version_of_latest_client(capture);
  capture.lacks_check_results = true;
  restore_stored_jobs(capture);
  infer_failing_checks(capture);
  doubt_what_is_missing(capture, read);
}

}  // namespace simulator::rehearse
