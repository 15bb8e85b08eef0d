// STREAM: a subscriber is told once of each change of the nodes, jobs, evaluations, allocations and deployments that it
// has selected. A server that cannot tell them all, as after a snapshot, closes the stream.
#include <algorithm>
#include <set>

#include <fmt/format.h>

#include "simulator/rules/checker.hpp"
#include "simulator/rules/readers/probe.hpp"
#include "simulator/rules/readers/readers.hpp"
#include "simulator/worlds/cluster/cluster.hpp"

namespace simulator::readers {
namespace {

namespace state = core::state;
namespace world = core::world;

struct RowChange {
  std::string_view topic;
  std::string key;
  std::string namespace_{};
  std::string job_id{};
};

// Nomad has no events for these either.
bool has_no_events(const state::Command& command) {
  using core::base::holds_alternative;
  return holds_alternative<state::SetJobStability>(command) || holds_alternative<state::TagJobVersion>(command) ||
         holds_alternative<state::DeleteEvals>(command) || holds_alternative<state::RestoreSnapshot>(command);
}

std::vector<RowChange> rows_written_last(const State& after) {
  std::vector<RowChange> out;
  const auto visitor = [&](std::string_view topic) {
    return [&out, topic, index = after.index()](const auto& row) {
      if (row->modify_index != index) return true;
      RowChange& change = out.emplace_back(RowChange{topic, row->id});
      if constexpr (requires { row->namespace_; }) change.namespace_ = row->namespace_;
      if constexpr (requires { row->job_id; }) change.job_id = row->job_id;
      return true;
    };
  };
  const auto has_changed = [&](state::Table table) { return after.table_index(table) == after.index(); };
  if (has_changed(state::Table::nodes)) after.nodes("", visitor("Node"));
  if (has_changed(state::Table::jobs)) after.hot_jobs("*", "", visitor("Job"));
  if (has_changed(state::Table::evals)) after.hot_evals(visitor("Evaluation"));
  if (has_changed(state::Table::allocs)) after.hot_allocs(visitor("Allocation"));
  if (has_changed(state::Table::deployments)) after.deployments("", visitor("Deployment"));
  return out;
}

void add_deleted_rows(const State& before, const State& after, std::vector<RowChange>& out) {
  if (after.node_count() < before.node_count())
    before.nodes("", [&](const Ref<model::Node>& node) {
      if (after.node(node->id) == nullptr) out.push_back({"Node", node->id});
      return true;
    });
  if (after.job_count() < before.job_count())
    before.jobs("*", "", [&](const Ref<model::Job>& job) {
      if (after.job(job->namespace_, job->id) == nullptr) out.push_back({"Job", job->id, job->namespace_});
      return true;
    });
}

struct Subscription {
  std::string query;    // each parameter is followed by "&"
  std::uint64_t life;   // of the server
  std::uint64_t next;   // the changes from this index on have not been compared
  std::uint64_t due{};  // the server's index at the last round
  std::uint64_t newest{};
  std::set<std::pair<std::uint64_t, std::string>> told{};  // the index, and the topic with the key

  bool has(std::string_view name, std::string_view value) const {
    return query.contains(fmt::format("&{}={}&", name, value));
  }
  bool selects(const RowChange& row) const {
    return (has("topic", row.topic) || has("topic", fmt::format("{}:{}", row.topic, row.key)) ||
            has("topic", fmt::format("{}:{}", row.topic, row.job_id))) &&
           (row.namespace_.empty() || has("namespace", "*") || has("namespace", row.namespace_));
  }
};

class Streams final : public checkers::Rule {
 public:
  Streams(const Cluster& cluster, const State& committed) : cluster_(cluster), state_(committed) {}

  // The state is still that before the command.
  Wrong committed(const checkers::Commit& commit) override {
    note_changes();
    if (commit.command == nullptr) return std::nullopt;
    is_silent_ = has_no_events(*commit.command);
    if (core::base::holds_alternative<state::RestoreSnapshot>(*commit.command))
      is_restore_ = State(state_).apply(commit.entry.index.value, *commit.command).replaced;
    return std::nullopt;
  }

