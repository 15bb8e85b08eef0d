// HOSTNAME: a host name stays with its namespace, and its route follows that namespace's serving instances.
#include <algorithm>
#include <set>

#include <fmt/format.h>

#include "core/base/text.hpp"
#include "core/keyring/items.hpp"
#include "simulator/rules/jobs/list.hpp"

namespace simulator::promises {
namespace {

class HostNames final : public Promise {
 public:
  using Promise::Promise;

  Wrong changed(const Change& change) override {
    for (const auto& [before, after] : change.variables) {
      if (before == nullptr || before->namespace_ != "nomad-ingress" || !before->path.starts_with("hosts/")) continue;
      const std::string owner = item(change.before, *before, "namespace");
      if (judged(after != nullptr && item(change.after, *after, "namespace") != owner))
        return fmt::format("{} is taken from the namespace {}", before->path, owner);
    }
    return std::nullopt;
  }

  void owed(const Moment& moment, Debts& debts) const override {
    moment.state.rows<core::state::Variables>(core::state::pair_key("nomad-ingress", "hosts/"), [&](const auto& host) {
      const std::string tag = "ingress.host=" + item(moment.state, *host, "name");
      std::set<std::string> unexplained;
      for (std::string& one : core::base::split<std::string>(item(moment.state, *host, "servers"), " "))
        unexplained.insert(std::move(one));
      const std::set<std::string> routed = unexplained;
      moment.state.allocs_with_services(item(moment.state, *host, "namespace"), [&](const Alloc& alloc) {
        const auto serves = moment.hosts.serves(*alloc);
        for (const model::ServiceInstance& instance : alloc->services) {
          if (std::ranges::count(instance.tags, tag) == 0) continue;
          const std::string server = fmt::format("{}:{}", instance.address, instance.port);
          if (serves != false) unexplained.erase(server);
          if (judged(serves == true && !routed.contains(server)))
            debts.push_back(fmt::format("{} lacks the serving instance {}", host->path, server));
        }
        return true;
      });
      for (const std::string& server : unexplained)
        debts.push_back(fmt::format("{} lists {}, which is no serving instance of its namespace", host->path, server));
      return true;
    });
  }

 private:
  static std::string item(const State& state, const model::Variable& variable, const char* name) {
    return core::keyring::open_items(state, variable).value_or(core::keyring::Items{})[name];
  }
};

}  // namespace

std::unique_ptr<Promise> make_host_names(const Terms& terms, const Past& past) {
  return std::make_unique<HostNames>(terms, past);
}

}  // namespace simulator::promises
