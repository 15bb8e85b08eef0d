#include "core/client/task/steps/name_files.hpp"

#include <algorithm>
#include <optional>

#include <fmt/format.h>

#include "core/client/dns/task_resolver.hpp"
#include "core/client/network/names.hpp"
#include "core/client/task/interpolation.hpp"
#include "core/client/task/task_event.hpp"
#include "core/describe/hash.hpp"

namespace core::client {
namespace {

// systemd-resolved listens on the host's loopback address, which other namespaces cannot reach, so use its upstream
// servers.
constexpr const char* resolved_address = "127.0.0.53";
constexpr const char* resolved_upstreams = "/run/systemd/resolve/resolv.conf";

class NameFiles final : public Step {
 public:
  void begin(StepTurn& turn) override {
    calls_.cancel_all();
    if (turn.abilities.is_external) return turn.news.push_back(StepDone{});
    const drivers::NetworkOptions options = network_options(turn.place, turn.prepared.env);
    const auto hosts = hosts_file(turn.place, options);
    if (!hosts) {
      const std::string why = "failed to build mount for /etc/hosts: " + hosts.error();
      turn.news.emplace_back(StepFailed{task_event::setup_failure(why, false), false});
      return;
    }
    const drivers::Files files = turn.place.files;
    if (*hosts && files != drivers::Files::host) write_hosts(turn, **hosts);
    const auto dns = dns_of(turn.place, turn.prepared.env, options);
    const bool is_in_group_network = own_network(turn.place.group) != nullptr && !options.leaves_group_network;
    // Otherwise the container engine writes the file, from drivers::TaskOrder::name_server.
    const bool writes_file = dns || is_in_group_network || files != drivers::Files::image;
    name_server_ = writes_file && (!dns || dns->servers.empty()) ? client_name_server(turn.place, options) : "";
    if (!name_server_.empty() || (dns && files != drivers::Files::host))
      read_resolver(turn, dns.value_or(model::DnsConfig{}), std::nullopt);
    if (!calls_.has_open()) turn.news.emplace_back(StepDone{});
  }

  void stop(StepTurn&) override { calls_.cancel_all(); }

 private:
  // The file name is a hash of the contents. Tasks with identical contents share one file and see each other's edits,
  // as in Nomad, and a task never gets a stale address after the network is recreated.
  void write_hosts(StepTurn& turn, const std::string& text) {
    const std::string path = fmt::format("hosts-{:016x}", describe::hash_of(text));
    world::ChangeAllocFiles change{.token = {}, .alloc_id = turn.place.alloc.id, .changes = {}};
    change.changes.push_back(
        {.kind = world::AllocFileChange::Kind::make_file, .path = path, .bytes = text, .mode = 0644});
    write(turn, std::move(change), path, {.target = "/etc/hosts", .read_only = false});
  }

  // Reads the host's DNS settings. `stub` is set if /etc/resolv.conf listed only systemd-resolved; the file with the
  // upstream servers is then read instead.
  void read_resolver(StepTurn& turn, const model::DnsConfig& wanted, const std::optional<model::DnsConfig>& stub) {
    calls_.send<world::ProgramRan>(
        turn, read_resolv_conf(stub ? resolved_upstreams : host_resolv_conf), "the host's resolv.conf",
        [this, wanted, stub](StepTurn& next, const world::ProgramRan& ran) {
          const model::DnsConfig found = parse_resolv_conf(ran.output);
          if (!stub && found.servers == std::vector<std::string>{resolved_address})
            return read_resolver(next, wanted, found);
          const std::string path = next.place.task.name + "/resolv.conf";
          const std::string text =
              resolv_conf(wanted, with_own_server(next, stub && found.servers.empty() ? *stub : found));
          write(next, world::WriteTaskFile{.key = next.key(), .path = path, .bytes = text}, path,
                {.target = "/etc/resolv.conf", .read_only = true});
        });
  }

  // The host's servers stay as a fallback for when the agent is down. Containers get no fallback, because musl asks all
  // servers at once and would accept their NXDOMAIN for a service.
  model::DnsConfig with_own_server(const StepTurn& turn, model::DnsConfig host) const {
    if (name_server_.empty()) return host;
    if (turn.place.files == drivers::Files::image) host.servers.clear();
    std::erase(host.servers, name_server_);
    host.servers.insert(host.servers.begin(), name_server_);
    std::erase(host.options, "rotate");
    return host;
  }

  template <class Effect>
  void write(StepTurn& turn, Effect effect, const std::string& path, world::TaskMount mount) {
    calls_.send<world::TaskFileWritten>(
        turn, std::move(effect), "the disk to write " + path,
        [this](StepTurn& next, const world::TaskFileWritten& answer) { written(next, answer.error); });
    // A volume that the job mounts at the same path takes precedence.
    std::vector<world::TaskMount>& mounts = turn.prepared.mounts;
    if (std::ranges::count(mounts, mount.target, &world::TaskMount::target) > 0) return;
    mount.source = fmt::format("{}/{}/{}", turn.place.alloc_dir, turn.place.alloc.id, path);
    mounts.push_back(std::move(mount));
  }

  void written(StepTurn& turn, const std::string& error) {
    if (!error.empty()) {
      calls_.cancel_all();
      turn.news.emplace_back(StepFailed{task_event::setup_failure(error, false), true});
    } else if (!calls_.has_open()) {
      turn.news.emplace_back(StepDone{});
    }
  }

  StepCalls calls_;
  std::string name_server_;  // the client's DNS server, if the task uses it
};

}  // namespace

bool wants_name_files(const model::TaskGroup& group, const model::Task& task) {
  const drivers::Row* const row = drivers::find_row(task.driver);
  return row != nullptr && row->abilities.files != drivers::Files::host && !group.networks.empty() &&
         (group.networks.front().dns || own_network(group) != nullptr);
}

std::unique_ptr<Step> make_name_files_step(const StoredStep&) { return std::make_unique<NameFiles>(); }

}  // namespace core::client
