// No job field is silently ignored.
#include <set>
#include <sstream>

#include "core/jobspec/support.hpp"
#include "tests/core/jobspec/support.hpp"

namespace {

using core::describe::Kind;
using core::describe::Type;
using core::jobspec::ignored_fields;
using core::jobspec::used_fields;

std::set<std::string> rows() {
  std::set<std::string> out;
  for (const auto& row : ignored_fields()) out.insert(std::string(row.type) + "." + std::string(row.field));
  return out;
}

std::multiset<std::string> acted_upon() {
  std::multiset<std::string> out;
  for (const auto& row : used_fields()) {
    std::istringstream fields{std::string(row.fields)};
    for (std::string field; fields >> field;) out.insert(std::string(row.type) + "." + field);
  }
  return out;
}

// Collects every field reachable from a job, stopping at ignored fields.
class Fields {
 public:
  explicit Fields(const std::set<std::string>& ignored) : ignored_(ignored) {
    visit(core::describe::type_of<core::model::Job>());
  }
  const std::set<std::string>& found() const { return found_; }

 private:
  void visit(const Type& type) {
    if (type.element != nullptr) return visit(type.element());
    if (type.kind != Kind::structure || !seen_.insert(type.name).second) return;
    for (const auto& field : type.fields) {
      const std::string name = type.name + "." + std::string(field.name);
      found_.insert(name);
      if (!ignored_.contains(name)) visit(field.type());
    }
  }

  const std::set<std::string>& ignored_;
  std::set<std::string> seen_;
  std::set<std::string> found_;
};

TEST(Support, EveryFieldIsActedUponOrHasARow) {
  const std::set<std::string> ignored = rows();
  const std::multiset<std::string> used = acted_upon();
  EXPECT_EQ(ignored.size(), ignored_fields().size()) << "a field has two rows";
  const Fields fields(ignored);
  for (const std::string& field : fields.found())
    EXPECT_EQ(used.count(field) + ignored.count(field), 1U)
        << field << " must stand once in core/jobspec/support.cpp: among the used, or with a row that warns";
  for (const std::string& field : ignored) EXPECT_TRUE(fields.found().contains(field)) << field << " is no field";
  for (const std::string& field : used) EXPECT_TRUE(fields.found().contains(field)) << field << " is no field";
}

std::string warnings_of(const std::string& text) {
  core::model::Job job = tests::parse_good(text);
  core::jobspec::canonicalize(job);
  EXPECT_EQ(core::jobspec::validate(job).error_text(), "") << text;
  return core::jobspec::validate(job).warning_text();
}

TEST(Support, AnOrdinaryJobHasNoWarnings) {
  EXPECT_EQ(warnings_of(tests::small_job("")), "");
  EXPECT_EQ(warnings_of(tests::small_job("type = \"batch\"", "count = 5")), "");
  EXPECT_EQ(warnings_of(tests::small_job("", "count = 5")), "");
  EXPECT_EQ(warnings_of(tests::small_job("type = \"system\"")), "");
  for (const bool brief : {true, false}) EXPECT_EQ(warnings_of(std::string(core::jobspec::example_job(brief))), "");
}

TEST(Support, WarnsOnceOfStaggerAndDeprecatedFields) {
  const std::pair<std::string, std::string> cases[] = {
      {tests::small_job("update { stagger = \"5s\" }"), "stagger has no effect"},
      {tests::small_job("", "", "resources { iops = 5 }"), "IOPS has been deprecated"},
      {tests::small_job("", "network { mbits = 5 }"), "mbits has been deprecated"}};
  for (const auto& [job, warning] : cases)
    EXPECT_TRUE(warnings_of(job).starts_with("1 warning:\n\n* " + warning)) << warnings_of(job);
}

TEST(Support, WarnsOfWhatHasNoEffectAndSaysWhere) {
  EXPECT_EQ(warnings_of(tests::small_job("", "", "resources { numa { affinity = \"require\" } }")),
            "1 warning:\n\n* numa blocks have no effect (group \"g\" task \"t\")");
  const std::string misspelt = "job \"j\" {\ngroup \"g\" {\ntask \"t\" { driver = \"dokcer\" }\n}\n}";
  EXPECT_EQ(warnings_of(misspelt),
            "1 warning:\n\n* Task \"t\" of group \"g\" uses the driver \"dokcer\", which is not built in. Did you "
            "mean \"docker\"?");
  for (const std::string external : {"exec2", "containerd-driver"})
    EXPECT_EQ(warnings_of("job \"j\" {\ngroup \"g\" {\ntask \"t\" { driver = \"" + external + "\" }\n}\n}"), "");
  EXPECT_EQ(warnings_of(tests::small_job("update { canary = 1 }")), "");
}

TEST(SecretWarnings, NameAnEngineThatVaultDoesNotHave) {
  const auto with_engine = [](const std::string& engine) {
    return warnings_of(R"(job "j" {
      group "g" {
        task "t" {
          driver = "exec"
          vault {}
          secret "s" {
            provider = "vault"
            path = "p"
            config { engine = ")" +
                       engine + "\" }\n}\n}\n}\n}");
  };
  EXPECT_TRUE(with_engine("kv2").contains(R"(Secret "s" of task "t" has the engine "kv2")"));
  EXPECT_FALSE(with_engine("kv_v2").contains("engine"));
}

TEST(Support, StartBeforeStopNeedsTheChecksThatPaceIt) {
  const auto errors = [](const std::string& in_update, const std::string& in_check) {
    const std::string blocks =
        "update {\nstart_before_stop = true\n" + in_update + "\n}\nservice {\ncheck {\n" + in_check + "\n}\n}";
    core::model::Job job = tests::parse_good(tests::small_job("", blocks));
    core::jobspec::canonicalize(job);
    return std::ranges::count_if(core::jobspec::validate(job).errors,
                                 [](const std::string& one) { return one.contains("waits for check"); });
  };
  EXPECT_EQ(errors("", ""), 0);
  EXPECT_EQ(errors(R"(health_check = "task_states")", ""), 1);
  EXPECT_EQ(errors("", R"(on_update = "ignore")"), 0);
}

TEST(Support, NamesTemplatesWithTheServingFilter) {
  const auto used = [](const std::string& query) {
    const std::string block = "template {\ndestination = \"a\"\ndata = \"{{ nomadService `" + query + "` }}\"\n}";
    return core::jobspec::extensions_used(tests::parse_good(tests::small_job("", "", block)));
  };
  EXPECT_TRUE(used("web").empty());
  EXPECT_EQ(used("web|serving"), std::vector<std::string>{R"(the template filter |serving (group "g" task "t"))"});
}

}  // namespace
