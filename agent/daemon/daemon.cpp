#include "agent/daemon/daemon.hpp"

#include <sys/random.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <csignal>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <ctime>
#include <expected>
#include <filesystem>
#include <memory>
#include <optional>
#include <string_view>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "agent/config/addresses.hpp"
#include "agent/config/agent_flags.hpp"
#include "agent/config/audit.hpp"
#include "agent/config/byte_size.hpp"
#include "agent/config/consul.hpp"
#include "agent/config/core_config.hpp"
#include "agent/config/keyring.hpp"
#include "agent/config/plugins.hpp"
#include "agent/config/text_files.hpp"
#include "agent/config/tls.hpp"
#include "agent/config/tzdata.hpp"
#include "agent/config/value_forms.hpp"
#include "agent/config/vault.hpp"
#include "agent/daemon/banner.hpp"
#include "agent/daemon/calls_thread.hpp"
#include "agent/daemon/data_folders.hpp"
#include "agent/daemon/host_config.hpp"
#include "agent/daemon/host_thread.hpp"
#include "agent/daemon/recorder.hpp"
#include "agent/daemon/web_ui.hpp"
#include "core/agent/agent.hpp"
#include "core/agent/discovery/clouds/provider.hpp"
#include "core/api/limits.hpp"
#include "core/api/operator/archive_route.hpp"
#include "core/base/check.hpp"
#include "core/base/discovery_query.hpp"
#include "core/client/options.hpp"
#include "core/cloud/metadata.hpp"
#include "io-real/host/alloc/alloc_dir.hpp"
#include "io-real/host/cgroups/task_scope.hpp"
#include "io-real/host/fingerprint/network_changes.hpp"
#include "io-real/host/system/mounts.hpp"
#include "io-real/host/tasks/task_record.hpp"
#include "io-real/loop/loop.hpp"

namespace agent::daemon {
namespace {

namespace fs = std::filesystem;
using config::AgentConfig;
using core::Address;
using io_real::host::Host;
using io_real::loop::Loop;

int fail(const std::string& text) {
  const std::string priority(
      io_real::loop::is_journal(STDERR_FILENO) ? io_real::loop::journal_priority(core::world::LogLevel::error) : "");
  // Each line is an entry of the journal.
  std::string lines = priority + "==> ";
  for (const char c : text) (lines += c) += c == '\n' ? priority : "";
  std::fprintf(stderr, "%s\n", lines.c_str());
  return 1;
}

struct Chance {
  std::uint64_t seed = 0;  // ids and election timeouts come from it: two agents with one seed would make the same ones
  std::array<char, 32> secret{};         // root keys are made of it, and nothing that anybody is shown
  std::array<char, 32> for_templates{};  // the keys and salts that templates generate
};

std::expected<Chance, std::string> chance_from_system() {
  Chance out;
  const auto fill = [](void* to, std::size_t size) {
    ssize_t got = 0;
    do got = getrandom(to, size, 0);
    while (got < 0 && errno == EINTR);
    return got == static_cast<ssize_t>(size);
  };
  if (!fill(&out.seed, sizeof out.seed) || !fill(out.secret.data(), out.secret.size()) ||
      !fill(out.for_templates.data(), out.for_templates.size()))
    return std::unexpected(std::string("getrandom: ") + std::strerror(errno));
  return out;
}

// What a shell allows is far below the agent's own limits (connections above all). Gives what it was, for the tasks; 0
// when all stayed as it is.
std::uint64_t raise_open_files() {
  rlimit limit{};
  if (getrlimit(RLIMIT_NOFILE, &limit) != 0) return 0;
  const rlim_t before = std::exchange(limit.rlim_cur, limit.rlim_max);
  return setrlimit(RLIMIT_NOFILE, &limit) == 0 ? before : 0;
}

// The folders of one agent's life; those of a -dev agent go with it.
struct Folders {
  std::string data;  // empty: in memory
  fs::path alloc;
  fs::path state;
  fs::path temporary;

