// What a rehearsal knows of a real region. It is read from the HTTP API or from a snapshot archive, and changes
// neither.
#pragma once

#include <expected>
#include <memory>
#include <string>
#include <vector>

#include <boost/json/object.hpp>

#include "agent/cli/api.hpp"
#include "core/server/gzip_reader.hpp"
#include "core/state/record.hpp"

namespace simulator::rehearse {

namespace model = core::model;
using core::Duration;
using JobRef = std::shared_ptr<const model::Job>;

/// What the answer says about its own limits.
struct Notes {
  std::vector<std::string> assumptions;  // taken in place of something unknown
  std::vector<std::string> doubts;       // the answer may be too good, so the verdict is "unproven" at best
};

struct CapturedServer {
  std::string name;
  std::string machine;     // the name of a client on the same machine, if there is one
  std::string datacenter;  // empty: unknown
  bool alive = true;
  bool leads = false;
};

struct Capture {
  std::string region = "global";
  core::WallTime taken;
  std::vector<CapturedServer> servers;  // the voters
  boost::json::object server_settings;  // of the `server` block in its JSON form, as far as they are known
  std::vector<model::Node> nodes;
  std::vector<JobRef> jobs;               // the current version of each job that is not dead
  std::vector<JobRef> versions;           // all versions of those
  std::vector<model::Allocation> allocs;  // of dead jobs too: they tell how long tasks take
  std::vector<model::Deployment> deployments;
  std::vector<model::Evaluation> open_evals;  // pending or blocked
  std::vector<core::state::Record> settings;  // the scheduler's, node pools, namespaces, host volumes and their claims
  Notes notes;
};

/// Reads all namespaces, with GET requests only. The error is a sentence.
std::expected<Capture, std::string> capture_from_api(agent::cli::Api& api, core::WallTime now);
/// Of a file that `operator snapshot save` wrote. Tokens, variables and keys in it are passed over.
std::expected<Capture, std::string> capture_from_archive(const core::server::PackedBytes& bytes);

}  // namespace simulator::rehearse
