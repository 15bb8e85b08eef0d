// Reads jobs, evaluations and allocations from both the hot tables and the packed cold tables.
#include <algorithm>
#include <optional>

#include <fmt/format.h>

#include "core/state/dispatch.hpp"
#include "core/state/state.hpp"

namespace core::state {
namespace {

/// Returns the second part of a pair key, such as the job ID in a job key.
std::string_view second_of(std::string_view key) { return key.substr(key.find('\0') + 1); }

/// A job's key, and the prefix of its rows in an index. It needs no heap memory unless the ID is very long.
class JobRowsKey {
 public:
  JobRowsKey(std::string_view namespace_, std::string_view id) {
    for (const std::string_view part : {namespace_, id}) {
      bytes_.append(part);
      bytes_.push_back('\0');
    }
  }
  std::string_view job() const { return {bytes_.data(), bytes_.size() - 1}; }
  std::string_view prefix() const { return {bytes_.data(), bytes_.size()}; }

 private:
  fmt::memory_buffer bytes_;
};

/// Stays some entries ahead of a scan, so that the scan can prefetch what they point to. A short scan pays nothing.
template <class Value>
class Scout {
 public:
  Scout(const PersistentMap<Value>& map, std::size_t distance) : map_(map), distance_(distance) {}

  /// Call once for each entry of the scan. Returns a later entry, or null.
  const PersistentMap<Value>::Entry* ahead_of(std::string_view key) {
    constexpr std::size_t short_scan = 32;
    if (++calls_ < short_scan) return nullptr;
    if (!at_) {
      at_ = map_.lower_bound(key);
      for (std::size_t step = 1; step < distance_ && !at_->at_end(); ++step) ++*at_;
    }
    return at_->at_end() || (++*at_).at_end() ? nullptr : &**at_;
  }

