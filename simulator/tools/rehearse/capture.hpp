// The captured state of a real region. It is read from the HTTP API or a snapshot archive, without modifying either.
#pragma once

#include <expected>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include <boost/json/object.hpp>

#include "agent/cli/api.hpp"
#include "core/server/archive/gzip_reader.hpp"
#include "core/state/record.hpp"

namespace simulator::rehearse {

namespace model = core::model;
using core::Duration;
using JobRef = std::shared_ptr<const model::Job>;

/// Caveats that are printed with the result.
struct Notes {
  std::vector<std::string> assumptions;  // what was assumed where data was missing
  std::vector<std::string> doubts;  // reasons why the result may be optimistic; any entry rules out the verdict "held"
};

struct CapturedServer {
  std::string name;
  std::string machine;     // the name of a client on the same machine, if there is one
  std::string datacenter;  // empty if unknown
  bool alive = true;
  bool leads = false;
  std::string address{};  // of its RPC port
};

struct Capture {
  std::string region = "global";
  core::WallTime taken;
  std::vector<CapturedServer> servers;  // only the Raft voters
  boost::json::object server_settings;  // the known settings of the `server` block, as JSON
  std::vector<model::Node> nodes;
  std::vector<JobRef> jobs;               // the current version of each job that is not dead, or is awaited
  std::vector<JobRef> versions;           // all versions of `jobs`
  std::vector<model::Allocation> allocs;  // includes dead jobs, whose allocations provide task timings
  std::vector<model::Deployment> deployments;
  std::vector<model::Evaluation> open_evals;  // pending or blocked
  std::vector<core::state::Record> settings;  // scheduler and autopilot, pools, namespaces, host volumes and claims
  Notes notes;
  std::string hashicorp_version;                            // set if the servers run HashiCorp's Nomad
  std::set<std::pair<std::string, std::string>> held_jobs;  // by namespace and ID
  /// The fields that a job sets and that this release does not know, by namespace and ID.
  std::map<std::pair<std::string, std::string>, std::vector<std::string>> unknown_job_fields;
  /// The namespace and path of every Nomad variable. Unset if some may be hidden.
  std::optional<std::set<std::pair<std::string, std::string>>> variable_paths;
  bool lacks_check_results = false;
  bool knows_heartbeats = true;
  std::size_t waiting_jobs = 0;
  std::vector<model::JobGate> gates{};  // of `jobs` and `finished_jobs`
  /// The dead jobs that a dependency may name. take_awaited_jobs() moves those that the copy needs to `jobs`.
  std::vector<JobRef> finished_jobs{};
};

/// Reads all namespaces, using only GET requests. Returns an error message on failure.
std::expected<Capture, std::string> capture_from_api(agent::cli::Api& api, core::WallTime now);
/// Reads a file written by `operator snapshot save`. Tokens, variables and keys are ignored.
std::expected<Capture, std::string> capture_from_archive(const core::server::PackedBytes& bytes);

}  // namespace simulator::rehearse
