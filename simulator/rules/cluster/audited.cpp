#include "simulator/rules/cluster/audited.hpp"

#include <fmt/format.h>
#include "simulator/rules/judging.hpp"

namespace simulator::checkers {
namespace {

class Audited final : public Rule {
 public:
  explicit Audited(const Cluster& cluster) : cluster_(cluster) {}

  Wrong committed(const Commit& commit) override {
    const auto* const registered =
        commit.command != nullptr ? core::base::get_if<core::state::RegisterJob>(commit.command) : nullptr;
    if (registered == nullptr || !registered->job.parent_id.empty() || !jobs_.insert(registered->job.id).second)
      return {};
    for (NodeId node = 0; node < cluster_.size(); ++node)
      if (judged(durable(node, 0).contains(registered->job.id))) return {};
    return fmt::format("the job {} was registered without a durable audit record", registered->job.id);
  }

  std::optional<Violation> server_handled(const Handled& handled) override {
    if (const auto* const asked = core::base::get_if<core::world::ApiRequested>(&handled.event)) {
      writes_.erase({handled.node, asked->request});
      if (asked->method != "GET")
        writes_[{handled.node, asked->request}] = {fmt::format(R"("operation":"{}","endpoint":"{})", asked->method,
                                                               asked->target.substr(0, asked->target.find('?'))),
                                                   durable_bytes(handled.node)};
    }
    for (const core::world::Effect& effect : handled.effects) {
      const auto* const append = core::base::get_if<core::world::AppendAudit>(&effect);
      if (append != nullptr && !cluster_.operator_token().empty() && append->lines.contains(cluster_.operator_token()))
        return Violation{"AUDIT", handled.at, "an audit record holds a token's secret"};
      const auto* const answer = core::base::get_if<core::world::ApiAnswered>(&effect);
      if (answer == nullptr) continue;
      const auto write = writes_.extract({handled.node, answer->request});
      if (!write.empty() && answer->status == 200 &&
          judged(!durable(handled.node, write.mapped().second).contains(write.mapped().first)))
        return Violation{"AUDIT", handled.at,
                         "a write succeeded without a durable audit record: " + write.mapped().first};
    }
    return {};
  }

 private:
  static constexpr const char* path = "audit/audit.log";

  std::uint64_t durable_bytes(NodeId node) const {
    const io_sim::Disk& disk = cluster_.world().disk(node);
    return disk.keeps(path) ? disk.platter(path).size() : 0;
  }
  std::string durable(NodeId node, std::uint64_t from) const {
    const std::uint64_t size = durable_bytes(node);
    return size > from ? cluster_.world().disk(node).platter(path).read(from, size - from) : "";
  }

  const Cluster& cluster_;
  std::set<std::string> jobs_;
  // The text of each open write's record, and the size of the log when it arrived.
  std::map<std::pair<NodeId, core::world::RequestId>, std::pair<std::string, std::uint64_t>> writes_;
};

}  // namespace

std::unique_ptr<Rule> make_audited(const Cluster& cluster) {
  for (NodeId node = 0; node < cluster.size(); ++node) {
    const auto& audit = cluster.plan(node).config->audit_;
    if (audit.enabled != true || !audit.filter.empty() || audit.only_sink().delivery_guarantee != "enforced")
      return nullptr;
  }
  return std::make_unique<Audited>(cluster);
}

}  // namespace simulator::checkers
