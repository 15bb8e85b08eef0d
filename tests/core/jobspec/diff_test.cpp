#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>

#include "core/describe/json.hpp"
#include "tests/core/jobspec/support.hpp"

namespace {

namespace json = boost::json;
using core::jobspec::diff;
using core::jobspec::JobDiff;
using core::model::Job;

Job canonical(const std::string& text) {
  Job job = tests::parse_good(text);
  core::jobspec::canonicalize(job);
  return job;
}

TEST(JobDiff, HasTheShapeOfNomadsPlan) {
  const Job before = canonical(tests::vector_file("web.nomad"));
  Job after = before;
  after.task_groups[0].count = 5;
  JobDiff ours = diff(&before, &after);
  core::jobspec::annotate(ours, {{"front", {.place = 2, .in_place_update = 3}}});
  const json::value theirs = json::parse(tests::http_body(tests::vector_file("plan.http")));
  EXPECT_EQ(json::serialize(json::parse(json::serialize(core::describe::to_json(ours)))),
            json::serialize(core::describe::to_json(*core::describe::from_json<JobDiff>(theirs.at("Diff")))));
  for (const auto& [name, value] : theirs.at("Diff").as_object())
    EXPECT_TRUE(core::describe::to_json(ours).as_object().contains(name)) << name;
}

TEST(JobDiff, ShowsOurOwnKeysOnlyIfTheyAreSet) {
  const auto shows_key = [](const std::string& block) {
    const Job job = canonical(tests::small_job("", block));
    return json::serialize(core::describe::to_json(diff(nullptr, &job))).contains("StartBeforeStop");
  };
  EXPECT_FALSE(shows_key("update { max_parallel = 2 }"));
  EXPECT_TRUE(shows_key("update { start_before_stop = true }"));
}

TEST(JobDiff, NamesWhatChangedOfATask) {
  const Job before = canonical(tests::vector_file("web.nomad"));
  const Job after = canonical(tests::vector_file("web2.nomad"));
  JobDiff ours = diff(&before, &after);
  core::jobspec::annotate(ours, {{"front", {.ignore = 3, .place = 1}}});
  EXPECT_EQ(ours.type, "Edited");
  EXPECT_TRUE(ours.fields.empty());
  const auto& group = ours.task_groups.at(0);
  EXPECT_EQ(group.fields.at(0).name, "Count");
  EXPECT_EQ(group.fields.at(0).annotations.at(0), "forces create");
  EXPECT_EQ(group.updates.at("ignore"), 3U);
  const auto& task = group.tasks.at(0);
  ASSERT_EQ(task.fields.size(), 1U);
  EXPECT_EQ(task.fields[0].name, "Env[COLOR]");
  EXPECT_EQ(task.fields[0].old, "blue");
  EXPECT_EQ(task.fields[0].new_, "green");
  EXPECT_EQ(task.annotations.at(0), "forces create/destroy update");
}

TEST(JobDiff, AddsANewJobWhole) {
  const Job job = canonical(tests::vector_file("web.nomad"));
  JobDiff ours = diff(nullptr, &job);
  core::jobspec::annotate(ours, {});
  EXPECT_EQ(ours.type, "Added");
  EXPECT_EQ(ours.task_groups.at(0).type, "Added");
  EXPECT_EQ(ours.task_groups.at(0).tasks.at(0).annotations.at(0), "forces create");
  EXPECT_EQ(diff(&job, nullptr).type, "Deleted");
}

TEST(JobDiff, ShowsATemplateWithTheSameDestinationAsEdited) {
  const Job before = canonical(tests::small_job("", "", R"(template { destination = "local/a" data = "1" })"));
  const Job after = canonical(tests::small_job("", "", R"(template { destination = "local/a" data = "2" })"));
  const JobDiff ours = diff(&before, &after, false);
  const auto& objects = ours.task_groups.at(0).tasks.at(0).objects;
  ASSERT_EQ(objects.size(), 1U);
  EXPECT_EQ(objects[0].type, "Edited");
}

// "Added Name" for each object that has changed below the group's service, depth first.
std::vector<std::string> connect_changes(const std::string& before, const std::string& after) {
  const auto job_with = [](const std::string& connect) {
    return canonical(tests::small_job("", "service {\nname = \"s\"\nport = \"1\"\nconnect {\n" + connect + "}\n}"));
  };
  const Job old_job = job_with(before);
  const Job new_job = job_with(after);
  const JobDiff ours = diff(&old_job, &new_job, false);
  std::vector<std::string> out;
  const auto add = [&](const auto& self, const core::jobspec::ObjectDiff& parent) -> void {
    for (const core::jobspec::ObjectDiff& object : parent.objects) {
      out.push_back(object.type + ' ' + object.name);
      self(self, object);
    }
  };
  add(add, ours.task_groups.at(0).objects.at(0));
  return out;
}

TEST(JobDiff, MatchesUpstreamsAndExposedPathsWhereverTheyAreInTheList) {
  const auto upstream = [](const std::string& name, const std::string& port) {
    return "upstreams {\ndestination_name = \"" + name + "\"\nlocal_bind_port = " + port + "\n}\n";
  };
  const auto path = [](const std::string& name) { return "path {\npath = \"" + name + "\"\n}\n"; };
  const auto sidecar = [](const std::string& upstreams, const std::string& paths) {
    return "sidecar_service {\nproxy {\n" + upstreams + "expose {\n" + paths + "}\n}\n}\n";
  };
  const std::vector<std::string> wanted{
      "Edited ConsulConnect",    "Edited SidecarService", "Edited ConsulProxy", "Edited ConsulUpstreams",
      "Deleted ConsulUpstreams", "Deleted MeshGateway",   "Edited Expose",      "Added Paths"};
  EXPECT_EQ(connect_changes(sidecar(upstream("a", "1") + upstream("b", "2") + upstream("c", "3"), path("/y")),
                            sidecar(upstream("b", "2") + upstream("c", "4"), path("/x") + path("/y"))),
            wanted);
}

TEST(JobDiff, MatchesListenersByProtocolAndPort) {
  const auto listener = [](const std::string& port, const std::string& name) {
    return "listener {\nport = " + port + "\nprotocol = \"tcp\"\nservice {\nname = \"" + name + "\"\n}\n}\n";
  };
  const auto gateway = [](const std::string& listeners) { return "gateway {\ningress {\n" + listeners + "}\n}\n"; };
  const std::vector<std::string> wanted{"Edited ConsulConnect", "Edited Gateway", "Edited Ingress", "Added Listener",
                                        "Added ConsulIngressService"};
  EXPECT_EQ(connect_changes(gateway(listener("2", "b")), gateway(listener("1", "a") + listener("2", "b"))), wanted);
}

TEST(JobDiff, TellsObjectsApart) {
  Job before = canonical(
      tests::small_job("constraint { attribute = \"a\" value = \"1\" }", "service { name = \"s\" port = \"1\" }"));
  Job after = canonical(tests::small_job("constraint { attribute = \"a\" value = \"2\" }\ndatacenters = [\"x\"]",
                                         "service { name = \"s\" port = \"2\" }", "resources { cpu = 7 }"));
  const JobDiff ours = diff(&before, &after, false);
  ASSERT_EQ(ours.objects.size(), 3U);
  EXPECT_EQ(ours.objects[0].name, "Datacenters");
  EXPECT_EQ(ours.objects[1].name, "Constraint");
  EXPECT_EQ(ours.objects[1].type, "Added");
  EXPECT_EQ(ours.objects[2].type, "Deleted");
  const auto& group = ours.task_groups.at(0);
  ASSERT_EQ(group.objects.size(), 1U);
  EXPECT_EQ(group.objects[0].name, "Service");
  EXPECT_EQ(group.objects[0].type, "Edited");
  EXPECT_EQ(group.objects[0].fields.size(), 1U);
  EXPECT_EQ(group.tasks.at(0).objects.at(0).name, "Resources");
  EXPECT_EQ(group.tasks.at(0).objects.at(0).fields.at(0).new_, "7");
}

}  // namespace
