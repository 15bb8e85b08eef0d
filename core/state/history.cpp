// Records the history of changes (README.md, "History").
#include <concepts>

#include "core/base/utf8.hpp"
#include "core/state/apply.hpp"
#include "core/state/shortlists.hpp"

namespace core::state {
namespace {

using Kind = model::HistoryKind;
using Topic = model::HistoryTopic;

// Every server must drop the same entries, so other limits need a new level.
constexpr std::size_t max_entries_of_subject = 50;
constexpr std::size_t max_entries_of_jobs = 4'000;
constexpr std::size_t max_entries_of_other_topic = 1'000;
constexpr std::size_t max_detail_bytes = 256;

// The author of a version whose command has none, because it waited or was proposed before the history began.
CommandAuthor submitter_of(const Tables& tables, const model::Job& job) {
  model::Author author{job.nomad_token_id, job.nomad_token_id.empty() ? "anonymous" : ""};
  if (const auto* const token = tables.rows<AclTokens>().find(job.nomad_token_id)) author.name = token->value->name;
  return std::make_shared<const model::Author>(std::move(author));
}

std::string key_prefix(Topic topic) {
  constexpr std::string_view letters = "jndvla";
  static_assert(letters.size() == model::history_topic_count);
  return {letters[static_cast<std::size_t>(topic)]};
}

// An entry takes only the ID and the name of an ACL object, and neither is a secret.
template <class Row>
model::HistoryEntry acl_entry(Kind kind, std::string id, const Row& row) {
  model::HistoryEntry entry{.kind = kind, .subject_id = std::move(id)};
  if constexpr (std::same_as<Row, model::BindingRule>)
    entry.detail = row.auth_method;
  else
    entry.detail = row.name;
  return entry;
}

std::string subject_key(const model::HistoryEntry& entry) {
  return pair_key(job_key(entry.namespace_, entry.subject_id), history_key(entry));
}

}  // namespace

std::string history_key(const model::HistoryEntry& entry) {
  return key_prefix(entry.topic()) + sortable(entry.index) + sortable(entry.position);
}

void Tables::index(const Ref<model::HistoryEntry>& entry) {
  history_by_topic_[static_cast<std::size_t>(entry->topic())].insert_or_assign(subject_key(*entry), entry);
}

void Tables::unindex(const model::HistoryEntry& entry) {
  history_by_topic_[static_cast<std::size_t>(entry.topic())].erase(subject_key(entry));
}

void State::history_of(std::string_view namespace_, std::string_view id,
                       const Visit<model::HistoryEntry>& visit) const {
  for_each_prefixed(tables_.history_by_subject(namespace_.empty()), pair_key(job_key(namespace_, id), ""), visit);
}

void State::history_of_topic(Topic topic, const Visit<model::HistoryEntry>& visit) const {
  rows<HistoryEntries>(key_prefix(topic), visit);
}

std::string State::login_subject(std::string_view accessor_id) const {
  std::string subject;
  for_each_prefixed(tables_.history_by_topic(Topic::login), pair_key(job_key("", accessor_id), ""),
                    [&](const Ref<model::HistoryEntry>& login) {
                      if (login->author != nullptr) subject = login->author->subject;
                      return false;
                    });
  return subject;
}

void Apply::record(model::HistoryEntry entry) {
  if (!keeps_history_) return;
  if (author_ != nullptr) entry.author = author_;
  if (entry.detail.size() > max_detail_bytes) entry.detail = base::valid_utf8(entry.detail.substr(0, max_detail_bytes));
  entry.time = unix_ns();
  entry.index = index_;
  entry.position = recorded_++;
  const auto& by_subject = tables_.history_by_topic(entry.topic());
  std::vector<const model::HistoryEntry*> own;
  for_each_prefixed(by_subject, pair_key(job_key(entry.namespace_, entry.subject_id), ""),
                    [&](const Ref<model::HistoryEntry>& one) { return own.push_back(one.get()), true; });
  const model::HistoryEntry* dropped = nullptr;
  // A crash loop adds up in one entry, so that it does not displace the change that caused it.
  if ((entry.kind == Kind::rescheduled || entry.kind == Kind::preempted) && !own.empty() &&
      own.back()->kind == entry.kind) {
    dropped = own.back();
    entry.to += dropped->to;
  } else if (own.size() >= max_entries_of_subject) {
    dropped = own.front();
  } else if (by_subject.size() >= (entry.topic() == Topic::job ? max_entries_of_jobs : max_entries_of_other_topic)) {
    dropped = tables_.rows<HistoryEntries>().lower_bound(key_prefix(entry.topic()))->value.value.get();
  }
  if (dropped != nullptr) tables_.erase<HistoryEntries>(history_key(*dropped));
  tables_.put<HistoryEntries>(std::make_shared<const model::HistoryEntry>(std::move(entry)));
  touch(watch::all(Table::history_entries));
  touch_table(Table::history_entries);
}

void Apply::record_version(model::Job& job) {
  if (!keeps_history_) return;
  // An update with an admission was recorded when it was submitted.
  if (base::holds_alternative<ChangeGates>(*command_) && job.admission != nullptr) return;
  if (author_ != nullptr) job.nomad_token_id = author_->accessor_id;
  if (job.version == 0 && !job.parent_id.empty()) {
    // A launch or dispatch is a run, and no change of the child. The launches of a dispatched job are marked too.
    if (keeps_full_history_ && job.dispatched && base::holds_alternative<RegisterJob>(*command_))
      record({Kind::dispatched, job.namespace_, job.parent_id, 0, job.id});
    return;
  }
  model::HistoryEntry entry{job.stop ? Kind::stopped : Kind::submitted, job.namespace_, job.id, job.version};
  const auto* const registration = base::get_if<RegisterJob>(command_);
  const auto* const rollback = base::get_if<UpdateDeployment>(command_);
  if (base::holds_alternative<DeregisterJob>(*command_)) {
    job.submit_time = unix_ns();
  } else if (rollback != nullptr || (registration != nullptr && registration->reverts_to)) {
    entry.kind = Kind::reverted;
    entry.to = static_cast<std::int64_t>(rollback != nullptr ? rollback->job->version : *registration->reverts_to);
  } else if (registration != nullptr && registration->scaling) {
    entry.kind = Kind::scaled;
    entry.detail = registration->scaling->task_group;
    entry.from = registration->scaling->previous_count;
    entry.to = registration->scaling->count.value_or(entry.from);
  } else if (author_ == nullptr) {
    entry.author = submitter_of(tables_, job);
  }
  if (author_ == nullptr && entry.author == nullptr) job.nomad_token_id.clear();
  record(std::move(entry));
}

// Rows without an author are expired tokens, or copies of what the authoritative region has recorded.
void Apply::record_rows(const std::vector<SnapshotEntry>& rows, bool are_deleted) {
  if (author_ == nullptr) return;
  const auto add = [&]<class Of>(Of, const Record& any, Kind written, Kind deleted) {
    const auto* const held = base::get_if<typename Of::Record>(&any);
    if (held == nullptr) return;
    const auto& [row] = *held;
    const auto* const stored = tables_.rows<Of>().find(Of::key(*row));
    if (are_deleted && stored == nullptr) return;
    model::HistoryEntry entry =
        acl_entry(are_deleted ? deleted : written, Of::key(*row), are_deleted ? *stored->value : *row);
    if (stored != nullptr) entry.from = static_cast<std::int64_t>(stored->value->modify_index);
    // Only a login makes a token that is its own author.
    if (entry.kind == Kind::token_written && stored == nullptr && entry.subject_id == author_->accessor_id)
      entry.kind = Kind::logged_in;
    record(std::move(entry));
  };
  for (const SnapshotEntry& row : rows) {
    add(AclTokens{}, row.record, Kind::token_written, Kind::token_deleted);
    add(AclPolicies{}, row.record, Kind::policy_written, Kind::policy_deleted);
    add(AclRoles{}, row.record, Kind::role_written, Kind::role_deleted);
    add(AuthMethods{}, row.record, Kind::auth_method_written, Kind::auth_method_deleted);
    add(BindingRules{}, row.record, Kind::binding_rule_written, Kind::binding_rule_deleted);
  }
}

// Locks are left out, because they change all the time. But taking one may also write items.
void Apply::record_variable(const ChangeVariable& command, const model::Variable* before) {
  using enum model::VariableChange;
  const model::Variable& variable = command.variable;
  const bool deletes = (command.change == remove || command.change == remove_cas) && before != nullptr;
  const bool writes =
      (command.change == set || command.change == cas || command.change == acquire_lock) && !variable.data.data.empty();
  if (author_ == nullptr || !(deletes || writes)) return;
  record({.kind = deletes ? Kind::variable_deleted : Kind::variable_written,
          .namespace_ = variable.namespace_,
          .subject_id = variable.path,
          .from = before != nullptr ? static_cast<std::int64_t>(before->modify_index) : 0});
}

void Apply::record_node(const model::Node& node) {
  const auto* const row = keeps_history_ ? tables_.rows<Nodes>().find(node.id) : nullptr;
  if (row == nullptr) return;
  const model::Node& before = *row->value;
  const auto add = [&](Kind kind) { record({.kind = kind, .subject_id = node.id, .detail = node.name}); };
  if (node.status != before.status) {
    if (node.status == model::NodeStatus::down) add(Kind::node_down);
    if (node.status == model::NodeStatus::disconnected) add(Kind::node_disconnected);
    if (node.status == model::NodeStatus::ready && node.last_missed_heartbeat_index != 0) add(Kind::node_ready);
  }
  const auto* const drain = base::get_if<DrainNode>(command_);
  if (drain != nullptr && drain->drain)
    add(Kind::drain_started);
  else if (drain != nullptr && before.drain_strategy)
    add(drain->complete ? Kind::drain_completed : Kind::drain_cancelled);
  else if (node.scheduling_eligibility != before.scheduling_eligibility)
    add(node.scheduling_eligibility == model::Eligibility::eligible ? Kind::node_eligible : Kind::node_ineligible);
}

void Apply::record_deployment(const model::Deployment& deployment, const model::DeploymentChange& change) {
  using Status = model::DeploymentStatus;
  const auto add = [&](Kind kind, const std::string& detail) {
    record({kind, deployment.namespace_, deployment.job_id, deployment.job_version, detail});
  };
  if (change.status == deployment.status) return;
  if (change.status == Status::successful) add(Kind::deployed, "");
  if (change.status == Status::failed) add(Kind::deployment_failed, change.status_description);
  if (change.status == Status::paused) add(Kind::paused, "");
  if (change.status == Status::running && deployment.status == Status::paused) add(Kind::resumed, "");
}

void Apply::record_plan(const ApplyPlanResult& plan) {
  std::map<std::pair<std::string, Kind>, model::HistoryEntry> entries;  // by job key
  const auto count = [&](Kind kind, const model::Allocation& alloc) {
    if (alloc.job == nullptr || !alloc.job->parent_id.empty()) return;
    const model::HistoryEntry first{kind, alloc.job->namespace_, alloc.job->id, alloc.job->version};
    ++entries.try_emplace({Jobs::key(*alloc.job), kind}, first).first->second.to;
  };
  for (const model::Allocation& placed : plan.placements) {
    if (!placed.reschedule_tracker || placed.reschedule_tracker->events.empty() ||
        placed.reschedule_tracker->events.back().prev_alloc_id != placed.previous_allocation)
      continue;
    const model::Allocation& stored = *tables_.allocs().find(placed.id)->value;
    if (stored.create_index == index_) count(Kind::rescheduled, stored);
  }
  if (!plan.preemption_evals.empty())
    for (const model::AllocStop& stop : plan.stops) {
      const model::Allocation& stored = *tables_.allocs().find(stop.alloc_id)->value;
      if (stored.desired_status == model::DesiredStatus::evict) count(Kind::preempted, stored);
    }
  for (auto& [key, entry] : entries) record(std::move(entry));
}

void Apply::record_command() {
  if (!keeps_history_) return;
  if (const auto* const plan = base::get_if<ApplyPlanResult>(command_)) record_plan(*plan);
  if (const auto* const first = base::get_if<BootstrapAcl>(command_); first != nullptr && author_ != nullptr)
    record(acl_entry(Kind::acl_bootstrapped, first->token.accessor_id, first->token));
  if (const auto* const promotion = base::get_if<PromoteDeployment>(command_)) {
    const model::Deployment& deployment = *tables_.rows<Deployments>().find(promotion->deployment_id)->value;
    record({Kind::promoted, deployment.namespace_, deployment.job_id, deployment.job_version});
  }
  if (const auto* const launch = base::get_if<LaunchJob>(command_)) {
    const std::int64_t time = launch->launch.unix_ns;
    if (!launch->child)
      record_run(launch->namespace_, launch->job_id,
                 {"", model::RunResult::skipped, "An earlier run had not finished", "", time, time, 1, index_});
    else if (author_ != nullptr)
      record({Kind::launched, launch->namespace_, launch->job_id, launch->child->version});
  }
  const auto* const wishes = base::get_if<UpdateDesiredTransition>(command_);
  if (wishes == nullptr || author_ == nullptr) return;
  for (const auto& [id, transition] : wishes->transitions) {
    const auto* const row = tables_.allocs().find(id);
    if (row == nullptr || row->value->job == nullptr || transition.migrate != true) continue;
    const model::Job& job = *row->value->job;
    record({Kind::alloc_stopped, job.namespace_, job.id, job.version, id});
  }
}

}  // namespace core::state
