#include "core/state/tables.hpp"

#include <algorithm>
#include <tuple>
#include <unordered_map>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "core/describe/compare.hpp"
#include "core/describe/hash.hpp"
#include "core/model/serving.hpp"
#include "core/state/shortlists.hpp"
#include "core/state/staged_restore.hpp"

namespace core::state {
namespace {

constexpr char separator = '\0';

std::uint64_t hash_tasks(const model::AllocatedResources& resources) {
  describe::Hasher hasher;
  hasher.add(describe::hash_of(resources.tasks));
  hasher.add(describe::hash_of(resources.task_lifecycles));
  return hasher.value();
}

// The embedded job and the tasks' resources come in as their hashes: they are large, and many allocations share them.
std::uint64_t hash_alloc(const model::Allocation& alloc, std::uint64_t job_hash, std::uint64_t tasks_hash) {
  static_assert(sizeof(model::AllocatedResources) == sizeof(model::AllocatedResources::tasks) +
                                                         sizeof(model::AllocatedResources::task_lifecycles) +
                                                         sizeof(model::AllocatedResources::shared),
                "each member of the resources is hashed");
  describe::Hasher hasher;
  hasher.add(job_hash);
  hasher.add(tasks_hash);
  for (const auto& field : describe::type_of<model::Allocation>().fields) {
    const void* const at = field.in(&alloc);
    if (field.type().kind == describe::Kind::text) {
      const auto& text = *static_cast<const std::string*>(at);
      text.empty() ? hasher.add(std::uint64_t{0}) : hasher.add(std::string_view(text));
    } else if (at == &alloc.allocated_resources) {
      describe::hash(hasher, describe::type_of<model::AllocatedSharedResources>(), &alloc.allocated_resources.shared);
    } else if (at != &alloc.job) {
      describe::hash(hasher, field.type(), at);
    }
  }
  return row_hash(Table::allocs, {}, hasher.value());
}

/// Marks a node that was not created as const.
struct MadeByReport : std::default_delete<model::Node> {};

// Each report of a client changes these fields. They are hashed apart, so that the rest of the node need not be.
std::uint64_t report_hash(std::string_view key, const model::Node& node) {
  describe::Hasher hasher;
  for (const std::uint64_t value : {node.last_alloc_update_index, node.report_life, node.report_number})
    hasher.add(value);
  return row_hash(Table::nodes, key, hasher.value());
}

std::uint64_t part_hash(std::uint64_t before, const RestorePart& part) {
  describe::Hasher hasher;
  hasher.add(before);
  hasher.add(part.restore_id);
  if (part.new_index != 0) hasher.add(part.new_index);
  for (const SnapshotEntry& entry : part.entries) hasher.add(describe::hash_of(as_written(part, entry)));
  return hasher.value();
}

constexpr std::size_t rows_ahead = 4;

/// Loads what indexing reads, for a loop that will reach `soon` and then `later`.
void fetch_keys(const model::Allocation& soon, const model::Allocation& later) {
  __builtin_prefetch(soon.id.data());
  __builtin_prefetch(soon.node_id.data());
  __builtin_prefetch(&later.id);
  __builtin_prefetch(&later.node_id);
  __builtin_prefetch(&later.client_status);
  __builtin_prefetch(&later.alloc_modify_index);
}

/// Visits rows by group, and within it nearly in the order of their IDs, so that they fill one leaf after another.
void in_order(const std::deque<Tables::Loaded>& rows, std::uint64_t Tables::Loaded::* group,
              base::FunctionRef<void(const Tables::AllocRow&)> visit) {
  struct Key {
    std::uint64_t group, id;
    const Tables::AllocRow* row;
  };
  std::vector<Key> keys;
  keys.reserve(rows.size());
  for (const Tables::Loaded& one : rows) keys.push_back({one.*group, one.id_hint, &one.row});
  std::ranges::sort(keys,
                    [](const Key& a, const Key& b) { return a.group != b.group ? a.group < b.group : a.id < b.id; });
  for (std::size_t at = 0; at < keys.size(); ++at) {
    if (at + 3 * rows_ahead < keys.size()) {
      __builtin_prefetch(keys[at + 3 * rows_ahead].row);
      fetch_keys(*keys[at + rows_ahead].row->value, *keys[at + 2 * rows_ahead].row->value);
    }
    visit(*keys[at].row);
  }
}

template <class Map>
void share_if_equal(Map& map, const Map& other) {
  if (!map.is_shared_with(other) && describe::equal(map, other)) map = other;
}

}  // namespace

std::uint64_t row_hash(Table table, std::string_view key, std::uint64_t value_hash) {
  describe::Hasher hasher;
  hasher.add(static_cast<std::uint64_t>(table));
  hasher.add(key);
  hasher.add(value_hash);
  return hasher.value();
}

std::uint64_t hash_row(Table table, std::string_view key, const model::Node& node) {
  describe::Hasher hasher;
  for (const auto& field : describe::type_of<model::Node>().fields)
    if (const void* const at = field.in(&node);
        at != &node.last_alloc_update_index && at != &node.report_life && at != &node.report_number)
      describe::hash(hasher, field.type(), at);
  return row_hash(table, key, hasher.value()) + report_hash(key, node);
}

bool is_in_same_lists(const model::Allocation& a, const model::Allocation& b) {
  return a.node_id == b.node_id && a.eval_id == b.eval_id && a.job_id == b.job_id && a.namespace_ == b.namespace_;
}

std::string pair_key(std::string_view first, std::string_view second) {
  std::string key(first.size() + 1 + second.size(), separator);
  std::ranges::copy(second, std::ranges::copy(first, key.begin()).out + 1);
  return key;
}

std::string job_key(std::string_view namespace_, std::string_view job_id) { return pair_key(namespace_, job_id); }

std::string version_key(std::string_view job_key, std::uint64_t version) {
  return pair_key(job_key, fmt::format("{:016x}", ~version));
}

Tables::Tables() = default;
Tables::Tables(const Tables& other) = default;
Tables::Tables(Tables&& other) noexcept = default;
Tables& Tables::operator=(const Tables& other) = default;
Tables& Tables::operator=(Tables&& other) noexcept = default;
Tables::~Tables() = default;

JobUse Tables::job_use(std::string_view job_key) const {
  const JobUse* use = job_use_.find(job_key);
  return use != nullptr ? *use : JobUse{};
}

const Shortlists& Tables::shortlists() const {
  static const Shortlists none;
  return shortlists_.has_value() ? *static_cast<const Shortlists*>(shortlists_.read()) : none;
}

Shortlists& Tables::writable_shortlists() {
  return *static_cast<Shortlists*>(shortlists_.write(model::detail::OperationsOf<Shortlists>::plain));
}

void Tables::shortlist(Jobs /*table*/, const Ref<model::Job>& before, const Ref<model::Job>& after) {
  writable_shortlists().change(before, after);
}

void Tables::shortlist(JobSummaries /*table*/, const Ref<model::JobSummary>& before,
                       const Ref<model::JobSummary>& after) {
  writable_shortlists().change(before, after);
}

void Tables::shortlist(Evals /*table*/, const Ref<model::Evaluation>& before, const Ref<model::Evaluation>& after) {
  writable_shortlists().change(before, after);
}

void Tables::shortlist(Nodes /*table*/, const Ref<model::Node>& before, const Ref<model::Node>& after) {
  writable_shortlists().change(before, after);
}

Ref<model::Allocation> Tables::compacted(model::Allocation alloc) const {
  const auto* const old = allocs_.find(alloc.id);
  compact(alloc, old != nullptr ? old->value.get() : nullptr);
  return std::make_shared<const model::Allocation>(std::move(alloc));
}

void Tables::compact(model::Allocation& alloc, const model::Allocation* before) const {
  // Any allocation of the job with the same resources will do. In a job with many groups, the first few may have none.
  constexpr int max_neighbours = 8;
  static_assert(sizeof(model::Allocation) <= 1008, "with its reference counts, it fits the allocator's 1 KiB blocks");

  alloc.metrics.pack();
  for (auto& [name, task] : alloc.task_states) task.events.pack();
  model::AllocatedResources& resources = alloc.allocated_resources;
  int seen = 0;
  const auto share_with = [&](const model::Allocation& other) {
    share_if_equal(resources.tasks, other.allocated_resources.tasks);
    share_if_equal(resources.task_lifecycles, other.allocated_resources.task_lifecycles);
    return !resources.tasks.is_shared_with(other.allocated_resources.tasks) && ++seen < max_neighbours;
  };
  if (before == nullptr || share_with(*before))
    allocs_by_job_.for_each(job_key(alloc.namespace_, alloc.job_id),
                            [&](const AllocIndex::Entry& other) { return share_with(*other.alloc); });
  resources.share();
}

void Tables::put(Ref<model::Allocation> alloc) { store(std::move(alloc), std::nullopt); }
void Tables::put(Ref<model::Allocation> alloc, std::uint64_t job_hash) { store(std::move(alloc), job_hash); }
void Tables::add_to_hash(const model::Allocation& alloc, std::uint64_t job_hash) {
  sum_ += hash_alloc(alloc, job_hash, tasks_hash(alloc.allocated_resources));
}

Tables::Loaded Tables::load(Ref<model::Allocation> alloc, std::uint64_t job_hash) {
  const std::uint64_t hash = hash_alloc(*alloc, job_hash, tasks_hash(alloc->allocated_resources));
  sum_ += hash;
  reindex(nullptr, alloc);
  const std::uint64_t id_hint = detail::hint_of(alloc->id);
  const std::uint64_t node_hint = detail::hint_of(alloc->node_id);
  return {id_hint, {std::move(alloc), hash, job_hash}, node_hint};
}

bool Tables::finish_loading(std::deque<Loaded> rows) {  // NOLINT(performance-unnecessary-value-param): frees them
  load_by_node(rows);
  return load_by_id(rows);
}

bool Tables::load_by_id(const std::deque<Loaded>& rows) {
  const std::size_t before = allocs_.size();
  in_order(rows, &Loaded::id_hint, [&](const AllocRow& row) { allocs_.writable(row.value->id) = row; });
  return allocs_.size() == before + rows.size();
}

void Tables::load_by_node(const std::deque<Loaded>& rows) {
  in_order(rows, &Loaded::node_hint, [&](const AllocRow& row) {
    (row.value->client_terminal() ? ended_allocs_by_node_ : allocs_by_node_).put(row.value->node_id, row.value);
  });
}

void Tables::store(Ref<model::Allocation> alloc, std::optional<std::uint64_t> known_job_hash) {
  AllocRow& row = allocs_.writable(alloc->id);
  const Ref<model::Allocation> old = std::exchange(row.value, alloc);
  if (old == nullptr || old->job != alloc->job) row.job_hash = known_job_hash ? *known_job_hash : job_hash(alloc->job);
  sum_ -= row.hash;
  row.hash = hash_alloc(*alloc, row.job_hash, tasks_hash(alloc->allocated_resources));
  sum_ += row.hash;
  reindex(old, alloc);
  index_by_node(alloc);
}

void Tables::reindex(const Ref<model::Allocation>& old, const Ref<model::Allocation>& alloc) {
  const bool stays = old != nullptr && is_in_same_lists(*old, *alloc);
  if (stays) {
    // The common case, a status: every key stays, and so do the counts unless it has ended.
    if (old->terminal() != alloc->terminal()) {
      count(*old, Direction::remove);
      count(*alloc, Direction::add);
    }
  } else {
    if (old != nullptr) unindex(*old);
    count(*alloc, Direction::add);
  }
  allocs_by_job_.put(job_key(alloc->namespace_, alloc->job_id), alloc);
  allocs_by_eval_.put(alloc->eval_id, alloc);
  if (old != nullptr) unindex_services(*old);
  index_services(alloc);
  if (!stays || old->task_group != alloc->task_group ||
      model::serving_if_reachable(*old) != model::serving_if_reachable(*alloc)) {
    count_serving(*alloc, Direction::add);
    if (old != nullptr) count_serving(*old, Direction::remove);
  }
  writable_shortlists().change(old, alloc);
}

void Tables::note_report(std::string_view node_id, std::uint64_t index,
                         std::optional<std::pair<std::uint64_t, std::uint64_t>> life_and_number) {
  auto& nodes = static_cast<Kept<Nodes>&>(plain_).rows;
  if (!nodes.contains(node_id)) return;
  Row<model::Node>& row = nodes.writable(node_id);
  const std::uint64_t hash_before = report_hash(node_id, *row.value);
  // Most reports find a row that an earlier report made and that nobody else holds. That one is changed in place.
  const Ref<model::Node> before = row.value;
  const bool is_ours = before.use_count() == 2 && std::get_deleter<MadeByReport>(before) != nullptr;
  const auto node = is_ours ? std::const_pointer_cast<model::Node>(before)
                            : std::shared_ptr<model::Node>(new model::Node(*before), MadeByReport{});
  node->last_alloc_update_index = index;
  if (life_and_number) std::tie(node->report_life, node->report_number) = *life_and_number;
  const std::uint64_t change = report_hash(node_id, *node) - hash_before;
  row.hash += change;
  sum_ += change;
  if (is_ours) return;
  row.value = node;
  shortlist(Nodes{}, before, row.value);
}

void Tables::erase_alloc(std::string_view id) {
  if (const auto* old = allocs_.find(id)) {
    unindex(*old->value);
    unindex_services(*old->value);
    count_serving(*old->value, Direction::remove);
    writable_shortlists().change(old->value, nullptr);
  }
  remove(allocs_, id);
}

void Tables::index(const Ref<model::Evaluation>& eval) {
  evals_by_job_.insert_or_assign(pair_key(job_key(eval->namespace_, eval->job_id), eval->id), eval);
  count(*eval, Direction::add);
}

void Tables::unindex(const model::Evaluation& eval) {
  evals_by_job_.erase(pair_key(job_key(eval.namespace_, eval.job_id), eval.id));
  count(eval, Direction::remove);
}

void Tables::index(const Ref<model::Deployment>& deployment) {
  deployments_by_job_.insert_or_assign(pair_key(job_key(deployment->namespace_, deployment->job_id), deployment->id),
                                       deployment);
  writable_shortlists().count(*deployment, 1);
}

void Tables::unindex(const model::Deployment& deployment) {
  deployments_by_job_.erase(pair_key(job_key(deployment.namespace_, deployment.job_id), deployment.id));
  writable_shortlists().count(deployment, -1);
}

void Tables::index_by_node(const Ref<model::Allocation>& alloc) {
  const bool is_ended = alloc->client_terminal();
  if ((is_ended ? ended_allocs_by_node_ : allocs_by_node_).put(alloc->node_id, alloc))
    (is_ended ? allocs_by_node_ : ended_allocs_by_node_).erase(alloc->node_id, alloc->id);
}

void Tables::unindex(const model::Allocation& alloc) {
  (alloc.client_terminal() ? ended_allocs_by_node_ : allocs_by_node_).erase(alloc.node_id, alloc.id);
  allocs_by_job_.erase(job_key(alloc.namespace_, alloc.job_id), alloc.id);
  allocs_by_eval_.erase(alloc.eval_id, alloc.id);
  count(alloc, Direction::remove);
}

// One that was told to stop counts as unreachable too, because its agent may not have heard that.
static bool may_still_offer(const model::Allocation& alloc) {
  return alloc.client_status == model::ClientStatus::running || model::is_lost_or_unknown(alloc);
}

void Tables::index_services(const Ref<model::Allocation>& alloc) {
  if (!alloc->lists_services() && !may_still_offer(*alloc)) return;
  auto& by_service = alloc->lists_services() ? allocs_by_service_ : unreachable_allocs_by_service_;
  for (const model::ServiceInstance& service : alloc->services)
    by_service.insert_or_assign(pair_key(service_key(alloc->namespace_, service.name), alloc->id), alloc);
}

void Tables::unindex_services(const model::Allocation& alloc) {
  if (!alloc.lists_services() && !may_still_offer(alloc)) return;
  auto& by_service = alloc.lists_services() ? allocs_by_service_ : unreachable_allocs_by_service_;
  for (const model::ServiceInstance& service : alloc.services)
    by_service.erase(pair_key(service_key(alloc.namespace_, service.name), alloc.id));
}

void Tables::count(const model::Evaluation& eval, Direction direction) {
  const std::string key = job_key(eval.namespace_, eval.job_id);
  JobUse& use = job_use_.writable(key);
  const std::uint64_t one = direction == Direction::add ? 1 : ~std::uint64_t{0};
  use.evals += one;
  if (!eval.terminal()) use.live_evals += one;
  if (eval.status == model::EvalStatus::blocked) use.blocked_evals += one;
  if (use == JobUse{}) job_use_.erase(key);
}

void Tables::count(const model::Allocation& alloc, Direction direction) {
  const std::string key = job_key(alloc.namespace_, alloc.job_id);
  JobUse& use = job_use_.writable(key);
  const std::uint64_t one = direction == Direction::add ? 1 : ~std::uint64_t{0};
  use.allocs += one;
  if (!alloc.terminal()) use.live_allocs += one;
  if (use == JobUse{}) job_use_.erase(key);
}

void Tables::count_serving(const model::Allocation& alloc, Direction direction) {
  if (model::serving_if_reachable(alloc) != model::Serving::serving) return;
  const std::string key = pair_key(job_key(alloc.namespace_, alloc.job_id), alloc.task_group);
  std::uint64_t& serving = serving_by_group_.writable(key);
  serving = direction == Direction::add ? serving + 1 : serving - 1;
  if (serving == 0) serving_by_group_.erase(key);
}

std::uint64_t Tables::job_hash(const Ref<model::Job>& job) {
  if (job == nullptr) return 0;
  if (job != hashed_job_) {
    hashed_job_ = job;
    hashed_job_hash_ = describe::hash_of(*job);
  }
  return hashed_job_hash_;
}

std::uint64_t Tables::tasks_hash(const model::AllocatedResources& resources) {
  if (!hashed_tasks_.hash || !resources.tasks.is_shared_with(hashed_tasks_.tasks) ||
      !resources.task_lifecycles.is_shared_with(hashed_tasks_.lifecycles))
    hashed_tasks_ = {resources.tasks, resources.task_lifecycles, hash_tasks(resources)};
  return *hashed_tasks_.hash;
}

void Tables::put(Ref<model::AutopilotConfig> config) {
  autopilot_hash_ = describe::hash_of(*config);
  autopilot_ = std::move(config);
}

void Tables::add_to_hash(const RestorePart& part) { restore_hash_ = part_hash(restore_hash_, part); }

void Tables::add_restore_part(Ref<RestorePart> part) {
  if (part->new_index != 0) part = as_restored(*part);
  add_to_hash(*part);
  if (part->new_index != 0) {
    if (staged_.use_count() != 1) staged_ = std::make_shared<StagedRestore>(staged_ ? *staged_ : StagedRestore());
    staged_->add(*part);
  }
  restore_parts_.push_back(std::move(part));
}

void Tables::drop_restore_parts() {
  restore_parts_.clear();
  staged_.reset();
  restore_hash_ = 0;
}

void Tables::keep_only_the_hash() {
  plain_ = {};
  allocs_ = {};
  allocs_by_node_ = ended_allocs_by_node_ = allocs_by_job_ = allocs_by_eval_ = {};
  allocs_by_service_ = unreachable_allocs_by_service_ = {};
  evals_by_job_ = {};
  deployments_by_job_ = {};
  job_use_ = {};
  serving_by_group_ = {};
  shortlists_ = {};
}

std::uint64_t Tables::hash_with(std::uint64_t sum, std::uint64_t autopilot, std::uint64_t restore) const {
  describe::Hasher hasher;
  hasher.add(sum);
  hasher.add(autopilot);
  hasher.add(restore);
  // Tables that came later count once something was written to them: who has nothing there has the hash it always had.
  for (std::size_t table = 0; table < table_count; ++table)
    if (table < static_cast<std::size_t>(Table::services) || indexes_[table] != 0) hasher.add(indexes_[table]);
  hasher.add(std::string_view(cluster_id_));
  return hasher.value();
}

std::uint64_t Tables::recomputed_hash() const {
  std::uint64_t sum = 0;
  PlainTables::for_each([&]<class Of>(Of) {
    for (auto it = rows<Of>().begin(); !it.at_end(); ++it) sum += hash_row(Of::id, it->key, *it->value.value);
    return true;
  });
  for (auto it = allocs_.begin(); !it.at_end(); ++it) {
    const auto& alloc = *it->value.value;
    sum += hash_alloc(alloc, alloc.job ? describe::hash_of(*alloc.job) : 0, hash_tasks(alloc.allocated_resources));
  }
  std::uint64_t restore = 0;
  for (const Ref<RestorePart>& part : restore_parts_) restore = part_hash(restore, *part);
  return hash_with(sum, autopilot_ != nullptr ? describe::hash_of(*autopilot_) : 0, restore);
}

}  // namespace core::state