 private:
  const PersistentMap<Value>& map_;
  std::size_t distance_;
  std::size_t calls_ = 0;
  std::optional<typename PersistentMap<Value>::Iterator> at_;
};

template <class Object>
void prefetch_whole(const Object* object) {
  constexpr std::size_t line_bytes = 64;
  const auto* const bytes = reinterpret_cast<const char*>(object);
  for (std::size_t at = 0; at < sizeof(Object); at += line_bytes) __builtin_prefetch(bytes + at);
  __builtin_prefetch(bytes + sizeof(Object) - 1);
}

template <class T>
void visit_by_id(std::vector<Ref<T>>& rows, const State::Visit<T>& visit) {
  std::ranges::sort(rows, [](const Ref<T>& a, const Ref<T>& b) { return a->id < b->id; });
  for (const Ref<T>& row : rows)
    if (!visit(row)) return;
}

}  // namespace

Ref<model::Job> State::job(std::string_view namespace_, std::string_view id) const {
  return job_by_key(job_key(namespace_, id));
}

Ref<model::Job> State::job_by_key(std::string_view key) const {
  if (const auto* const hot = tables_.rows<Jobs>().find(key)) return hot->value;
  const auto* const cold = tables_.cold().jobs().find(key);
  return cold != nullptr ? unpacked_.job(**cold) : nullptr;
}

Ref<model::Job> State::job_version(std::string_view namespace_, std::string_view id, std::uint64_t version) const {
  auto found = submitted_version(namespace_, id, version);
  return found != nullptr && found->is_unapplied_update() ? nullptr : found;
}

Ref<model::Job> State::submitted_version(std::string_view namespace_, std::string_view id,
                                         std::uint64_t version) const {
  Ref<model::Job> found;
  submitted_versions(namespace_, id, [&](const Ref<model::Job>& one) {
    if (one->version == version) found = one;
    return one->version > version;
  });
  return found;
}

Ref<model::Evaluation> State::eval(std::string_view id) const {
  if (const auto* const hot = tables_.rows<Evals>().find(id)) return hot->value;
  const PackedRow* const cold = tables_.cold().evals().find(id);
  return cold != nullptr ? unpacked_.eval_at(*cold->job, cold->row) : nullptr;
}

Ref<model::Allocation> State::alloc(std::string_view id) const {
  if (const auto* const hot = tables_.allocs().find(id)) return hot->value;
  const PackedRow* const cold = tables_.cold().allocs().find(id);
  return cold != nullptr ? unpacked_.alloc_at(*cold->job, cold->row) : nullptr;
}

void State::jobs_from(std::string_view namespace_, std::string_view id_prefix, const Visit<model::Job>& visit,
                      std::string_view from) const {
  for_each_of_both(
      tables_.rows<Jobs>(), tables_.cold().jobs(), namespace_ == "*" ? "" : job_key(namespace_, id_prefix),
      [&](const auto& hot) { return !second_of(hot.key).starts_with(id_prefix) || visit(hot.value.value); },
      [&](const auto& cold) {
        return !second_of(cold.key).starts_with(id_prefix) || visit(unpacked_.job(*cold.value));
      },
      from);
}

void State::hot_jobs(std::string_view namespace_, std::string_view id_prefix, const Visit<model::Job>& visit) const {
  for_each_prefixed(tables_.rows<Jobs>(), namespace_ == "*" ? "" : job_key(namespace_, id_prefix),
                    [&](const auto& row) { return !row.value->id.starts_with(id_prefix) || visit(row.value); });
}

void State::scan_jobs(std::string_view namespace_, std::string_view id_prefix, const Scan<model::Job>& visit,
                      std::string_view from) const {
  Scout packed(tables_.cold().jobs(), 8);
  // Each job has a summary, which lists look up next.
  Scout summaries(tables_.rows<JobSummaries>(), 8);
  const auto prefetch_summary = [&](std::string_view key) {
    const auto* const later = summaries.ahead_of(key);
    if (later == nullptr) return;
    __builtin_prefetch(later->key.data());
    prefetch_whole(later->value.value.get());
  };
  for_each_of_both(
      tables_.rows<Jobs>(), tables_.cold().jobs(), namespace_ == "*" ? "" : job_key(namespace_, id_prefix),
      [&](const auto& hot) {
        prefetch_summary(hot.key);
        return !second_of(hot.key).starts_with(id_prefix) || visit(*hot.value.value, nullptr);
      },
      [&](const auto& cold) {
        prefetch_summary(cold.key);
        if (const auto* const later = packed.ahead_of(cold.key)) {
          __builtin_prefetch(later->key.data());
          prefetch_whole(later->value.get());
        }
        if (!second_of(cold.key).starts_with(id_prefix)) return true;
        if (const model::Job* const kept = cold.value->kept_job()) return visit(*kept, nullptr);
        const Ref<model::Job> job = cold.value->job();
        return visit(*job, job);
      },
      from);
}

void State::scan_evals(std::string_view id_prefix, const WantsCold& wants, const Scan<model::Evaluation>& visit) const {
  Scout packed(tables_.cold().evals(), 4);
  Scout bytes(tables_.cold().evals(), 2);
  for_each_of_both(
      tables_.rows<Evals>(), tables_.cold().evals(), id_prefix,
      [&](const auto& hot) { return visit(*hot.value.value, nullptr); },
      [&](const auto& cold) {
        if (const auto* const later = packed.ahead_of(cold.key)) {
          __builtin_prefetch(later->key.data());
          prefetch_whole(later->value.job.get());
        }
        if (const auto* const soon = bytes.ahead_of(cold.key)) soon->value.job->prefetch_end();
        if (!wants(cold.key, cold.value.create_index)) return true;
        const Ref<model::Evaluation> eval = cold.value.job->eval_at(cold.value.row);
        return visit(*eval, eval);
      });
}

void State::scan_allocs(std::string_view id_prefix, const WantsCold& wants,
                        const Scan<model::Allocation>& visit) const {
  for_each_of_both(
      tables_.allocs(), tables_.cold().allocs(), id_prefix,
      [&](const auto& hot) { return visit(*hot.value.value, nullptr); },
      [&](const auto& cold) {
        if (!wants(cold.key, cold.value.create_index)) return true;
        const PackedJob& packed = *cold.value.job;
        const auto alloc = packed.alloc_at(cold.value.row);
        // Cache a job that several allocations share, to avoid unpacking it for each.
        const bool is_only_one = packed.allocs().end - packed.allocs().begin == 1;
        if (const auto row = packed.job_of_alloc(cold.value.row))
          alloc->job = is_only_one ? packed.job_at(*row) : unpacked_.job_at(packed, *row);
        return visit(*alloc, alloc);
      });
}

void State::cold_jobs_unchanged_since(Aging kind, WallTime until, const Visit<model::Job>& visit) const {
  tables_.cold().unchanged_since(kind, until, [&](const PackedJob& job) { return visit(unpacked_.job(job)); });
}

Ref<model::Job> State::dispatched_with(std::string_view namespace_, std::string_view parent_id,
                                       std::string_view token) const {
  Ref<model::Job> found;
  if (token.empty()) return found;
  const std::string prefix = dispatch_prefix(parent_id);
  const auto look_at = [&](const Ref<model::Job>& job) {
    if (!job->id.starts_with(prefix) || !has_token(*job, parent_id, token)) return true;
    if (found == nullptr || job->id < found->id) found = job;
    return false;
  };
  hot_jobs(namespace_, prefix, look_at);
  tables_.cold().dispatched_with(job_key(namespace_, parent_id), token,
                                 [&](const PackedJob& job) { return look_at(unpacked_.job(job)); });
  return found;
}

void State::job_versions(std::string_view namespace_, std::string_view id, const Visit<model::Job>& visit) const {
  submitted_versions(namespace_, id,
                     [&](const Ref<model::Job>& one) { return one->is_unapplied_update() || visit(one); });
}

void State::submitted_versions(std::string_view namespace_, std::string_view id, const Visit<model::Job>& visit) const {
  const std::string key = job_key(namespace_, id);
  const auto* const cold = tables_.cold().jobs().find(key);
  if (cold == nullptr)
    return for_each_prefixed(tables_.rows<JobVersions>(), pair_key(key, ""),
                             [&](const auto& row) { return visit(row.value); });
  for (auto [row, end] = (*cold)->versions(); row < end; ++row)
    if (!visit(unpacked_.job_at(**cold, row))) return;
}

void State::evals(std::string_view id_prefix, const Visit<model::Evaluation>& visit) const {
  for_each_of_both(
      tables_.rows<Evals>(), tables_.cold().evals(), id_prefix, [&](const auto& hot) { return visit(hot.value.value); },
      [&](const auto& cold) { return visit(unpacked_.eval_at(*cold.value.job, cold.value.row)); });
}

void State::hot_evals(const Visit<model::Evaluation>& visit) const {
  for_each_prefixed(tables_.rows<Evals>(), "", [&](const auto& row) { return visit(row.value); });
}

void State::evals_of_job(std::string_view namespace_, std::string_view job_id,
                         const Visit<model::Evaluation>& visit) const {
  const JobRowsKey key(namespace_, job_id);
  const auto* const cold = tables_.cold().jobs().find(key.job());
  if (cold == nullptr) return for_each_prefixed(tables_.evals_by_job(), key.prefix(), visit);
  for (auto [row, end] = (*cold)->evals(); row < end; ++row)
    if (!visit(unpacked_.eval_at(**cold, row))) return;
}

void State::allocs(std::string_view id_prefix, const Visit<model::Allocation>& visit) const {
  for_each_of_both(
      tables_.allocs(), tables_.cold().allocs(), id_prefix, [&](const auto& hot) { return visit(hot.value.value); },
      [&](const auto& cold) { return visit(unpacked_.alloc_at(*cold.value.job, cold.value.row)); });
}

void State::hot_allocs(const Visit<model::Allocation>& visit) const {
  for_each_prefixed(tables_.allocs(), "", [&](const auto& row) { return visit(row.value); });
}

void State::live_allocs_of_node(std::string_view node_id, const Visit<model::Allocation>& visit) const {
  tables_.allocs_by_node().for_each(node_id, [&](const AllocIndex::Entry& entry) { return visit(entry.alloc); });
}

void State::ended_allocs_of_node(std::string_view node_id,
                                 base::FunctionRef<void(std::string_view, std::uint64_t)> visit) const {
  const std::string prefix = pair_key(node_id, "");
  auto cold = tables_.cold().allocs_by_node().lower_bound(prefix);
  const auto has_cold = [&] { return !cold.at_end() && cold->key.starts_with(prefix); };
  tables_.ended_allocs_by_node().for_each(node_id, [&](const AllocIndex::Entry& hot) {
    for (; has_cold() && second_of(cold->key) < hot.alloc->id; ++cold) visit(second_of(cold->key), cold->value);
    visit(hot.alloc->id, hot.alloc_modify_index);
    return true;
  });
  for (; has_cold(); ++cold) visit(second_of(cold->key), cold->value);
}

std::size_t State::allocs_changed_on_node(std::string_view node_id, std::uint64_t after,
                                          base::FunctionRef<void(std::string_view, std::uint64_t)> visit) const {
  std::size_t count = 0;
  for (const AllocIndex* index : {&tables_.allocs_by_node(), &tables_.ended_allocs_by_node()})
    index->for_each(node_id, [&](const AllocIndex::Entry& entry) {
      ++count;
      if (after == 0 || entry.alloc_modify_index > after) visit(entry.alloc->id, entry.alloc_modify_index);
      return true;
    });
  const auto& cold = tables_.cold().allocs_by_node();
  if (cold.empty()) return count;
  // The end is found by its key, so that the walk reads no other key.
  const auto end = cold.lower_bound(std::string(node_id) + '\1');
  for (auto it = cold.lower_bound(pair_key(node_id, "")); it != end; ++it, ++count)
    if (after == 0 || it->value > after) visit(second_of(it->key), it->value);
  return count;
}

void State::allocs_of_node(std::string_view node_id, const Visit<model::Allocation>& visit) const {
  std::vector<Ref<model::Allocation>> all;
  ended_allocs_of_node(node_id, [&](std::string_view id, std::uint64_t) { all.push_back(alloc(id)); });
  if (all.empty()) return live_allocs_of_node(node_id, visit);
  live_allocs_of_node(node_id, [&](const Ref<model::Allocation>& live) { return all.push_back(live), true; });
  visit_by_id(all, visit);
}

void State::allocs_of_job(std::string_view namespace_, std::string_view job_id,
                          const Visit<model::Allocation>& visit) const {
  const JobRowsKey key(namespace_, job_id);
  const auto* const cold = tables_.cold().jobs().find(key.job());
  if (cold == nullptr) return for_each_prefixed(tables_.allocs_by_job(), key.prefix(), visit);
  for (auto [row, end] = (*cold)->allocs(); row < end; ++row)
    if (!visit(unpacked_.alloc_at(**cold, row))) return;
}

void State::allocs_of_eval(std::string_view eval_id, const Visit<model::Allocation>& visit) const {
  const PackedRow* const cold = tables_.cold().evals().find(eval_id);
  if (cold == nullptr) return for_each_prefixed(tables_.allocs_by_eval(), pair_key(eval_id, ""), visit);
  std::vector<Ref<model::Allocation>> all;
  for (auto [row, end] = cold->job->allocs(); row < end; ++row)
    if (auto one = unpacked_.alloc_at(*cold->job, row); one->eval_id == eval_id) all.push_back(std::move(one));
  // Also check the hot table. Schedulers do not place allocations for another job's evaluation, but a log entry could.
  for_each_prefixed(tables_.allocs_by_eval(), pair_key(eval_id, ""),
                    [&](const Ref<model::Allocation>& hot) { return all.push_back(hot), true; });
  visit_by_id(all, visit);
}

}  // namespace core::state
