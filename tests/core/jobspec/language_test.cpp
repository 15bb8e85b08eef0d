// Realistic job files either parse as in Nomad 2.0 or are rejected with a reason and a position.
#include <boost/json/serialize.hpp>

#include "core/describe/json.hpp"
#include "core/jobspec/connect.hpp"
#include "tests/core/jobspec/support.hpp"

namespace {

namespace json = boost::json;
using tests::parse_error;
using tests::parse_good;
using tests::small_job;

std::string errors_of(const core::model::Job& parsed) {
  core::model::Job job = parsed;
  core::jobspec::canonicalize(job);
  return core::jobspec::validate(job).error_text();
}

TEST(Language, ReadsTheNewerBlocks) {
  const core::model::Job job = parse_good(R"(
job "newer" {
  ui {
    description = "a job"
    link { label = "home" url = "https://example.com" }
  }
  group "g" {
    disconnect { lost_after = "6h" replace = false reconcile = "keep_original" }
    network {
      mode = "cni/lan"
      cni { args = { IP = "10.0.0.7" } }
      port "a" { static = 80 }
    }
    volume "v" { type = "host" source = "v" sticky = true }
    service {
      name = "s"
      port = "a"
      weights { passing = 10 warning = 1 }
      identity { aud = ["consul.io"] }
      check { type = "tcp" interval = "5s" timeout = "2s" notes = "n" failures_before_warning = 2 }
    }
    vault { role = "readers" allow_token_expiration = true }
    secret "shared" { provider = "nomad" path = "a" }
    task "t" {
      driver = "docker"
      identity { env = true }
      identity { name = "aws" aud = ["sts"] ttl = "1h" change_mode = "restart" extra_claims = ["x"] }
      consul { cluster = "west" partition = "p" }
      action "hello" { command = "/bin/echo" args = ["hello"] }
      schedule { cron { start = "0 8 * * * *" end = "0 18" timezone = "UTC" } }
      secret "own" { provider = "vault" path = "p" config { engine = "kv_v2" } }
      csi_plugin { id = "disks" type = "node" }
      artifact { source = "https://h/f" insecure = true chown = true }
      template {
        data        = "x"
        destination = "local/x"
        once        = true
        change_mode = "script"
        change_script { command = "/x" run_on_first_render = true }
      }
      resources { secrets = 5 numa { affinity = "prefer" } }
      volume_mount { volume = "v" destination = "/v" selinux_label = "z" }
    }
    task "plain" { driver = "docker" }
  }
})");
  EXPECT_EQ(errors_of(job), "");
  EXPECT_EQ(job.ui->links.at(0).label, "home");
  const auto& group = job.task_groups.at(0);
  EXPECT_EQ(group.disconnect->replace, false);
  EXPECT_EQ(group.networks.at(0).cni->args.at("IP"), "10.0.0.7");
  EXPECT_EQ(group.services.at(0).weights->passing, 10);
  EXPECT_EQ(group.services.at(0).checks.at(0).failures_before_warning, 2);
  const auto& task = group.tasks.at(0);
  EXPECT_TRUE(task.identity->env);
  ASSERT_EQ(task.identities.size(), 1U);
  EXPECT_EQ(task.identities[0].audience.at(0), "sts");
  EXPECT_EQ(task.vault->role, "readers");
  EXPECT_EQ(group.tasks.at(1).vault->role, "readers");
  ASSERT_EQ(task.secrets.size(), 2U);
  EXPECT_EQ(task.secrets[0].name, "own");
  EXPECT_EQ(task.secrets[1].name, "shared");
  EXPECT_EQ(task.actions.at(0).args.at(0), "hello");
  EXPECT_EQ(task.schedule->cron->timezone, "UTC");
  EXPECT_EQ(task.csi_plugin_config->id, "disks");
  EXPECT_TRUE(task.templates.at(0).change_script->run_on_first_render);
  EXPECT_EQ(task.resources->numa->affinity, "prefer");
}

TEST(Language, WritesConnectWithTheNamesOfTheApi) {
  const core::model::Job job = parse_good(R"(
job "mesh" {
  group "g" {
    network { mode = "bridge" }
    service {
      name = "api"
      port = "9001"
      connect {
        sidecar_service {
          disable_default_tcp_check = true
          proxy {
            upstreams { destination_name = "db" local_bind_port = 5432 }
            transparent_proxy { exclude_uids = ["7"] no_dns = true }
            expose { path { path = "/health" protocol = "http" local_path_port = 80 listener_port = "h" } }
          }
        }
        sidecar_task { resources { cpu = 50 } }
      }
    }
    task "t" { driver = "raw_exec" }
  }
})");
  EXPECT_EQ(errors_of(job), "");
  const json::object& connect = job.task_groups.at(0).services.at(0).connect.as_object();
  const json::object& sidecar = connect.at("SidecarService").as_object();
  EXPECT_TRUE(sidecar.at("DisableDefaultTCPCheck").as_bool());
  const json::object& proxy = sidecar.at("Proxy").as_object();
  EXPECT_EQ(proxy.at("Upstreams").at(0).at("DestinationName").as_string(), "db");
  EXPECT_EQ(proxy.at("TransparentProxy").at("ExcludeUIDs").at(0).as_string(), "7");
  EXPECT_EQ(proxy.at("Expose").at("Paths").at(0).at("LocalPathPort").as_int64(), 80);
  EXPECT_EQ(connect.at("SidecarTask").at("Resources").at("MemoryMB").as_int64(), 300);
  // A round trip through the API's JSON gives the same job.
  const auto again = core::jobspec::parse_api_json(json::serialize(core::describe::to_json(job)));
  ASSERT_TRUE(again) << again.error();
  EXPECT_EQ(again->task_groups.at(0).services.at(0).connect, job.task_groups.at(0).services.at(0).connect);
}

TEST(Language, AGatewaysGroupNeedsNoTask) {
  const core::model::Job job = parse_good(R"(
job "gate" {
  group "g" {
    network { mode = "bridge" }
    service {
      name = "gate"
      connect { gateway { terminating { service { name = "db" } } } }
    }
  }
})");
  EXPECT_EQ(errors_of(job), "");
  EXPECT_TRUE(core::jobspec::is_gateway(job.task_groups.at(0).services.at(0)));
}

TEST(Language, KeepsTheOrderOfTheFile) {
  const core::model::Job job = parse_good(R"(
job "order" {
  group "a" { task "t" { driver = "raw_exec" } }
  dynamic "group" {
    for_each = ["b"]
    labels   = [group.value]
    content { task "t" { driver = "raw_exec" } }
  }
  group "c" { task "t" { driver = "raw_exec" } }
})");
  ASSERT_EQ(job.task_groups.size(), 3U);
  EXPECT_EQ(job.task_groups[1].name, "b");
  EXPECT_EQ(job.task_groups[2].name, "c");
}

TEST(Language, AcceptsWhatNomadAccepts) {
  const std::string port = "resources { network { port \"http\" {} } }";
  const std::string cases[] = {
      // Port labels in legacy task networks are scoped to the task.
      "job \"two\" { group \"g\" {\ntask \"a\" { driver = \"exec\"\n" + port + "\n}\ntask \"b\" { driver = \"exec\"\n" +
          port + "\n}\n}\n}",
      // A port may be a reference that is resolved when the task runs.
      small_job("", "network { port \"api\" {} }\nservice { name = \"api\" port = \"${NOMAD_PORT_api}\" }"),
      small_job("", "", "template { data = \"x\" destination = \"../alloc/x\" }"),
      small_job("", "", "resources { memory = 20 memory_max = -1 }"),
      small_job("", "", "vault {}"),
      small_job("", "network {\nport \"a\" { static = 80 }\nport \"b\" { static = 80 ignore_collision = true }\n}"),
  };
  for (const std::string& text : cases) EXPECT_EQ(errors_of(parse_good(text)), "") << text;
}

TEST(Language, ReadsHclInItsJsonForm) {
  const core::model::Job job = parse_good(R"({"job": {"asjson": {"type": "batch", "group": {"g": {"task": {"t": {
    "driver": "raw_exec", "config": {"command": "/bin/true"}}}}}}}})");
  EXPECT_EQ(job.id, "asjson");
  EXPECT_EQ(job.type, "batch");
  EXPECT_EQ(job.task_groups.at(0).tasks.at(0).config.at("command").as_string(), "/bin/true");
}

