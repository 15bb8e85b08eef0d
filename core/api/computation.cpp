// Runs handlers off the event loop against a frozen view.
#include <algorithm>
#include <optional>
#include <utility>

#include "core/api/admission.hpp"
#include "core/base/check.hpp"

namespace core::api {
namespace {

// A computation may copy a shared response up to this many bytes in total, or up to half of its memory budget if that
// is more.
constexpr std::uint64_t max_copied_bytes = std::uint64_t{64} << 20;

// A point-in-time copy of the data that computed routes read. Routes that need anything else are marked `on_loop()` in
// the route table.
class FrozenView final : public View {
 public:
  explicit FrozenView(const View& live)
      : region_(live.region()),
        node_name_(live.node_name()),
        leader_address_(live.leader_address()),
        issuer_(live.issuer()),
        troubled_servers_(live.troubled_servers()),
        unheard_nodes_(live.unheard_nodes()),
        acl_(live.acl()),
        vaults_(live.vaults()),
        consul_identities_(live.consul_identities()),
        job_limits_(live.job_limits()),
        last_contact_(live.last_contact()),
        root_key_rotation_(live.root_key_rotation()),
        is_server_(live.is_server()),
        is_leader_(live.is_leader()),
        has_two_voters_(live.has_two_voters()),
        knows_deployments_(live.knows_deployments()),
        knows_admissions_(live.knows_admissions()) {
    if (live.state() != nullptr) state_ = *live.state();
    if (live.consul() != nullptr) consul_ = *live.consul();
  }

  bool is_server() const override { return is_server_; }
  bool is_leader() const override { return is_leader_; }
  bool has_two_voters() const override { return has_two_voters_; }
  bool knows_deployments() const override { return knows_deployments_; }
  bool knows_admissions() const override { return knows_admissions_; }
  std::string region() const override { return region_; }
  std::string node_name() const override { return node_name_; }
  std::string leader_address() const override { return leader_address_; }
  std::string issuer() const override { return issuer_; }
  const state::State* state() const override { return state_ ? &*state_ : nullptr; }
  const AclSettings& acl() const override { return acl_; }
  const jobspec::VaultClusters& vaults() const override { return vaults_; }
  const consul::Config* consul() const override { return consul_ ? &*consul_ : nullptr; }
  const jobspec::ConsulIdentities& consul_identities() const override { return consul_identities_; }
  server::JobLimits job_limits() const override { return job_limits_; }
  std::vector<TroubledServer> troubled_servers() const override { return troubled_servers_; }
  std::vector<std::string> unheard_nodes() const override { return unheard_nodes_; }
  Duration last_contact() const override { return last_contact_; }
  Duration root_key_rotation() const override { return root_key_rotation_; }

  bool is_client() const override { return live_only<bool>(); }
  bool is_raft_leader() const override { return live_only<bool>(); }
  bool holds_lease() const override { return live_only<bool>(); }
  std::string datacenter() const override { return live_only<std::string>(); }
  boost::json::value config() const override { return live_only<bool>(); }
  std::map<std::string, std::map<std::string, std::string>> stats() const override {
    return live_only<std::map<std::string, std::map<std::string, std::string>>>();
  }
  Duration age() const override { return live_only<Duration>(); }
  std::vector<Member> members() const override { return live_only<std::vector<Member>>(); }
  std::vector<RaftPeer> raft_peers() const override { return live_only<std::vector<RaftPeer>>(); }
  std::uint64_t raft_configuration_index() const override { return live_only<std::uint64_t>(); }
  model::AutopilotConfig autopilot_config() const override { return live_only<model::AutopilotConfig>(); }
  AutopilotHealth autopilot_health() const override { return live_only<AutopilotHealth>(); }
  std::vector<std::string> regions() const override { return live_only<std::vector<std::string>>(); }
  std::vector<std::string> known_servers() const override { return live_only<std::vector<std::string>>(); }
  const model::Node* node() const override { return live_only<const model::Node*>(); }
  model::RootKey make_root_key(std::string /*key_id*/, WallTime /*now*/) const override {
    return live_only<model::RootKey>();
  }
  std::string new_secret(std::string /*public_id*/) const override { return live_only<std::string>(); }
  std::optional<std::expected<Identity, std::string>> identity(const std::string& /*secret*/) const override {
    return live_only<std::optional<std::expected<Identity, std::string>>>();
  }

 private:
  template <class T>
  static T live_only() {
    check(false, "routes that read live agent data must run on the event loop");
    return T{};
  }

  std::optional<state::State> state_;
  std::string region_;
  std::string node_name_;
  std::string leader_address_;
  std::string issuer_;
  std::vector<TroubledServer> troubled_servers_;
  std::vector<std::string> unheard_nodes_;
  AclSettings acl_;
  jobspec::VaultClusters vaults_;
  std::optional<consul::Config> consul_;
  jobspec::ConsulIdentities consul_identities_;
  server::JobLimits job_limits_;
  Duration last_contact_;
  Duration root_key_rotation_;
  bool is_server_;
  bool is_leader_;
  bool has_two_voters_;
  bool knows_deployments_;
  bool knows_admissions_;
};

}  // namespace

Computation::Computation(const View& view, Request request, Admitted admitted, Occasion occasion, Rng rng,
                         base::Cost limit)
    : view_(std::make_unique<FrozenView>(view)), rng_(rng) {
  served_.emplace_back(std::move(request), std::move(admitted), occasion, limit);
}

void Computation::add(Request request, Admitted admitted, Occasion occasion) {
  served_.emplace_back(std::move(request), std::move(admitted), occasion, served_.front().budget.limit());
}

std::uint64_t Computation::steps() const {
  std::uint64_t sum = 0;
  for (const Served& one : served_) sum += one.budget.spent().steps;
  return sum;
}

void Computation::cancel() {
  for (Served& one : served_) one.budget.cancel();
}

void Computation::run() {
  const Served& first = served_.front();
  const base::Cost maximum{2 * first.budget.limit().steps, std::max(max_copied_bytes, first.budget.limit().bytes / 2)};
  base::Cost spent;
  std::optional<Answer> shared;
  for (Served& one : served_) {
    // answer_key() identifies the caller's rights only by policy names, so also check that the rights are the same.
    const bool shares = served_.size() > 1 && one.admitted.identity.rights == first.admitted.identity.rights;
    one.outcome.emplace(
        serve(*view_, one.request, one.admitted, one.occasion, rng_, one.budget, shares ? &shared : nullptr));
    spent.steps += one.budget.spent().steps;
    if (const auto* const answer = base::get_if<Answer>(&*one.outcome)) spent.bytes += answer->body.size();
    if (!one.budget.spend(0) || spent.steps > maximum.steps || spent.bytes > maximum.bytes) break;
  }
  // Release the view off the event loop, because it may hold the last reference to an old state.
  view_.reset();
}

}  // namespace core::api
