#include "simulator/tools/rehearse/dependencies.hpp"

#include <gtest/gtest.h>

#include "core/jobspec/jobspec.hpp"
#include "simulator/tools/rehearse/data.hpp"

namespace simulator::rehearse {
namespace {

TemplateReads reads_in(const std::string& text) {
  return reads_of({.embedded_tmpl = text}, {{"BACKEND", "cache"}, {"NOMAD_JOB_ID", "web"}});
}

TEST(TemplateReads, FindsServicesInEveryForm) {
  const std::set<ServiceQuery> cache{{.name = "cache"}};
  for (const char* const text :
       {R"({{ range nomadService "cache" }}{{ end }})", R"({{ "cache" | nomadService | len }})",
        R"({{ $id := env "NOMAD_ALLOC_ID" }}{{ range nomadService 1 $id "cache@global" }}{{ end }})",
        R"({{ if false }}{{ else if true }}{{ (index (nomadService "cache") 0).Port }}{{ end }})",
        R"({{ define "x" }}{{ nomadService (env "BACKEND") }}{{ end }})",
        R"({{ nomadService (printf "%s%s" "ca" "che") }})"}) {
    EXPECT_EQ(reads_in(text).services, cache) << text;
    EXPECT_FALSE(reads_in(text).has_unknown_services) << text;
  }
  EXPECT_EQ(reads_in(R"({{ service "primary.db@dc2~_agent" "any" }})").services,
            (std::set<ServiceQuery>{{true, "db", "primary", true}}));
  EXPECT_EQ(reads_of({.embedded_tmpl = R"([[ nomadService "cache" ]])", .left_delim = "[[", .right_delim = "]]"}, {})
                .services,
            cache);
}

TEST(TemplateReads, AdmitsWhatItCannotKnow) {
  for (const char* const text : {R"({{ range nomadServices }}{{ nomadService .Name }}{{ end }})",
                                 R"({{ service (printf "db-%s" (env "node.datacenter")) }})",
                                 R"({{ service (key "backend") }})", R"({{ len services }})", "{{ broken"})
    EXPECT_TRUE(reads_in(text).has_unknown_services) << text;
  EXPECT_TRUE(reads_of({.source_path = "local/app.tpl"}, {}).has_unknown_services);
  EXPECT_FALSE(reads_in(R"({{ key "colour" }} {{ with secret "a" }}{{ end }})").has_unknown_services);
}

TEST(TemplateReads, FindsVariables) {
  const TemplateReads reads =
      reads_in(R"({{ nomadVar (printf "nomad/jobs/%s" (env "NOMAD_JOB_ID")) }}{{ nomadVarList "shared" }})");
  EXPECT_EQ(reads.variables, std::set<std::string>{"nomad/jobs/web"});
  EXPECT_EQ(reads.variable_prefixes, std::set<std::string>{"shared"});
  EXPECT_FALSE(reads.has_unknown_variables);
}

core::model::Job job_with(const std::string& id, const std::string& name_space, const std::string& group,
                          const std::string& task) {
  auto job = core::jobspec::parse_job("job \"" + id + "\" {\n namespace = \"" + name_space + "\"\n group \"g\" {\n" +
                                          group + "\n task \"t\" {\n driver = \"docker\"\n" + task + "\n}\n}\n}\n",
                                      "test.nomad");
  core::jobspec::canonicalize(job.value());
  return *job;
}

std::optional<Dependencies::Kind> kind_of_need(const std::string& service, const std::string& group,
                                               const std::string& task, const std::string& name_space = "default") {
  Dependencies all;
  all.add(job_with("db", "default", "service {\n" + service + "\n}", ""));
  all.add(job_with("web", name_space, group, task));
  return all.between({name_space, "web", "g"}, {"default", "db", "g"});
}

std::string template_of(const std::string& text, const std::string& more = "") {
  return "template {\n destination = \"local/x\"\n data = <<END\n" + text + "\nEND\n" + more + "\n}";
}

TEST(Dependencies, MatchProviderNamespaceAndTag) {
  using enum Dependencies::Kind;
  const std::string in_nomad = "name = \"db\"\n provider = \"nomad\"\n tags = [\"replica\"]";
  const std::string in_consul = "name = \"${NOMAD_JOB_NAME}\"";
  const std::string reads_nomad = template_of("{{ nomadService \"db\" }}");
  const std::string reads_consul = template_of("{{ service \"db\" }}");
  EXPECT_EQ(kind_of_need(in_nomad, "", reads_nomad), restarts);
  EXPECT_EQ(kind_of_need(in_nomad, "", reads_nomad, "shop"), std::nullopt);
  EXPECT_EQ(kind_of_need(in_nomad, "", reads_consul), std::nullopt);
  EXPECT_EQ(kind_of_need(in_consul, "", reads_consul, "shop"), restarts);
  EXPECT_EQ(kind_of_need(in_consul, "", template_of("{{ service \"other\" }}")), std::nullopt);
  EXPECT_EQ(kind_of_need(in_nomad, "", template_of("{{ nomadService \"replica.db\" }}")), restarts);
  EXPECT_EQ(kind_of_need(in_nomad, "", template_of("{{ nomadService \"primary.db\" }}")), std::nullopt);
  EXPECT_EQ(kind_of_need(in_nomad, "", template_of("{{ nomadService \"db\" }}", "change_mode = \"noop\"")), uses);
  for (const auto& [signal, kind] :
       {std::pair<std::string, Dependencies::Kind>{"SIGHUP", uses}, {"SIGTERM", restarts}}) {
    const std::string mode = "change_mode = \"signal\"\n change_signal = \"" + signal + "\"";
    EXPECT_EQ(kind_of_need(in_nomad, "", template_of("{{ nomadService \"db\" }}", mode)), kind);
  }
}

TEST(Dependencies, ComeFromUpstreamsAndDnsNames) {
  using enum Dependencies::Kind;
  EXPECT_EQ(kind_of_need("name = \"db\"",
                         "service {\n name = \"web\"\n connect {\n sidecar_service {\n proxy {\n upstreams {\n"
                         "destination_name = \"db\"\n local_bind_port = 5432\n}\n}\n}\n}\n}",
                         ""),
            uses);
  EXPECT_EQ(kind_of_need("name = \"db\"", "", "env {\n URL = \"postgres://u:p@db.service.dc1.consul:5432\"\n}"), uses);
  EXPECT_EQ(kind_of_need("name = \"db\"\n provider = \"nomad\"", "",
                         "config {\n args = [\"-h\", \"db.service.default.nomad\"]\n}", "shop"),
            uses);
}

TEST(LocalData, IsWhatATaskMayWriteOnItsNode) {
  const core::model::Job job = job_with("db", "default", R"(
      ephemeral_disk { sticky = true }
      volume "rows" {
        type   = "host"
        source = "rows"
      }
      volume "certificates" {
        type      = "host"
        source    = "certificates"
        read_only = true
      })",
                                        R"(config {
        volumes = ["/srv/a:/a", "/etc/b:/b:z,ro", "local/c:/c", "/var/run/docker.sock:/var/run/docker.sock"]
        mount {
          type   = "volume"
          source = "d"
          target = "/d"
        }
      })");
  std::vector<std::string> found;
  for (const LocalData& data : local_data_of(job.task_groups[0])) found.push_back(data.what);
  EXPECT_EQ(found, (std::vector<std::string>{"the host volume \"rows\"", "the bind mount \"/srv/a\"",
                                             "the container volume \"d\"", "its sticky disk"}));
}

}  // namespace
}  // namespace simulator::rehearse
