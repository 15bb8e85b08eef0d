#include "core/client/servers/origins.hpp"

#include <algorithm>
#include <set>

namespace core::client {
namespace {

std::string job_of(const model::Allocation& alloc) { return alloc.namespace_ + '/' + alloc.job_id; }

}  // namespace

// The file has the cluster's ID on its first line, then two lines for each foreign allocation: its ID and its cluster.
void Origins::on(Turn&, const ClientStarted& started) {
  std::string_view rest = started.stored->origins;
  const auto line = [&rest] {
    std::string out(rest.substr(0, rest.find('\n')));
    rest.remove_prefix(std::min(out.size() + 1, rest.size()));
    return out;
  };
  cluster_ = line();
  while (!rest.empty()) {
    const std::string alloc_id = line();
    foreign_[alloc_id] = line();
  }
}

bool Origins::note(Turn& turn, const wire::rpc::NodeAllocs& list) {
  if (list.cluster_id.empty()) return false;
  const bool is_other = !cluster_.empty() && cluster_ != list.cluster_id;
  if (is_other)
    for (const auto& [id, runner] : allocs_.all()) foreign_.try_emplace(id, cluster_);
  const std::size_t settled = std::erase_if(foreign_, [&](const auto& entry) {
    return entry.second == list.cluster_id || list.alloc_modify_indexes.contains(entry.first) ||
           allocs_.find(entry.first) == nullptr;
  });
  if (is_other && !foreign_.empty())
    turn.log(world::LogLevel::warn,
             "the servers have lost their state; keeping the allocations that they do not know. Restore a snapshot or "
             "run those jobs again",
             {{"allocations", std::to_string(foreign_.size())}});
  if (settled == 0 && cluster_ == list.cluster_id && is_stored_) return false;
  cluster_ = list.cluster_id;
  is_stored_ = true;
  std::string text = cluster_ + '\n';
  for (const auto& [id, cluster] : foreign_) text.append(id).append("\n").append(cluster).append("\n");
  if (store_.keeps())
    store_.write(turn, calls_, store_.put_origins(std::move(text)),
                 [this](Turn&, const std::string& error) { is_stored_ = error.empty(); });
  return is_other;
}

bool Origins::keeps(const model::Allocation& alloc, const wire::rpc::NodeAllocs& list) const {
  return is_foreign(alloc.id) && std::ranges::count(list.known_jobs, job_of(alloc)) == 0;
}

std::vector<std::string> Origins::kept_jobs() const {
  std::set<std::string> jobs;
  for (const auto& [id, cluster] : foreign_)
    if (const AllocRunner* const runner = allocs_.find(id)) jobs.insert(job_of(runner->alloc()));
  return {jobs.begin(), jobs.end()};
}

}  // namespace core::client
