#include <filesystem>
#include <fstream>

#include <unistd.h>

#include <gtest/gtest.h>
#include <rapidcheck/gtest.h>

#include "agent/config/addresses.hpp"
#include "agent/config/agent_flags.hpp"
#include "agent/config/byte_size.hpp"
#include "agent/config/changes.hpp"
#include "agent/config/core_config.hpp"
#include "agent/config/load.hpp"
#include "agent/config/validate.hpp"

namespace {

using namespace agent::config;

AgentConfig config_of(std::initializer_list<const char*> texts) {
  Fragment whole;
  for (const char* text : texts) {
    auto fragment = parse_config("a.hcl", text);
    EXPECT_TRUE(fragment) << fragment.error().text();
    if (fragment) merge(whole, *fragment);
  }
  auto config = apply({}, whole);
  EXPECT_TRUE(config) << config.error();
  return config.value_or(AgentConfig{});
}

std::string error_of(const std::string& text) {
  const auto fragment = parse_config("a.hcl", text);
  return fragment ? "" : fragment.error().text();
}

std::vector<std::string> problems_of(std::initializer_list<const char*> texts) {
  return validate(config_of(texts)).errors;
}

TEST(AgentConfig, PassesTemplateRetriesAndTheDefaultLeaseToTheClient) {
  const AgentConfig config = config_of({R"(
    client {
      enabled = true
      template {
        consul_retry { attempts = 3 backoff = "2s" max_backoff = "9s" }
        nomad_retry { attempts = 0 backoff = "4s" }
        vault_retry { max_backoff = "0s" }
        vault_default_lease_duration = "40s"
      }
    }
  )"});
  const auto settings = core_config(config, {}, "/alloc").client->templates;
  EXPECT_EQ(settings.consul_retry.attempts, 3);
  EXPECT_EQ(settings.consul_retry.backoff, 2s);
  EXPECT_EQ(settings.consul_retry.max_backoff, 9s);
  EXPECT_EQ(settings.nomad_retry.attempts, 0);
  EXPECT_EQ(settings.nomad_retry.backoff, 4s);
  EXPECT_EQ(settings.nomad_retry.max_backoff, 1min);
  EXPECT_FALSE(settings.vault_retry.attempts);
  EXPECT_EQ(settings.vault_retry.max_backoff, 24h);
  EXPECT_EQ(settings.vault_default_lease, 40s);
}

TEST(AgentConfig, RefusesNegativeTemplateRetriesAndLeases) {
  for (const char* const wrong : {R"(client { template { consul_retry { attempts = -1 } } })",
                                  R"(client { template { nomad_retry { attempts = -1 } } })",
                                  R"(client { template { vault_default_lease_duration = "-1s" } })"}) {
    const auto problems = problems_of({R"(data_dir = "/x" client { enabled = true })", wrong});
    ASSERT_EQ(problems.size(), 1U) << wrong;
    EXPECT_TRUE(problems[0].starts_with("client.template")) << problems[0];
  }
}

TEST(AgentConfig, SaysHowANewRegionSchedulesAndHowAClientLeaves) {
  const AgentConfig config = config_of({R"(
    server {
      enabled = true
      default_scheduler_config {
        scheduler_algorithm = "spread"
        preemption_config { service_scheduler_enabled = true }
      }
      plan_rejection_tracker { enabled = true node_threshold = 7 }
    }
    client {
      enabled = true
      drain_on_shutdown { deadline = "20m" }
    }
  )"});
  const auto out = core_config(config, {}, "/alloc");
  ASSERT_TRUE(out.server && out.server->scheduler && out.client);
  EXPECT_EQ(out.server->scheduler->scheduler_algorithm, "spread");
  EXPECT_TRUE(out.server->scheduler->preemption_config.service_scheduler_enabled);
  EXPECT_TRUE(out.server->scheduler->preemption_config.system_scheduler_enabled) << "what is left out is as it is";
  EXPECT_TRUE(out.server->rejections.enabled);
  EXPECT_EQ(out.server->rejections.threshold, 7U);
  EXPECT_EQ(out.server->rejections.window, 5min);
  EXPECT_EQ(out.client->leave.deadline, 20min);
  EXPECT_FALSE(out.client->leave.force);
  EXPECT_TRUE(core_config(config_of({"client { enabled = true }"}), {}, "/alloc").client->leave.force);
  EXPECT_EQ(core_config(config_of({"client { enabled = true }"}), {}, "/alloc").client->leave.deadline, 1min);
  EXPECT_FALSE(
      problems_of({"data_dir = \"/x\" server { enabled = true default_scheduler_config { scheduler_algorithm = "
                   "\"best\" } }"})
          .empty());
}

TEST(AgentConfig, ReadsHclAndJsonAlike) {
  const char* hcl = R"(
    data_dir = "/opt/nomad"
    ports { http = 14646 }
    server {
      enabled          = true
      bootstrap_expect = 3
      heartbeat_grace  = "20s"
      server_join { retry_join = ["10.0.0.1", "10.0.0.2"] retry_interval = "5s" }
    }
    client {
      enabled = true
      meta { "rack" = "r1" }
      reserved { cpu = 100 reserved_ports = "22" }
      options = { "driver.raw_exec.enable" = "1" }
    }
    plugin "raw_exec" { config { enabled = true } }
  )";
  const char* json = R"({"data_dir": "/opt/nomad", "ports": {"http": 14646},
    "server": {"enabled": true, "bootstrap_expect": 3, "heartbeat_grace": "20s",
               "server_join": {"retry_join": ["10.0.0.1", "10.0.0.2"], "retry_interval": "5s"}},
    "client": [{"enabled": true, "meta": {"rack": "r1"}, "reserved": {"cpu": 100, "reserved_ports": "22"},
                "options": {"driver.raw_exec.enable": "1"}}],
    "plugin": [{"raw_exec": [{"config": [{"enabled": true}]}]}]})";
  for (const char* text : {hcl, json}) {
    const AgentConfig config = config_of({text});
    EXPECT_EQ(config.data_dir, "/opt/nomad");
    EXPECT_EQ(config.ports.http, 14646);
    EXPECT_EQ(config.ports.rpc, 4647);
    EXPECT_TRUE(config.server.enabled);
    EXPECT_EQ(config.server.bootstrap_expect, 3);
    EXPECT_EQ(config.server.heartbeat_grace, 20s);
    EXPECT_EQ(config.server.server_join.retry_join.size(), 2U);
    EXPECT_EQ(config.server.server_join.retry_interval, 5s);
    EXPECT_EQ(config.client.meta.at("rack"), "r1");
    EXPECT_EQ(config.client.reserved.cpu, 100);
    EXPECT_EQ(config.plugin.at("raw_exec").config, (boost::json::object{{"enabled", true}}));
    EXPECT_TRUE(validate(config).ok()) << validate(config).errors.at(0);
  }
}

