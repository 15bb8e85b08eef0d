#include "core/client/task/steps/name_files.hpp"

#include <algorithm>
#include <optional>

#include <fmt/format.h>

#include "core/base/text.hpp"
#include "core/client/dns/resolver_settings.hpp"
#include "core/client/dns/task_resolver.hpp"
#include "core/client/dns/zone.hpp"
#include "core/client/network/names.hpp"
#include "core/client/task/interpolation.hpp"
#include "core/client/task/task_event.hpp"
#include "core/describe/hash.hpp"
#include "core/model/event_reason.hpp"

namespace core::client {
namespace {

// systemd-resolved listens on the host's loopback address, which other namespaces cannot reach, so use its upstream
// servers.
constexpr const char* resolved_address = "127.0.0.53";
constexpr const char* resolved_upstreams = "/run/systemd/resolve/resolv.conf";

// A plugin can apply the name servers that it is given only if its tasks have a root file system of their own.
bool may_lack_dns(const StepTurn& turn) {
  const drivers::Files files = turn.place.files;
  const bool inherits =
      passes_resolver_to_tasks(turn.place.task.driver) &&
      std::ranges::any_of(turn.config.external.programs, passes_resolver_to_tasks, &plugins::Program::label);
  return turn.config.dns.enabled && !inherits && files != drivers::Files::image && files != drivers::Files::root;
}

std::string dns_address_of(const model::Node& node) {
  const auto found = node.attributes.find(dns_address_attribute);
  return found != node.attributes.end() ? std::string(found->second) : "";
}

// Returns the DNS server's address on the host if the task's resolver depends on it, or "". That includes a container
// which was left without the server because it was on a loopback address.
std::string host_server_of(const StepTurn& turn) {
  const std::string own = dns_address_of(turn.place.node);
  if (own.empty() || turn.abilities.is_external) return "";
  const drivers::NetworkOptions options = network_options(turn.place, turn.prepared.env);
  if (const auto dns = dns_of(turn.place, turn.prepared.env, options); dns && !dns->servers.empty()) return "";
  const std::string given = client_name_server(turn.place, options);
  return given == own || (given.empty() && dns_address(own, 0).is_loopback()) ? own : "";
}

class NameFiles final : public Step {
 public:
  explicit NameFiles(const StoredStep& stored) : host_server_(stored.empty() ? "" : *stored.begin()) {}

  void begin(StepTurn& turn) override {
    calls_.cancel_all();
    host_server_ = host_server_of(turn);
    if (turn.abilities.is_external) {
      if (may_lack_dns(turn))
        turn.news.emplace_back(StepNoted{task_event::of_source(
            "DNS", "Service names may not resolve: this driver's tasks use the host's /etc/resolv.conf")});
      return turn.news.push_back(StepDone{});
    }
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
    writes_resolver_ = dns || is_in_group_network || files != drivers::Files::image;
    has_own_searches_ = dns && !dns->searches.empty();
    name_server_ = !dns || dns->servers.empty() ? client_name_server(turn.place, options) : "";
    if (!name_server_.empty())
      use_own_server(turn, dns.value_or(model::DnsConfig{}), resolver_engine(turn.place));
    else if (dns && files != drivers::Files::host)
      read_resolver(turn, *dns, std::nullopt);
    if (!calls_.has_open()) turn.news.emplace_back(StepDone{});
  }

  void stop(StepTurn&) override { calls_.cancel_all(); }

  void started(StepTurn& turn) override {
    if (host_server_.empty()) host_server_ = host_server_of(turn);  // releases before 0.6.0 did not store it
    follow_server(turn);
  }
  void input_changed(StepTurn& turn, StepInput input) override {
    if (input == StepInput::name_server) follow_server(turn);
  }
  StoredStep stored() const override { return host_server_.empty() ? StoredStep{} : StoredStep{host_server_}; }

 private:
  // Many programs read resolv.conf only once. Batch work is left alone, because a restart would repeat it.
  void follow_server(StepTurn& turn) const {
    const std::string own = dns_address_of(turn.place.node);
    if (host_server_.empty() || own.empty() || own == host_server_ || dns_address(own, 0).is_loopback() ||
        turn.place.alloc.job->is_batch())
      return;
    turn.news.emplace_back(
        RestartWanted{task_event::restart_signaled(model::event_text(model::EventReason::name_server_moved, own))});
  }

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
          write_resolver(next, resolv_conf(wanted, stub && found.servers.empty() ? *stub : found));
        });
  }

  // Adds the engine's settings and then the host's, and replaces each name server with the client's
  // (world/dns_relay.hpp). No other server may stay, because musl asks all at once and would accept its NXDOMAIN for a
  // service.
  void use_own_server(StepTurn& turn, const model::DnsConfig& wanted, const std::string& engine) {
    calls_.send<world::ProgramRan>(
        turn, read_resolver_settings(engine), "the resolver settings",
        [this, wanted, engine](StepTurn& next, const world::ProgramRan& ran) {
          if (!ran.error.empty()) return written(next, "failed to read the resolver settings: " + ran.error);
          model::DnsConfig found = with_default_resolver(wanted, parse_resolver_settings(engine, ran.output));
          if (!engine.empty()) return use_own_server(next, found, "");
          const std::size_t recursors = std::min(next.config.dns.recursors.size(), max_name_servers);
          next.prepared.name_server_count = recursors > 0 ? recursors : dns_upstream_of(found).servers.size();
          if (next.config.private_services.enabled) {
            // A job's own search list keeps its meaning.
            found.searches.insert(has_own_searches_ ? found.searches.end() : found.searches.begin(),
                                  fmt::format("{}.{}", short_name_label, next.config.dns.domain));
            next.prepared.name_searches = found.searches;
          }
          if (!writes_resolver_) return written(next, "");
          found.servers.assign(next.prepared.name_server_count, name_server_);
          std::string text = resolv_conf(found, {});
          for (const std::string& line : base::split<std::string>(ran.output, "\n"))
            if (line.starts_with("sortlist")) text += line + '\n';
          write_resolver(next, text);
        });
  }

  void write_resolver(StepTurn& turn, const std::string& text) {
    const std::string path = turn.place.task.name + "/resolv.conf";
    write(turn, world::WriteTaskFile{.key = turn.key(), .path = path, .bytes = text}, path,
          {.target = "/etc/resolv.conf", .read_only = true});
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
  std::string host_server_;  // see host_server_of()
  std::string name_server_;  // the client's DNS server, if the task uses it
  bool writes_resolver_ = false;
  bool has_own_searches_ = false;
};

}  // namespace

bool wants_name_files(const model::TaskGroup& group, const model::Task& task) {
  const drivers::Row* const row = drivers::find_row(task.driver);
  return row != nullptr && row->abilities.files != drivers::Files::host && !group.networks.empty() &&
         (group.networks.front().dns || own_network(group) != nullptr);
}

std::unique_ptr<Step> make_name_files_step(const StoredStep& stored) { return std::make_unique<NameFiles>(stored); }

}  // namespace core::client