  std::optional<checkers::Violation> server_handled(const checkers::Handled& handled) override {
    const auto* const request = core::base::get_if<world::ApiRequested>(&handled.event);
    if (const auto* const left = core::base::get_if<world::ApiCancelled>(&handled.event))
      open_.erase({handled.node, left->request});
    for (const world::Effect& effect : handled.effects) {
      if (const auto* const head = request ? core::base::get_if<world::ApiAnswered>(&effect) : nullptr;
          head && head->more && head->request == request->request && request->target.starts_with("/v1/event/stream?"))
        open_.insert_or_assign({handled.node, head->request},
                               Subscription{request->target + "&", cluster_.world().life(handled.node),
                                            cluster_.server(handled.node)->state().index() + 1});
      const auto* const part = core::base::get_if<world::ApiStreamed>(&effect);
      const auto stream = part ? open_.find({handled.node, part->request}) : open_.end();
      if (stream == open_.end() || stream->second.life != cluster_.world().life(handled.node)) continue;
      if (!part->more)
        open_.erase(stream);
      else if (Wrong wrong = receive(stream->second, part->bytes))
        return checkers::Violation{"STREAM", handled.at, stream->second.query + " " + *wrong, handled.node};
    }
    return std::nullopt;
  }

  Wrong at_intervals(const checkers::Round& /*round*/) override {
    note_changes();
    std::erase_if(open_, [&](const auto& one) { return cluster_.world().life(one.first.first) != one.second.life; });
    for (auto& [key, stream] : open_) {
      if (Wrong wrong = find_gap(stream))
        return fmt::format("{} on {} {}", stream.query, cluster_.name(key.first), *wrong);
      if (const auto* const server = cluster_.server(key.first)) stream.due = server->state().index();
    }
    return std::nullopt;
  }

 private:
  void note_changes() {
    if (state_.index() == known_.index()) return;
    if (std::exchange(is_restore_, false)) {
      restores_.insert(state_.index());
    } else {
      auto& rows = changes_[state_.index()];
      if (!is_silent_) rows = rows_written_last(state_);
      add_deleted_rows(known_, state_, rows);
    }
    known_ = state_;
  }

  // Only the head of each event is parsed, because payloads are large.
  static Wrong receive(Subscription& stream, std::string_view text) {
    for (std::size_t from = 0; (from = text.find(R"({"Topic":)", from)) != std::string_view::npos; ++from) {
      const std::size_t end = text.find(R"(,"Payload":)", from);
      const json::value event = api_model::parsed(std::string(text.substr(from, end - from)) + "}");
      const std::string topic = text_at(event, "Topic");
      const RowChange row{topic, text_at(event, "Key"), text_at(event, "Namespace"), text_at(event, "FilterKeys.0")};
      const std::uint64_t index = number_at(event, "Index");
      const bool is_new = index >= stream.newest && stream.told.emplace(index, topic + row.key).second;
      if (!judged(is_new && stream.selects(row)))
        return fmt::format("has an event of {} {} at index {} that is {}", topic, row.key, index,
                           is_new ? "not selected" : "repeated or late");
      stream.newest = index;
      stream.next = std::min(stream.next, stream.told.begin()->first);  // buffered events come first
    }
    return std::nullopt;
  }

  Wrong find_gap(Subscription& stream) const {
    if (const auto restore = restores_.lower_bound(stream.next); restore != restores_.end() && *restore <= stream.due)
      return fmt::format("goes on after the restore at index {}", *restore);
    for (auto one = changes_.lower_bound(stream.next); one != changes_.end() && one->first <= stream.due; ++one)
      for (const RowChange& row : one->second)
        if (stream.selects(row) && !judged(stream.told.contains({one->first, std::string(row.topic) + row.key})))
          return fmt::format("lacks the change of {} {} at index {}", row.topic, row.key, one->first);
    stream.next = std::max(stream.next, stream.due + 1);
    stream.told.erase(stream.told.begin(), stream.told.lower_bound({stream.next, ""}));
    return std::nullopt;
  }

  const Cluster& cluster_;
  const State& state_;
  State known_;  // whose changes have been noted
  bool is_silent_ = false;
  bool is_restore_ = false;
  std::map<std::uint64_t, std::vector<RowChange>> changes_;  // by index
  std::set<std::uint64_t> restores_;
  std::map<std::pair<NodeId, world::RequestId>, Subscription> open_;
};

}  // namespace

std::unique_ptr<checkers::Rule> make_streams(const Cluster& cluster, const Scenario& scenario, const State& committed) {
  // The generations of a managed cluster use the same indexes again.
  const bool has_readers =
      scenario.workload && std::ranges::count(scenario.workload->with, "readers") > 0 && !scenario.cluster.managed;
  return has_readers ? std::make_unique<Streams>(cluster, committed) : nullptr;
}

}  // namespace simulator::readers
