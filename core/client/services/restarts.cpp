#include "core/client/services/restarts.hpp"

#include <set>

namespace core::client {

void Restarts::set(Now now, const std::string& alloc_id, std::vector<Rule> rules) {
  std::set<std::string> wanted;
  for (Rule& rule : rules) {
    wanted.insert(rule.check_id);
    if (all_.contains(rule.check_id)) continue;
    const std::string id = rule.check_id;
    const Instant grace_ends = now.instant + rule.grace;
    all_.emplace(id, One{.alloc_id = alloc_id, .rule = std::move(rule), .grace_ends = grace_ends});
  }
  std::erase_if(all_,
                [&](const auto& entry) { return entry.second.alloc_id == alloc_id && !wanted.contains(entry.first); });
}

std::vector<Restarts::Wanted> Restarts::look(Now now, const std::map<std::string, consul::CheckResult>& results) {
  std::vector<Wanted> out;
  for (auto& [id, one] : all_) {
    const auto found = results.find(id);
    const bool fails = found != results.end() && (found->second.status == "critical" ||
                                                  (found->second.status == "warning" && !one.rule.ignore_warnings));
    if (!fails) {
      one.failing_since = Instant::never();
      continue;
    }
    if (one.done || now.instant < one.grace_ends) continue;
    if (one.failing_since == Instant::never()) one.failing_since = now.instant;
    if (now.instant < one.failing_since + one.rule.interval * (one.rule.limit - 1)) continue;
    one.done = true;
    out.push_back({one.alloc_id, one.rule.task, one.rule.check_name});
  }
  return out;
}

}  // namespace core::client