TEST(Language, RefusesCharactersThatItDoesNotHave) {
  EXPECT_EQ(parse_error("job \"a\" {\n  meta {\n    x = \u201cdebug\u201d\n  }\n}"),
            "test.nomad:3,9-10: Invalid character; \"Curly quotes\" are not valid here. These can sometimes be "
            "inadvertently introduced when sharing code via documents or discussion forums. It might help to replace "
            "the character with a \"straight quote\".");
  EXPECT_EQ(parse_error("job \"a\" {\n  meta {\n    x\u00a0= \"1\"\n  }\n}"),
            "test.nomad:3,6-7: Invalid character; This character is not used within the language: U+00A0.");
  EXPECT_EQ(parse_error("job 'a' {\n}"),
            "test.nomad:1,5-6: Invalid character; Single quotes are not valid. Use double quotes (\") to enclose "
            "strings.");
  EXPECT_EQ(parse_good(small_job("meta { gr\u00f6\u00dfe = \"1\" }")).meta.at("gr\u00f6\u00dfe"), "1");
}

TEST(Language, SaysHowToWriteWhatIsForAShell) {
  const std::string text = small_job("", "", "template {\ndata = <<EOF\nlisten ${PORT:-80}\nEOF\n}");
  const std::string error = parse_error(text);
  EXPECT_NE(error.find("Template interpolation doesn't expect a colon at this location."), std::string::npos) << error;
  EXPECT_NE(error.find("write $${PORT:-80}"), std::string::npos) << error;
  EXPECT_NE(parse_error(small_job("meta { x = \"${#list[@]}\" }")).find("write $${#list[@]}"), std::string::npos);
  EXPECT_NE(parse_error(small_job("meta { x = \"%{http_code}\" }")).find("write %%{http_code}"), std::string::npos);
}