TEST(AgentConfig, ZeroTurnsALimitOff) {
  const AgentConfig config = config_of(
      {R"(limits { https_handshake_timeout = "0s" } client { artifact { decompression_file_count_limit = 0 } })"});
  EXPECT_EQ(config.limits.https_handshake_timeout.count(), 0);
  EXPECT_EQ(config.client.artifact.decompression_file_count_limit, 0);
  const AgentConfig unset = config_of({R"(limits { http_max_conns_per_client = 5 } client { artifact {} })"});
  EXPECT_NE(unset.limits.https_handshake_timeout.count(), 0);
  EXPECT_NE(unset.client.artifact.decompression_file_count_limit, 0);
}

TEST(AgentConfig, MergesLaterFilesOverEarlier) {
  const AgentConfig config = config_of(
      {R"(name = "a" datacenter = "east" leave_on_interrupt = true client { meta { a = "1" b = "1" } servers = ["s1"]
          no_host_uuid = true } server { server_join { start_join = ["x"] retry_max = 4 } } plugin "p" { args = ["1"] })",
       R"(name = "b" datacenter = "" leave_on_interrupt = false client { meta { b = "2" } servers = ["s2"]
          no_host_uuid = false } server { server_join { start_join = ["y"] } } plugin "p" { config { k = 1 } })"});
  EXPECT_EQ(config.name, "b");
  EXPECT_EQ(config.datacenter, "east");      // empty says nothing
  EXPECT_TRUE(config.leave_on_interrupt);    // only true overrides
  EXPECT_FALSE(config.client.no_host_uuid);  // but where the default is true
  EXPECT_EQ(config.client.meta, (std::map<std::string, std::string>{{"a", "1"}, {"b", "2"}}));
  EXPECT_EQ(config.client.servers, (std::vector<std::string>{"s1", "s2"}));
  EXPECT_EQ(config.server.server_join.start_join, std::vector<std::string>{"y"});  // replaced
  EXPECT_EQ(config.server.server_join.retry_max, 4);
  EXPECT_EQ(config.plugin.at("p").args.size(), 1U);
  EXPECT_TRUE(config.plugin.at("p").config.is_object());
}

