#include "simulator/rules/silence/overview.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "core/api/api.hpp"
#include "simulator/rules/api/values.hpp"

namespace simulator::checkers {
namespace {

boost::json::value read_overview(const Cluster& cluster, NodeId leader) {
  const core::Now now = cluster.world().clock_reading(leader);
  // A consistent read would wait for a quorum's answer.
  core::api::Request request{.method = "GET", .target = "/v1/overview?namespace=*&all=true&stale"};
  request.trusted = true;
  core::Rng unused(0);
  const core::api::Outcome outcome =
      core::api::route(*cluster.agent(leader)->view(now), request, now, now.instant, false, unused);
  const auto* const answer = core::base::get_if<core::api::Answer>(&outcome);
  return answer != nullptr && answer->status == 200 ? api_model::parsed(answer->body) : nullptr;
}

// A peer that gossip does not know is named by its address.
std::string machine_called(const Cluster& cluster, const std::string& name) {
  const auto address = core::Address::parse(name);
  const auto node = address ? cluster.world().node_at(*address) : std::nullopt;
  return node ? cluster.name(*node) : name;
}

}  // namespace

ShownProblems::ShownProblems(const Cluster& cluster, NodeId leader) {
  using api_model::items_at;
  using api_model::text_at;
  const boost::json::value overview = read_overview(cluster, leader);
  const auto& problems = items_at(overview, "Problems");
  is_complete_ = overview.is_object() && problems.size() == api_model::number_at(overview, "ProblemCount");
  for (const auto& one : problems) {
    if (!text_at(one, "JobID").empty()) continue;
    const std::string server = machine_called(cluster, text_at(one, "Server"));
    const std::string machine = server.empty() ? text_at(one, "NodeName") : server;
    entries_.push_back({text_at(one, "Kind"), {}, machine, text_at(one, "Cause")});
    machines_.insert(machine);
  }
  // Unlike the list of problems, that of root causes is never cut off.
  for (const auto& cause : items_at(overview, "RootCauses")) {
    for (const auto& node : items_at(cause, "Nodes")) machines_.insert(text_at(node, "Name"));
    for (const auto& job : items_at(cause, "Jobs")) {
      const JobName name{text_at(job, "Namespace"), text_at(job, "ID")};
      entries_.push_back({text_at(cause, "Kind"), name, "", text_at(cause, "Cause")});
      jobs_.insert(name);
    }
  }
}

bool ShownProblems::has_kind(std::string_view kind) const {
  return std::ranges::count(entries_, kind, &Entry::kind) > 0;
}

std::string ShownProblems::text() const {
  constexpr std::size_t max_listed = 5;
  if (entries_.empty()) return "no problems";
  std::string out = "only";
  for (std::size_t at = 0; at < std::min(entries_.size(), max_listed); ++at)
    out += fmt::format("{} {} of {}{}", at > 0 ? "," : "", entries_[at].kind, entries_[at].job.second,
                       entries_[at].machine);
  return entries_.size() > max_listed ? fmt::format("{} and {} more", out, entries_.size() - max_listed) : out;
}

}  // namespace simulator::checkers