TEST(Language, ReadsTheEncodingsOfWindows) {
  const std::string text = small_job("meta { name = \"gr\u00fcn \U0001f600\" }");
  const auto wide = [&](bool big) {
    std::string out = big ? "\xfe\xff" : "\xff\xfe";
    const auto put = [&](unsigned unit) {
      const char high = static_cast<char>(unit >> 8);
      const char low = static_cast<char>(unit & 0xff);
      out += big ? high : low;
      out += big ? low : high;
    };
    for (std::size_t i = 0; i < text.size(); ++i) {
      const auto byte = static_cast<unsigned char>(text[i]);
      if (byte < 0x80) put(byte);
      if (byte == 0xc3) put(0xfc);  // U+00FC is the only two-byte character in the test input
      if (byte == 0xf0) {
        put(0xd83d);
        put(0xde00);
      }
    }
    return out;
  };
  std::string carriage_returns = text;
  for (char& c : carriage_returns)
    if (c == '\n') c = '\r';
  for (const std::string& form : {"\xef\xbb\xbf" + text, wide(false), wide(true), carriage_returns})
    EXPECT_EQ(parse_good(form).meta.at("name"), "gr\u00fcn \U0001f600");
}

TEST(Language, FunctionsThatNeedTheMachineComeFromTheCaller) {
  const std::string text = small_job("meta { run = uuidv4() }");
  EXPECT_NE(parse_error(text).find("cannot be called here"), std::string::npos);
  core::hcl::Functions functions;
  functions["uuidv4"].call = [](core::hcl::Arguments, core::hcl::Budget&) -> core::hcl::CallResult {
    return core::hcl::Value("one");
  };
  EXPECT_EQ(parse_good(text, {.functions = &functions}).meta.at("run"), "one");
}

TEST(Language, NamesTheCauseOfACommaAndOfAMissingEqualsSign) {
  EXPECT_EQ(
      parse_error("job \"a\" {\n  type = \"batch\",\n}"),
      "test.nomad:2,17-18: Unexpected comma after argument; Argument definitions must be separated by newlines, not "
      "commas. An argument definition must end with a newline.");
  const std::string no_equals =
      "An argument or block definition is required here. To set an argument, use the equals sign \"=\" to introduce "
      "the "
      "argument value.";
  EXPECT_EQ(parse_error("job \"a\" {\n  priority 50\n}"),
            "test.nomad:2,3-11: Argument or block definition required; " + no_equals);
  EXPECT_EQ(parse_error("job \"a\" {\n  type: \"batch\"\n}"),
            "test.nomad:2,3-7: Argument or block definition required; " + no_equals);
  EXPECT_NE(parse_error("job \"a\" {\n  type \"batch\"\n}").find("write type = \"batch\"."), std::string::npos);
}