  ~Folders() {
    std::error_code ignored;
    if (temporary.empty()) return;
    io_real::host::unmount_allocations(alloc);
    // A volume that is still mounted there would lose its data.
    if (!io_real::host::has_mounts_below(temporary)) fs::remove_all(temporary, ignored);
  }
};

// Only files are read of a folder: one that stands in a file's place would be passed over without a word.
std::string folder_for_file(const fs::path& data) {
  for (const char* file : {"server/node-id", "server/raft/peers.json"}) {
    std::error_code error;
    const fs::file_status status = fs::status(data / file, error);
    if (fs::is_directory(status)) return fmt::format("{} is a directory, expected a file", (data / file).string());
    if (error && status.type() != fs::file_type::not_found)
      return fmt::format("stat {}: {}", (data / file).string(), error.message());
  }
  return "";
}

std::string prepare_folders(const AgentConfig& config, Folders& folders) {
  folders.data = config.data_dir.empty() && !config.dev_mode ? config.client.state_dir : config.data_dir;
  if (config.data_dir.empty() && config.client.enabled) {
    std::string pattern = (fs::temp_directory_path() / "NomadClient-XXXXXX").string();
    if (mkdtemp(pattern.data()) == nullptr) return "mkdtemp " + pattern + ": " + std::strerror(errno);
    folders.temporary = pattern;
    chmod(pattern.c_str(), 0711);  // tasks of other users pass through it to their own folders
  }
  const fs::path base = config.data_dir.empty() ? folders.temporary : fs::path(config.data_dir);
  folders.alloc = config.client.alloc_dir.empty() ? base / "alloc" : fs::path(config.client.alloc_dir);
  folders.state = config.client.state_dir.empty() ? base / "client" : fs::path(config.client.state_dir);
  std::error_code error;
  if (config.data_dir.empty()) {
    // The disk would make these folders private, but they may also lead to `alloc_dir`. It reports an error itself.
    fs::create_directories((fs::path(folders.data) / "").parent_path().parent_path(), error);
    return "";
  }
  const bool made = fs::create_directories(config.data_dir, error);
  if (error) return fmt::format("failed to create data_dir \"{}\": {}", config.data_dir, error.message());
  // Tasks of other users pass through it to their own folders; of a server it is nobody's business.
  if (made) chmod(config.data_dir.c_str(), config.client.enabled ? 0711 : 0700);
  if (access(config.data_dir.c_str(), W_OK | X_OK) != 0)
    return fmt::format("data_dir \"{}\" is not writable: {}", config.data_dir, std::strerror(errno));
  return config.server.enabled ? folder_for_file(config.data_dir) : "";
}

io_real::loop::LoopConfig loop_config(const AgentConfig& config, const config::Addresses& addresses,
                                      const Folders& folders) {
  io_real::loop::LoopConfig out;
  if (config.server.enabled) {
    out.rpc = addresses.bind_rpc;
    out.serf = addresses.bind_serf;
  }
  if (config.client.enabled) out.machine_stops = io_real::host::is_shutting_down;
  out.http = addresses.bind_http;
  out.binds_absent = config.listen_on == "advertised";
  out.data_dir = folders.data;
  out.log.level = *config::log_level(config.log_level);
  if (config.enable_syslog) out.log.syslog_facility = config::parse_syslog_facility(config.syslog_facility);
  out.log.json = config.log_json;
  if (!config.log_file.empty()) {
    io_real::loop::LogFileConfig file;
    file.path = config.log_file;
    file.rotate_after = config.log_rotate_duration;
    file.rotate_bytes = static_cast<std::uint64_t>(config.log_rotate_bytes);
    file.keep_files = static_cast<std::size_t>(config.log_rotate_max_files);
    out.log.file = file;
  }
  if (const config::AuditSink sink = config.audit_.only_sink(); config.audit_.enabled == true) {
    out.audit = {sink.path.empty() ? config.data_dir + "/audit/audit.log" : sink.path, sink.rotate_duration,
                 static_cast<std::uint64_t>(sink.rotate_bytes), static_cast<std::size_t>(sink.rotate_max_files),
                 *config::audit_mode(sink)};
    out.is_audit_enforced = sink.delivery_guarantee == "enforced";
  }
  out.http_limits.large_body = {std::string(core::api::archive_route), core::api::max_archive_body_bytes};
  if (config.limits.http_max_conns_per_client)
    out.http_limits.connections_per_ip = static_cast<std::size_t>(*config.limits.http_max_conns_per_client);
  if (config.limits.rpc_max_conns_per_client)
    out.stream_limits.connections_per_ip = static_cast<std::size_t>(*config.limits.rpc_max_conns_per_client);
  out.http_limits.requests_per_second = static_cast<std::size_t>(config.limits.http_max_requests_per_second);
  out.slow_event = std::chrono::milliseconds(50);
  out.http_limits.unannounced_body_bytes = core::api::max_open_body_bytes;
  out.http_limits.health_path = "/v1/agent/health";
  out.http_headers = config.http_api_response_headers;
  out.http_files = web_ui(config.ui);
  out.http_limits.handshake_timeout = config.limits.https_handshake_timeout;
  return out;
}

// What is known before anything is opened.
struct Plan : HostConfig {
  config::AgentFlags flags;
  Chance chance;
  io_real::loop::ServiceConfig service{};
};

// The exit code, when there is nothing to run; why is told already.
std::expected<Plan, int> make_plan(std::span<const std::string> arguments) {
  auto flags = config::parse_agent_flags(arguments);
  if (!flags && flags.error().help) {
    config::AgentFlags none;
    fmt::print(
        "Usage: nomad agent [options]\n\n  Starts the Nomad agent and runs until an interrupt is received.\n\n{}",
        config::agent_flags(none).usage());
    return std::unexpected(0);
  }
  if (!flags) {
    std::fprintf(stderr, "%s\n", flags.error().message.c_str());
    return std::unexpected(1);
  }
  HostConfig read = read_host_config(*flags);
  for (const std::string& warning : read.problems.warnings) announce(read.setup.config, warning);
  for (const std::string& error : read.problems.errors) fail(error);
  if (!read.problems.ok()) return std::unexpected(1);
  const auto chance = chance_from_system();
  if (!chance) return std::unexpected(fail(chance.error()));
  return Plan{std::move(read), std::move(*flags), *chance};
}

std::expected<Host::Config, std::string> prepare_host(const AgentConfig& config, const Folders& folders) {
  Host::Config out;
  out.alloc_dir = folders.alloc;
  out.state_dir = folders.state;
  out.is_state_temporary = !folders.temporary.empty() && config.client.state_dir.empty();
  out.env_denylist = core::client::denied_variables(config.client.options).value_or(out.env_denylist);
  out.network_interface = config.client.network_interface;
  out.cgroup_parent = config.client.cgroup_parent;
  out.may_ask_systemd = true;
  out.max_kill_timeout = config.client.max_kill_timeout;
  out.task_open_files = raise_open_files();
  if (!config.client.enabled) return out;
  for (const auto& [name, volume] : config.client.host_volume) {
    std::error_code error;
    const bool there = volume.path.starts_with('/') && std::filesystem::exists(volume.path, error);
    if (there) continue;
    return std::unexpected(fmt::format("failed to validate volume {}: {}", name,
                                       !volume.path.starts_with('/')
                                           ? "its path \"" + volume.path + "\" is not absolute"
                                       : error ? "stat " + volume.path + ": " + error.message()
                                               : "stat " + volume.path + ": no such file or directory"));
  }
  if (std::string error = Host::prepare(out); !error.empty()) return std::unexpected(std::move(error));
  // A task whose record cannot be read would be taken for lost, and started beside itself.
  if (std::string error = io_real::host::check_records(out.state_dir); !error.empty())
    return std::unexpected(std::move(error));
  return out;
}

io_real::fetch::Fetcher::Config fetcher_config(const config::ArtifactConfig& config, const Host::Config& host) {
  return {.alloc_dir = host.alloc_dir,
          .decompression_size_limit = config::parse_byte_size(config.decompression_size_limit).value_or(0),
          .set_environment_variables = config.set_environment_variables,
          .disable_filesystem_isolation = config.disable_filesystem_isolation,
          .filesystem_isolation_extra_paths = config.filesystem_isolation_extra_paths};
}

std::expected<std::unique_ptr<Loop>, std::string> open_loop(const Plan& plan, const Folders& folders) {
  announce(plan.setup.config, plan.setup.files.empty() ? "No configuration files loaded"
                                                       : "Loaded configuration from " +
                                                             fmt::format("{}", fmt::join(plan.setup.files, ", ")));
  announce(plan.setup.config, "Starting Nomad agent...");
  io_real::loop::LoopConfig settings = loop_config(plan.setup.config, plan.addresses, folders);
  auto tls = config::read_tls(plan.setup.config.tls);
  if (!tls) return std::unexpected(std::move(tls.error()));
  settings.tls = std::move(*tls);
  settings.service = plan.service;
  settings.dns_folder = folders.state / "dns-handover";
  const auto opened = std::make_shared<Loop*>(nullptr);  // signals come once it runs
  settings.reload = [&plan, opened] { return reread_config(plan.flags, plan, **opened); };
  auto loop = Loop::open(std::move(settings));
  if (loop) *opened = loop->get();
  return loop;
}

// Where port 0 was asked for, the system chose.
void take_real_ports(config::Addresses& addresses, const Loop& loop) {
  const auto take_port = [](Address& address, const std::optional<Address>& real) {
    if (real && address.port == 0) address.port = real->port;
  };
  take_port(addresses.advertise_rpc, loop.rpc_address());
  take_port(addresses.advertise_serf, loop.serf_address());
  addresses.bind_http = loop.http_addresses();
  take_port(addresses.advertise_http, addresses.bind_http.front());
  take_port(addresses.bind_rpc, loop.rpc_address());
  take_port(addresses.bind_serf, loop.serf_address());
}

// The token that introduces this client to the servers, where the configuration has none.
std::string introduction_of(const fs::path& state_dir) {
  if (const char* const token = std::getenv("NOMAD_CLIENT_INTRO_TOKEN"); token != nullptr) return token;
  const std::string text = config::read_token_file(state_dir / "intro_token.jwt").value_or("");
  return text.substr(0, text.find_first_of(" \t\r\n"));
}

// Nothing unless a query may need them, because they are secrets and the configuration is recorded.
core::agent::clouds::Environment discovery_environment(const std::vector<std::string>& retry_join) {
  core::agent::clouds::Environment out;
  if (std::ranges::none_of(retry_join, core::base::is_discovery_query)) return out;
  for (const char* const name : core::agent::clouds::environment_names)
    if (const char* const value = std::getenv(name); value != nullptr) out.emplace(name, value);
  return out;
}

// If the configuration names a cloud but no address, Nomad's variable for that cloud may give one.
void add_metadata_url(core::world::MetadataService& service) {
  const core::cloud::CloudRow* const cloud = core::cloud::find_cloud(service.cloud);
  const char* const value = cloud != nullptr && service.url.empty() ? std::getenv(cloud->variable) : nullptr;
  if (value != nullptr) service.url = core::cloud::metadata_url_from_variable(service.cloud, value);
}

std::shared_ptr<const core::cron::TimeZones> machine_time_zones() {
  const char* const named = std::getenv("ZONEINFO");
  const char* const folder = named != nullptr && *named != '\0' ? named : config::usual_tzdata_folder;
  return std::make_shared<const core::cron::TimeZones>(config::read_tzdata(folder, std::time(nullptr)));
}

int drive(const Plan& plan, const Host::Config& host_config, Loop& loop) {
  const AgentConfig& config = plan.setup.config;
  core::agent::Config core_config = config::core_config(config, plan.addresses, host_config.alloc_dir.string());
  if (const std::string error = config::add_consul(config, plan.addresses, config::consul_environment(), core_config);
      !error.empty())
    return fail("Error loading configuration: " + error);
  if (core_config.server) {
    auto providers = config::keyring_providers(config, config::variable_of_process);
    if (!providers) return fail("Error loading configuration: " + providers.error());
    core_config.server->keyring.providers = std::move(*providers);
    core_config.server->keyring.secret = {std::string(plan.chance.secret.data(), plan.chance.secret.size())};
  }
  for (const config::VaultConfig& vault : config.vault) {
    if (!core_config.client || vault.enabled != true) continue;
    auto connection = config::vault_connection_with(vault, config::variable_of_process);
    if (!connection) return fail("Error loading configuration: " + connection.error());
    core_config.client->vaults[vault.name] = std::move(*connection);
  }
  if (core_config.client)
    core_config.client->templates.secret = {
        std::string(plan.chance.for_templates.data(), plan.chance.for_templates.size())};
  if (core_config.client) config::add_places(core_config.client->external, plan.setup.places);
  if (core_config.server) core_config.server->jobs.time_zones = machine_time_zones();
  if (core_config.client && core_config.client->introduction.empty())
    core_config.client->introduction = introduction_of(host_config.state_dir);
  if (core_config.client) add_metadata_url(core_config.client->instance);
  core_config.discovery_environment = discovery_environment(core_config.retry_join);
  core_config.telemetry.process = true;
  core_config.telemetry.problem_interval = config.telemetry.problem_interval.value_or(std::chrono::seconds(15));
  if (!config.telemetry.use_node_name) core_config.telemetry.host = host_name();
  core_config.shown = config::shown_config(config, plan.addresses);
  auto recorder = Recorder::open(plan.setup.record, core_config, plan.chance.seed,
                                 [&loop](std::string_view line) { loop.say(line); });
  if (!recorder) return fail(recorder.error());
  core::agent::Agent agent(core_config, plan.chance.seed);
  (*recorder)->watch(agent);
  std::unique_ptr<io_real::loop::HostCarrier> host;
  const auto deliver = [&loop](core::world::Event event) { loop.post(std::move(event)); };
  if (config.client.enabled)
    host = std::make_unique<HostThread>(host_config, fetcher_config(config.client.artifact, host_config), deliver,
                                        [&loop](std::function<void()> then) { loop.when_handled(std::move(then)); });
  else
    host = std::make_unique<CallsThread>(deliver);
  std::optional<io_real::host::NetworkChanges> network;
  if (config.client.enabled || config.managed)
    network.emplace([&](core::world::NetworkChanged changed) {
      changed.new_address = new_address_of(plan);
      deliver(std::move(changed));
    });
  print_banner(config, plan.addresses);
  if (network && !network->is_watching())
    loop.log({core::world::LogLevel::warn, "agent", "cannot watch the network; a new address needs a restart", {}});
  try {
    return loop.run(agent, host.get(), recorder->get());
  } catch (const core::base::CheckFailed&) {
    // Our own bug: the process ends as it always does then, but its recording is whole, up to the event that met it.
    recorder->reset();
    throw;
  }
}

}  // namespace

int run(std::span<const std::string> arguments) {
  std::signal(SIGPIPE, SIG_IGN);  // before the first line is printed: its reader may be gone
  const auto service = io_real::loop::take_service_config();
  auto plan = make_plan(arguments);
  if (!plan) return plan.error();
  plan->service = service;
  if (const std::string refusal = record_start(plan->setup.config); !refusal.empty())
    return fail("Error starting agent: " + refusal);
  if (const std::string refusal = refusal_of_folders(plan->setup.config); !refusal.empty()) return fail(refusal);
  Folders folders;
  if (const std::string error = prepare_folders(plan->setup.config, folders); !error.empty()) return fail(error);
  const auto host_config = prepare_host(plan->setup.config, folders);
  if (!host_config) return fail(host_config.error());
  const auto loop = open_loop(*plan, folders);
  if (!loop) return fail("Error starting agent: " + loop.error());
  take_real_ports(plan->addresses, **loop);
  return drive(*plan, *host_config, **loop);
}

}  // namespace agent::daemon