TEST(AgentConfig, NamesThePlaceOfWhatIsWrong) {
  EXPECT_EQ(error_of("region = \"a\"\ndatacentre = \"x\""),
            "a.hcl:2:1: unexpected keys datacentre: did you mean \"datacenter\"?");
  EXPECT_EQ(error_of("server {\n  enabledd = true\n}"),
            "a.hcl:2:3: unexpected keys enabledd: did you mean \"enabled\"?");
  EXPECT_EQ(error_of("{\"zzzzzzz\": 1}"), "a.hcl:1:2: unexpected keys zzzzzzz");
  EXPECT_EQ(error_of("ports {\n  http = \"many\"\n}"),
            "a.hcl:2:10: Incorrect attribute value type: Inappropriate value for attribute \"http\": a whole number is "
            "required, but this is the string \"many\".");
  EXPECT_EQ(error_of("ports { http = 99999999999 }").substr(0, 12), "a.hcl:1:16: ");
  EXPECT_EQ(error_of("server = ").substr(0, 8), "a.hcl:1:");
  EXPECT_EQ(error_of("dev_mode = true").substr(0, 36), "a.hcl:1:1: unexpected keys dev_mode");
}

TEST(AgentConfig, NamesThePlaceOfWhatIsWrongInADriversBlock) {
  EXPECT_EQ(error_of("plugin \"raw_exec\" {\n  config {\n    enabld = true\n  }\n}"),
            "a.hcl:3:5: unexpected keys enabld: did you mean \"enabled\"?");
  EXPECT_EQ(error_of("plugin \"raw_exec\" {\n  config {\n    enabled = \"maybe\"\n  }\n}").substr(0, 14),
            "a.hcl:3:15: In");
  EXPECT_EQ(error_of("plugin \"docker\" {\n config {\n gc {\n image_dealy = \"3m\"\n }\n }\n}"),
            "a.hcl:4:2: unexpected keys image_dealy: did you mean \"image_delay\"?");
  EXPECT_EQ(error_of(R"({"plugin": [{"exec": [{"config": [{"allow_cap": ["chown"]}]}]}]})"),
            "a.hcl:1:36: unexpected keys allow_cap: did you mean \"allow_caps\"?");
  EXPECT_EQ(
      error_of(R"(plugin "docker" { config { endpoint = "unix:///x" allow_caps = ["chown"] extra_labels = ["job_name"]
      gc { image_delay = "3m" dangling_containers { dry_run = true } } volumes { enabled = 1 } allow_privileged = "true"
      auth { helper = "x" } logging { type = "json-file" config { max-file = 2 } } pids_limit = "100" } })"),
      "");
}

TEST(AgentConfig, ValuesAreTakenAsNomadTakesThem) {
  EXPECT_TRUE(config_of({"\"server\" {\n  \"enabled\" = 1\n}"}).server.enabled);
  EXPECT_TRUE(config_of({"server { enabled = \"1\" }"}).server.enabled);
  EXPECT_FALSE(config_of({"server { enabled = 0 }"}).server.enabled);
  EXPECT_NE(error_of("server { enabled = 2 }"), "");
  EXPECT_NE(error_of("server { enabled = \"yes\" }"), "");
  EXPECT_EQ(config_of({"server { heartbeat_grace = 0 }"}).server.heartbeat_grace, 10s);
  EXPECT_NE(error_of("server { heartbeat_grace = 30 }"), "");
  EXPECT_NE(error_of("client { max_kill_timeout = \"30\" }"), "");
}