TEST(Language, VariablesWithoutATypeHaveTheirDefaults) {
  using core::jobspec::VariableInput;
  const auto value = [](const std::string& given, std::vector<VariableInput> inputs) {
    const std::string text = "variable \"x\" {\n" + given + "\n}\n" + small_job("meta { x = jsonencode(var.x) }");
    const auto job = core::jobspec::parse_job(text, "test.nomad", {.variables = std::move(inputs)});
    return job ? job->meta.at("x") : core::hcl::one_line(job.error());
  };
  const auto flag = [](const char* text) { return VariableInput{VariableInput::From::flag, "x", text}; };
  const auto file = [](const char* text) { return VariableInput{VariableInput::From::file, "v.hcl", text}; };
  EXPECT_EQ(value("default = 1", {flag("2")}), "2");
  EXPECT_EQ(value("default = true", {flag("false")}), "false");
  EXPECT_EQ(value("default = \"a\"", {flag("2")}), "\"2\"");
  EXPECT_EQ(value("default = [\"a\"]", {flag("[\"b\"]")}), "[\"b\"]");
  EXPECT_EQ(value("default = { a = 1 }", {flag("{ a = 2, b = 3 }")}), "{\"a\":2}");
  EXPECT_EQ(value("", {flag("2")}), "\"2\"");
  EXPECT_NE(value("default = 1", {flag("many")}).find("a number is required"), std::string::npos);
  // A flag takes precedence over a file, regardless of order.
  EXPECT_EQ(value("default = 1", {flag("2"), file("x = 3")}), "2");
  EXPECT_EQ(value("default = 1", {file("x = 3"), file("x = 4")}), "4");
}

TEST(Language, CountsAreDecimals) {
  EXPECT_EQ(parse_good(small_job("", "count = 0.29 * 100")).task_groups.at(0).count, 29);
  EXPECT_EQ(parse_good(small_job("meta { x = 0.1 + 0.2 }")).meta.at("x"), "0.3");
}

// Nomad's parser also wraps an object in a list, because Nomad's drivers expect lists of objects.
TEST(Language, AnObjectInConfigIsTheSameAsABlock) {
  const core::model::Job job = parse_good(
      "job \"a\" {\ngroup \"g\" {\ntask \"t\" {\ndriver = \"docker\"\nconfig {\nlabels = { a = \"b\" }\n"
      "auth { options = { c = \"d\" } }\nports = [\"x\"]\n}\n}\n}\n}");
  EXPECT_EQ(json::serialize(job.task_groups.at(0).tasks.at(0).config),
            R"({"auth":[{"options":[{"c":"d"}]}],"labels":[{"a":"b"}],"ports":["x"]})");
}

TEST(Language, RefusesWhatIsGivenTwice) {
  EXPECT_NE(parse_error(small_job("meta { a = \"1\" }\nmeta = { b = \"2\" }")).find("Duplicate meta block"),
            std::string::npos);
}

TEST(Language, RefusesTimeZonesThatThereAreNot) {
  const auto errors = [](const std::string& zone) {
    return errors_of(
        parse_good(small_job("type = \"batch\"\nperiodic {\ncrons = [\"@daily\"]\ntime_zone = \"" + zone + "\"\n}")));
  };
  for (const char* zone : {"UTC", "Europe/Zurich", "America/Argentina/Buenos_Aires", "Etc/GMT+1", "Local"})
    EXPECT_EQ(errors(zone), "") << zone;
  for (const char* zone : {"Europe/Zuerich", "Europe", "Europe/", "Mars/Base", "CET CST6CDT"})
    EXPECT_NE(errors(zone).find("unknown time zone"), std::string::npos) << zone;
}

TEST(Language, AJobKeepsItsType) {
  core::model::Job before = parse_good(small_job("type = \"batch\""));
  core::model::Job after = parse_good(small_job("type = \"service\""));
  EXPECT_EQ(core::jobspec::refused_change(before, before), "");
  EXPECT_EQ(core::jobspec::refused_change(before, after), "cannot update job from type \"batch\" to \"service\"");
  after = before;
  after.periodic.emplace();
  EXPECT_EQ(core::jobspec::refused_change(before, after), "cannot update non-periodic job to being periodic");
  EXPECT_EQ(core::jobspec::refused_change(after, before), "cannot update periodic job to being non-periodic");
}

}  // namespace
