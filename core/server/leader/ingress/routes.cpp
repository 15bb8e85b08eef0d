// Decides which namespace has a host name, and where its requests go.
#include <algorithm>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "core/model/serving.hpp"
#include "core/model/unresponsive.hpp"
#include "core/server/leader/ingress/host_names.hpp"
#include "core/server/leader/ingress/ledger.hpp"

namespace core::server::ingress {
namespace {

constexpr Duration unused_name_lifetime = 30 * 24h;
constexpr std::size_t max_servers = 1000;  // of one name; their addresses fit a variable

/// What one namespace offers under one name.
struct Offer {
  std::optional<std::uint64_t> declared_at;
  std::set<std::string> serving, in_doubt;
};
using Offers = std::map<std::string, std::map<std::string, Offer>>;  // by name, then namespace

bool declares(const model::Job& job, const std::string& name) {
  return std::ranges::count(declared_hosts(job), name, &DeclaredHost::name) > 0;
}

// It is always one of the allocation's own host ports, whatever address the service has registered. Otherwise a job
// could publish another's private port, or the agent's. For the same reason loopback counts only on a single machine.
std::string server_of(const state::State& state, const model::Allocation& alloc,
                      const model::ServiceInstance& instance) {
  const auto& ports = alloc.allocated_resources.shared.ports;
  const auto fit = [&](const model::AllocatedPort& one) {
    if (one.value == instance.port && one.host_ip == instance.address) return 3;
    return one.to == instance.port ? 2 : one.value == instance.port ? 1 : 0;
  };
  const auto port = std::ranges::max_element(ports, {}, fit);
  if (port == ports.end() || fit(*port) == 0) return "";
  const auto address = Address::parse(port->host_ip, static_cast<std::uint16_t>(port->value));
  return address && (!address->is_loopback() || state.node_count() == 1) ? address->text() : "";
}

void add_instances(const state::State& state, const model::Allocation& alloc, Offers& offers) {
  const auto node = state.node(alloc.node_id);
  if (!alloc.lists_services() || !model::is_reachable(node.get())) return;
  const model::Presence presence = model::presence_of(*node);
  for (const model::ServiceInstance& instance : alloc.services) {
    const model::Listing listing = model::listing_of(alloc, instance);
    if (instance.deleted || listing == model::Listing::unlisted || presence == model::Presence::shut_down) continue;
    const bool is_in_doubt = listing == model::Listing::last_resort || presence == model::Presence::unresponsive;
    const std::string server = server_of(state, alloc, instance);
    for (const std::string& tag : instance.tags)
      if (const auto name = host_in_tag(tag); name && is_host_name(*name) && !server.empty()) {
        Offer& offer = offers[*name][alloc.namespace_];
        auto& servers = is_in_doubt ? offer.in_doubt : offer.serving;
        if (servers.size() < max_servers) servers.insert(server);
      }
  }
}

// A name counts from the version that added it, so an older job gains nothing by its age.
void add_declarations(const Ledger& ledger, const model::Job& job, Offers& offers) {
  if (job.stop || job.status == model::JobStatus::dead) return;
  for (const DeclaredHost& host : declared_hosts(job)) {
    if (!host.defect.empty()) continue;
    std::uint64_t since = job.job_modify_index;
    if (!ledger.at(path_of("hosts", host.name)))
      ledger.state.job_versions(job.namespace_, job.id, [&](const state::Ref<model::Job>& version) {
        if (version->stop || !declares(*version, host.name)) return false;
        since = std::min(since, version->job_modify_index);
        return true;
      });
    auto& first = offers[host.name][job.namespace_].declared_at;
    first = std::min(first.value_or(since), since);
  }
}

void release_if_abandoned(Ledger& ledger, const Record& host) {
  if (!ledger.has_come(host.row->modify_time + unused_name_lifetime)) return;
  // An order ends first, or the record of its failure would outlive the name.
  if (!ledger.at(path_of("orders", host.text("name"))).text("alloc").empty()) return;
  bool is_kept = false;  // by a job that is stopped, or scaled to zero
  ledger.state.scan_jobs(host.text("namespace"), "", [&](const model::Job& job, const auto& /*owner*/) {
    return !(is_kept = declares(job, host.text("name")));
  });
  if (is_kept) return ledger.decision.set_alarm(ledger.now + 24h);
  for (const char* const folder : {"certificates", "orders", "hosts"}) ledger.erase(path_of(folder, host.text("name")));
}

}  // namespace

std::vector<std::string> decide_routes(Ledger& ledger, const std::set<std::string, std::less<>>& job_keys) {
  Offers offers;
  for (const std::string& key : job_keys) {
    const auto job = ledger.state.row<state::Jobs>(key);
    if (job == nullptr) continue;
    add_declarations(ledger, *job, offers);
    ledger.state.allocs_of_job(job->namespace_, job->id, [&](const state::Ref<model::Allocation>& alloc) {
      add_instances(ledger.state, *alloc, offers);
      return true;
    });
  }
  std::size_t count = 0;
  for (const auto& [path, host] : ledger.records)
    if (path.starts_with("hosts/") && ++count > 0 && is_host_name(host.text("name"))) offers[host.text("name")];
  std::vector<std::string> in_use;
  for (auto& [name, of_namespaces] : offers) {
    const Record& host = ledger.at(path_of("hosts", name));
    std::string owner = host.text("namespace");
    if (!host) {
      const auto first = std::ranges::min_element(
          of_namespaces, {}, [](const auto& one) { return one.second.declared_at.value_or(UINT64_MAX); });
      if (first == of_namespaces.end() || !first->second.declared_at || ++count > max_hosts) continue;
      owner = first->first;
    }
    const Offer& offer = of_namespaces[owner];
    const auto& servers = offer.serving.empty() ? offer.in_doubt : offer.serving;
    const bool is_unused = !offer.declared_at && servers.empty();
    ledger.put(path_of("hosts", name), {{"name", name},
                                        {"namespace", owner},
                                        {"servers", fmt::to_string(fmt::join(servers, " "))},
                                        {"unused", is_unused ? "true" : "false"}});
    if (is_unused && host.text("unused") == "true") release_if_abandoned(ledger, host);
    if (!is_unused && host) in_use.push_back(name);
  }
  return in_use;
}

}  // namespace core::server::ingress