TEST(AgentConfig, KeepsAZeroThatHasAMeaning) {
  const AgentConfig config = config_of({R"(server { job_gc_threshold = "1h" })", R"(
      server { job_gc_threshold = "0s" node_gc_threshold = "0s" job_gc_interval = "0s" }
      client { max_kill_timeout = "0s" artifact { git_timeout = "0s" http_read_timeout = "0s" } })"});
  EXPECT_EQ(config.server.job_gc_threshold, 0s);
  EXPECT_EQ(config.server.node_gc_threshold, 0s);
  EXPECT_EQ(config.server.job_gc_interval, 5min);
  EXPECT_EQ(config.client.max_kill_timeout, 0s);
  EXPECT_EQ(config.client.artifact.git_timeout, 0s);
  EXPECT_EQ(config.client.artifact.http_read_timeout, 0s);
}

TEST(AgentConfig, FitsTheDefaultOfATemplateWaitToTheEndThatIsGiven) {
  const auto seconds_of = [](const std::string& keys) {
    const std::string text = "client { template { wait { " + keys + " } } }";
    const TemplateWait wait = config_of({text.c_str()}).client.template_.wait;
    return std::to_string(wait.min / 1s) + ".." + std::to_string(wait.max / 1s);
  };
  EXPECT_EQ(seconds_of(""), "5..240");
  EXPECT_EQ(seconds_of(R"(min = "0s" max = "0s")"), "0..0");
  EXPECT_EQ(seconds_of(R"(min = "0s" max = "1s")"), "0..1");
  EXPECT_EQ(seconds_of(R"(min = "0s")"), "0..240");
  EXPECT_EQ(seconds_of(R"(max = "2s")"), "2..2");
  EXPECT_EQ(seconds_of(R"(min = "10m")"), "600..600");
  EXPECT_EQ(seconds_of(R"(min = "1s" max = "0s")"), "1..240");
  EXPECT_EQ(seconds_of(R"(min = "3s" max = "2s")"), "3..2") << "left for validation to refuse";
}

TEST(AgentConfig, NamesWhatAReloadDoesNotTakeUp) {
  const char* base = "data_dir = \"/d\" client { enabled = true meta { a = \"1\" } }";
  const AgentConfig running = config_of({base});
  EXPECT_TRUE(changes_for_restart(running, running).empty());
  const AgentConfig read = config_of({base, R"(log_level = "DEBUG" client { meta { a = "2" } node_class = "x" }
      server { raft_trailing_logs = 5 heartbeat_grace = "30s" } plugin "raw_exec" { config { enabled = true } })"});
  EXPECT_EQ(changes_for_restart(running, read),
            (std::vector<std::string>{"server.heartbeat_grace", "client.node_class", "plugin"}));
}

TEST(AgentConfig, TlsNeedsWhatItIsMadeOf) {
  const char* base = "data_dir = \"/d\" server { enabled = true }";
  const auto problems = [&](const std::string& text) { return problems_of({base, ("tls { " + text + " }").c_str()}); };
  EXPECT_EQ(problems("rpc = true ca_file = \"a\" cert_file = \"b\" key_file = \"c\""), std::vector<std::string>{});
  EXPECT_EQ(problems("rpc = true ca_file = \"a\"").size(), 1U);
  EXPECT_EQ(problems("rpc = true").size(), 2U);
  EXPECT_EQ(problems("http = true cert_file = \"b\" key_file = \"c\""), std::vector<std::string>{});
  EXPECT_EQ(problems("http = true verify_https_client = true cert_file = \"b\" key_file = \"c\"").size(), 1U);
  EXPECT_EQ(problems("tls_min_version = \"ssl3\""), std::vector<std::string>{"tls: unsupported TLS version \"ssl3\""});
  EXPECT_EQ(problems("tls_cipher_suites = \"TLS_FAST\""),
            std::vector<std::string>{"tls: unsupported TLS cipher \"TLS_FAST\""});
}

TEST(AgentConfig, HowArtifactsAreFetched) {
  const char* base = "data_dir = \"/d\" server { enabled = true }";
  const auto problems = [&](const std::string& text) {
    return problems_of({base, ("client { enabled = true artifact { " + text + " } }").c_str()});
  };
  EXPECT_TRUE(problems("http_max_size = \"1.5 GiB\" git_timeout = \"5m\" set_environment_variables = \"HTTP_PROXY\" "
                       "filesystem_isolation_extra_paths = [\"d:rx:/srv/git\"]")
                  .empty());
  EXPECT_EQ(problems("http_max_size = \"many\"").size(), 1U);
  EXPECT_EQ(problems("decompression_file_count_limit = -1").size(), 1U);
  EXPECT_EQ(problems("filesystem_isolation_extra_paths = [\"/srv/git\"]").size(), 1U);

  const core::world::FetchLimits limits = fetch_limits(ArtifactConfig{});
  EXPECT_EQ(limits.time, 30min);
  EXPECT_EQ(limits.bytes, 100'000'000'000U);
  EXPECT_EQ(limits.files, 4096U);
  EXPECT_EQ(parse_byte_size("1.5GiB"), 1'610'612'736U);
  EXPECT_EQ(parse_byte_size("1,000 kb"), 1'000'000U);
  EXPECT_EQ(parse_byte_size("12"), 12U);
  for (const char* const text : {"", "GB", "1XB", "1.2.3", "100EB", "-1"}) EXPECT_FALSE(parse_byte_size(text)) << text;
}

TEST(AgentConfig, ValidatesWithNomadsWords) {
  const std::pair<const char*, const char*> cases[] = {
      {"data_dir = \"/d\"", "Must specify either server, client or dev mode for the agent."},
      {"server { enabled = true }", "Must specify \"data_dir\" config option or \"data-dir\" CLI flag"},
      {"client { enabled = true }", "Must specify the state, alloc dir, and plugin dir if data-dir is omitted."},
      {"server { enabled = true } data_dir = \"d\"", "data-dir must be given as an absolute path: got d"},
      {"client { enabled = true } server { bootstrap_expect = 3 } data_dir = \"/d\"",
       "Bootstrap requires server mode to be enabled"},
      {"server { enabled = true } data_dir = \"/d\" datacenter = \"d*\"",
       "Datacenter contains invalid characters (null or '*')"},
      {"server { enabled = true } data_dir = \"/d\" log_level = \"LOUD\"",
       "Invalid log level: LOUD. Valid log levels are: [TRACE DEBUG INFO WARN ERROR OFF]"},
      {"server { enabled = true } data_dir = \"/d\" ports { rpc = 70000 }",
       "Invalid port for ports.rpc: 70000 is not between 0 and 65535"},
      {"server { enabled = true encrypt = \"AAAA\" } data_dir = \"/d\"",
       "Invalid encryption key: key size must be 16, 24 or 32 bytes"},
      {"client { enabled = true min_dynamic_port = 9 max_dynamic_port = 8 } data_dir = \"/d\"",
       "Invalid dynamic port range: min_dynamic_port=9 and max_dynamic_port=8"},
      {"server { enabled = true retry_join = [\"a\"] server_join { retry_join = [\"b\"] } } data_dir = \"/d\"",
       "server_join and retry_join cannot both be defined; prefer setting the server_join block"},
      {"client { enabled = true server_join { start_join = [\"a\"] } } data_dir = \"/d\"",
       "start_join is not supported for Nomad clients"},
      {"server { enabled = true raft_snapshot_threshold = 0 } data_dir = \"/d\"",
       "server.raft_snapshot_threshold must be at least 1, got 0"},
      {"server { enabled = true raft_trailing_logs = 0 } data_dir = \"/d\"",
       "server.raft_trailing_logs must be at least 1, got 0"},
      {"server { enabled = true raft_snapshot_interval = \"4ms\" } data_dir = \"/d\"",
       "server.raft_snapshot_interval must be at least 5ms, got 4ms"},
      {"server { enabled = true raft_snapshot_interval = \"0s\" } data_dir = \"/d\"",
       "server.raft_snapshot_interval must be at least 5ms, got 0s"},
      {"server { enabled = true } data_dir = \"/d\" bind_addr = \"10.0.1\"",
       "bind_addr: not an IP address or a host name: 10.0.1"},
  };
  for (const auto& [text, message] : cases) EXPECT_EQ(problems_of({text}), std::vector<std::string>{message}) << text;
  EXPECT_TRUE(validate(dev_config()).ok()) << validate(dev_config()).errors.at(0);
}

TEST(AgentConfig, SettingsOfSnapshotsAreTakenUpAgain) {
  const auto given = reloaded(config_of({"server { enabled = true raft_snapshot_threshold = 7 "
                                         "raft_snapshot_interval = \"9s\" raft_trailing_logs = 3 }"}),
                              core::world::LogLevel::warn);
  EXPECT_EQ(given.raft_snapshot_threshold, 7U);
  EXPECT_EQ(given.raft_snapshot_interval, 9s);
  EXPECT_EQ(given.raft_trailing_logs, 3U);
  const auto defaults = reloaded(config_of({"server { enabled = true }"}), core::world::LogLevel::warn);
  EXPECT_EQ(defaults.raft_snapshot_threshold, 8192U);
  EXPECT_EQ(defaults.raft_snapshot_interval, 120s);
  EXPECT_EQ(defaults.raft_trailing_logs, 10'240U);
}

TEST(AgentFlags, SetKeysAndOverrideFiles) {
  const auto path = std::filesystem::temp_directory_path() / ("agent_config_test_" + std::to_string(::getpid()));
  std::filesystem::create_directory(path);
  std::ofstream(path / "1.hcl") << "region = \"file\" datacenter = \"file\"";
  std::ofstream(path / "2.json") << "{\"name\": \"two\"}";
  std::ofstream(path / "3.hcl~") << "not configuration";
  const std::vector<std::string> arguments{
      "-config=" + path.string(), "--dc",  "flag",  "-server",      "-client=true",    "-join", "a",         "-join=b",
      "-bootstrap-expect=3",      "-meta", "k=v=w", "-servers=x,y", "-retry-interval", "2s",    "-data-dir", "/d"};
  const auto flags = parse_agent_flags(arguments);
  ASSERT_TRUE(flags) << flags.error().message;
  const auto setup = load_agent(*flags);
  std::filesystem::remove_all(path);
  ASSERT_TRUE(setup) << setup.error().text();
  EXPECT_EQ(setup->files.size(), 2U);
  const AgentConfig& config = setup->config;
  EXPECT_EQ(config.region, "file");
  EXPECT_EQ(config.datacenter, "flag");
  EXPECT_EQ(config.name, "two");
  EXPECT_TRUE(config.server.enabled && config.client.enabled);
  EXPECT_EQ(config.server.server_join.start_join, (std::vector<std::string>{"a", "b"}));
  EXPECT_EQ(config.server.server_join.retry_interval, 2s);
  EXPECT_EQ(config.server.bootstrap_expect, 3);
  EXPECT_EQ(config.client.meta.at("k"), "v=w");
  EXPECT_EQ(config.client.servers, (std::vector<std::string>{"x", "y"}));
  const auto missing = load_paths(std::vector<std::string>{"/nonexistent/file.hcl"});
  ASSERT_FALSE(missing);
  EXPECT_NE(missing.error().text().find("/nonexistent/file.hcl: No such file"), std::string::npos);
}

TEST(AgentFlags, DevStartsFromItsOwnDefaults) {
  const auto flags = parse_agent_flags(std::vector<std::string>{"-dev", "-log-level=WARN"});
  ASSERT_TRUE(flags);
  const auto setup = load_agent(*flags);
  ASSERT_TRUE(setup) << setup.error().text();
  EXPECT_TRUE(setup->config.dev_mode);
  EXPECT_EQ(setup->config.log_level, "WARN");
  EXPECT_EQ(setup->config.bind_addr, "127.0.0.1");
  EXPECT_EQ(setup->config.plugin.at("raw_exec").config, (boost::json::object{{"enabled", true}}));
}

TEST(AgentFlags, BoundsOfARecordingWantTheRecording) {
  const auto alone = parse_agent_flags(std::vector<std::string>{"-dev", "-record-size", "1024"});
  ASSERT_FALSE(alone);
  EXPECT_NE(alone.error().message.find("-record-size and -record-minutes require -record FILE"), std::string::npos);
  EXPECT_TRUE(parse_agent_flags(std::vector<std::string>{"-dev", "-record", "a", "-record-size", "1024"}));
}

TEST(Flags, FollowGosRules) {
  const auto parse = [](std::vector<std::string> arguments) {
    bool detach = false;
    std::int64_t number = 0;
    std::string text;
    std::vector<std::string> list;
    core::Duration wait{};
    Flags flags;
    flags.add("detach", detach, "d")
        .add("n", number, "n")
        .add("address", text, "a")
        .add("var", list, "v")
        .add("wait", wait, "w");
    const auto rest = flags.parse(arguments);
    if (!rest) return rest.error().help ? "help" : rest.error().message;
    std::string out = (detach ? "detach " : "") + std::to_string(number) + " " + text;
    for (const auto& item : list) out += " v:" + item;
    for (const auto& item : *rest) out += " +" + item;
    return out;
  };
  EXPECT_EQ(parse({"-detach", "-n=3", "--address", "x", "job.nomad", "-n", "4"}), "detach 3 x +job.nomad +-n +4");
  EXPECT_EQ(parse({"-detach=false", "-var", "a=1", "-var=b=2", "--", "-x"}), "0  v:a=1 v:b=2 +-x");
  EXPECT_EQ(parse({"-"}), "0  +-");
  EXPECT_EQ(parse({"-x"}), "flag provided but not defined: -x");
  EXPECT_EQ(parse({"-n"}), "flag needs an argument: -n");
  EXPECT_EQ(parse({"-n", "three"}), "invalid value \"three\" for flag -n: parse error");
  EXPECT_EQ(parse({"-n", "99999999999999999999"}),
            "invalid value \"99999999999999999999\" for flag -n: value out of range");
  EXPECT_EQ(parse({"-detach=maybe"}), "invalid boolean value \"maybe\" for -detach: parse error");
  EXPECT_EQ(parse({"---n"}), "bad flag syntax: ---n");
  EXPECT_EQ(parse({"-=n"}), "bad flag syntax: -=n");
  EXPECT_EQ(parse({"-h"}), "help");
}

TEST(Addresses, AdvertiseAsNomadDoes) {
  AgentConfig config;
  config.server.enabled = true;
  const std::vector<InterfaceAddress> host{{"lo", *core::Address::parse("127.0.0.1:0")},
                                           {"wan", *core::Address::parse("8.8.4.4:0")},
                                           {"eth0", *core::Address::parse("192.168.1.5:0")}};
  auto found = resolve_addresses(config, host);
  ASSERT_TRUE(found) << found.error();
  EXPECT_EQ(found->bind_rpc.text(), "0.0.0.0:4647");
  EXPECT_EQ(found->advertise_rpc.text(), "192.168.1.5:4647");
  EXPECT_FALSE(resolve_addresses(config, std::span(host).first(2)));

  config.addresses.http = "127.0.0.1 10.0.0.9";
  config.advertise = {.http = "10.0.0.9", .rpc = "10.0.0.9:5000", .serf = "fd00::1"};
  found = resolve_addresses(config, {});
  ASSERT_TRUE(found) << found.error();
  EXPECT_EQ(found->bind_http.size(), 2U);
  EXPECT_EQ(found->advertise_http.text(), "10.0.0.9:4646");
  EXPECT_EQ(found->advertise_rpc.text(), "10.0.0.9:5000");
  EXPECT_EQ(found->advertise_serf.text(), "[fd00::1]:4648");

  config = {};
  config.server.enabled = true;
  config.bind_addr = "127.0.0.1";
  EXPECT_EQ(resolve_addresses(config, host).error(),
            "Defaulting advertise to localhost is unsafe, please set advertise manually");
  EXPECT_EQ(resolve_addresses(dev_config(), {})->advertise_rpc.text(), "127.0.0.1:4647");

  config = {};
  config.client.enabled = true;
  EXPECT_EQ(resolve_addresses(config, std::span(host).first(2))->advertise_http.text(), "8.8.4.4:4646");
}

RC_GTEST_PROP(AgentConfigFiles, NoMutationIsFatal, ()) {
  std::string text =
      R"(region = "global" server { enabled = true bootstrap_expect = 3 server_join { retry_join = ["a"] } }
    client { meta { a = "b" } reserved { cpu = 5 } } plugin "raw_exec" { config { enabled = true } } ports { http = 1 })";
  const auto edits = *rc::gen::inRange(1, 6);
  for (int i = 0; i < edits; ++i) {
    const auto at = *rc::gen::inRange<std::size_t>(0, text.size());
    static const std::vector<std::string> pieces{"{", "}", "\"", "= 1", "[{}]", "=", "null", "-1", "${x}", "tls", "[]"};
    if (*rc::gen::arbitrary<bool>())
      text.insert(at, *rc::gen::elementOf(pieces));
    else
      text.erase(at, 3);
  }
  const auto fragment = parse_config("m.hcl", text);
  if (!fragment) {
    RC_ASSERT(!fragment.error().errors.empty());
    return;
  }
  Fragment whole = *fragment;
  merge(whole, *fragment);
  const auto config = apply({}, whole);
  RC_ASSERT(config.has_value());
  validate(*config);
  static_cast<void>(resolve_addresses(*config, {}));
}

}  // namespace
