#include "simulator/rules/cluster/alerts.hpp"

#include <map>
#include <set>
#include <tuple>
#include <utility>

#include <fmt/format.h>

#include "core/base/text.hpp"
#include "core/describe/loose_json.hpp"
#include "simulator/worlds/cluster/cluster.hpp"

namespace simulator::checkers {
namespace {

class Alerts final : public Rule {
 public:
  Alerts(const Cluster& cluster, std::size_t region, std::string url, const core::state::State& committed,
         coverage::Coverage& coverage)
      : cluster_(cluster), region_(region), url_(std::move(url)), committed_(committed), coverage_(coverage) {}

  std::optional<Violation> server_handled(const Handled& step) override {
    if (const auto* answer = core::base::get_if<core::world::HttpAnswered>(&step.event)) take_answer(step, *answer);
    for (const auto& effect : step.effects) {
      const auto* const call = core::base::get_if<core::world::CallHttp>(&effect);
      if (call == nullptr || call->url != url_) continue;
      auto problems = problems_in(call->body);
      if (problems.empty()) continue;  // an operator's test
      Leadership& sender = leaderships_[leadership_of(step.node)];
      if (judged(step.at < sender.asked_to_wait_until))
        return Violation{"ALERT", step.at, cluster_.name(step.node) + " has ignored the webhook's Retry-After",
                         step.node};
      sender.token = call->token;
      sender.problems = std::move(problems);
    }
    return std::nullopt;
  }

  Wrong committed(const Commit& commit) override {
    if (commit.command == nullptr || commit.before == nullptr) return std::nullopt;
    if (const auto* put = core::base::get_if<core::state::PutRows>(commit.command))
      for (const Row* row : problems_of(put->rows))
        if (row->delivered && judged(!is_accepted(*row))) return not_accepted(*row, "is recorded as delivered");
    if (const auto* gone = core::base::get_if<core::state::DeleteRows>(commit.command))
      for (const Row* key : problems_of(gone->rows))
        if (const auto row = commit.before->row<core::state::AnnouncedProblems>(key->id);
            row != nullptr && judged(!is_accepted(*row)))
          return not_accepted(*row, "is deleted");
    return std::nullopt;
  }

  Wrong at_intervals(const Round& round) override {
    constexpr core::Duration time_to_announce = std::chrono::minutes(3);
    const auto leader = cluster_.established_leader(region_);
    if (!leader || leaderships_[leadership_of(*leader)].failing_since + time_to_announce > round.at)
      return std::nullopt;
    bool is_announced = false;
    committed_.rows<core::state::AnnouncedProblems>("", [&](const auto& row) {
      is_announced = row->kind == "webhook-failing" && !row->resolved_at.is_set();
      return !is_announced;
    });
    if (!judged(!is_announced)) return std::nullopt;
    return fmt::format("the webhook has failed for minutes, but {} has not announced that", cluster_.name(*leader));
  }

  void at_end(const RunEnd& end, std::vector<Violation>& pending) override {
    committed_.rows<core::state::AnnouncedProblems>("", [&](const auto& row) {
      if (judged(!is_accepted(*row)))
        pending.push_back({"ALERT", end.cluster.world().now(), not_accepted(*row, "still waits")});
      return true;
    });
  }

 private:
  using Row = core::model::AnnouncedProblem;
  using Notice = std::tuple<std::string, std::int64_t, bool>;  // the ID, when it opened, and whether it is resolved
  struct Leadership {
    core::world::WorkToken token;  // of the last request
    std::vector<Notice> problems;  // in that request, until it is answered
    TrueTime failing_since = TrueTime::never();
    TrueTime asked_to_wait_until{};
  };

  static std::vector<Notice> problems_in(const std::string& body) {
    const boost::json::value json = core::describe::parse_or_null(body);
    std::vector<Notice> out;
    for (const boost::json::value& item : core::describe::LooseJson(json)["Problems"].items()) {
      const core::describe::LooseJson one(item);
      out.emplace_back(one["ID"].text(), one["OpenTime"].number(), one["Status"].text() == "resolved");
    }
    return out;
  }

  static std::vector<const Row*> problems_of(const std::vector<core::state::SnapshotEntry>& entries) {
    std::vector<const Row*> out;
    for (const auto& entry : entries)
      if (const auto* record = core::base::get_if<core::state::AnnouncedProblemRecord>(&entry.record))
        out.push_back(record->problem.get());
    return out;
  }

  static std::string not_accepted(const Row& row, std::string_view what) {
    return fmt::format("the {} problem {} of \"{}\" {}, and the webhook has not accepted it",
                       row.resolved_at.is_set() ? "resolved" : "open", row.kind, row.job_id + row.machine, what);
  }

  bool is_accepted(const Row& row) const {
    return accepted_.contains({row.id, row.opened_at.unix_ns, row.resolved_at.is_set()});
  }

  std::pair<NodeId, core::raft::Term> leadership_of(NodeId node) const {
    const core::server::Server* const server = cluster_.server(node);
    return {node, server != nullptr && server->raft() != nullptr ? server->raft()->term() : core::raft::Term{}};
  }

  void take_answer(const Handled& step, const core::world::HttpAnswered& answer) {
    Leadership& sender = leaderships_[leadership_of(step.node)];
    if (sender.problems.empty() || answer.token != sender.token) return;
    const std::vector<Notice> problems = std::exchange(sender.problems, {});
    if (answer.status / 100 == 2) {
      accepted_.insert(problems.begin(), problems.end());
      sender.failing_since = TrueTime::never();
      return coverage_.reached("the webhook accepted a problem");
    }
    sender.failing_since = std::min(sender.failing_since, step.at);
    if (answer.status / 100 == 3) coverage_.reached("the webhook redirected a request");
    if (answer.status == 400 || answer.status == 413) coverage_.reached("the webhook refused a request's body");
    // A tenth is allowed for the drift of the leader's clock.
    if (const auto delay = answer.headers.find("retry-after"); delay != answer.headers.end())
      sender.asked_to_wait_until =
          step.at + std::chrono::milliseconds(900) * core::base::parse_number<int>(delay->second).value_or(0);
  }

  const Cluster& cluster_;
  std::size_t region_;
  std::string url_;
  const core::state::State& committed_;
  coverage::Coverage& coverage_;
  std::map<std::pair<NodeId, core::raft::Term>, Leadership> leaderships_;
  std::set<Notice> accepted_;
};

}  // namespace

std::unique_ptr<Rule> make_alerts(const Cluster& cluster, const Scenario& scenario, std::size_t region,
                                  const core::state::State& committed, coverage::Coverage& coverage) {
  std::set<std::string> urls;
  for (NodeId node = 0; node < cluster.servers(); ++node) {
    const auto& settings = cluster.plan(node).config->telemetry;
    const bool is_json = settings.problem_webhook_format.empty() || settings.problem_webhook_format == "json";
    urls.insert(is_json ? settings.problem_webhook_url : "");
  }
  if (urls.size() != 1 || !scenario.sites.contains(*urls.begin())) return nullptr;
  return std::make_unique<Alerts>(cluster, region, *urls.begin(), committed, coverage);
}

}  // namespace simulator::checkers
