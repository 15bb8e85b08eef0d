// Compares generated policies with results from Nomad's ACL code. nomad.jsonl has one case per line. The results follow
// Nomad's routes: any capability that a route accepts is sufficient, and "deny" also applies to variables and operator
// rules. Set NOMAD_ACL_ANSWERS to use another file.
#include <gtest/gtest.h>

#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>

#include <cstdlib>
#include <fstream>
#include <sstream>
#include <vector>

#include "core/acl/rights.hpp"
#include "core/describe/json.hpp"
#include "tests/support/paths.hpp"

namespace {

using namespace core::acl;

template <const auto& names>
std::string list(Allowed<Capability<names>> allowed) {
  std::string text;
  for (const std::string_view name : names)
    if (name != "deny" && allowed.may(*Capability<names>::find(name)))
      text += (text.empty() ? "" : " ") + std::string(name);
  return text;
}

// Returns the capabilities for a query such as "variable default a/b".
std::string answer(const Rights& rights, const std::string& question) {
  std::istringstream words(question);
  std::string kind;
  std::string name;
  std::string path;
  words >> kind >> name >> path;
  if (kind == "namespace") return list(rights.in_namespace(name));
  if (kind == "node-pool") return list(rights.in_node_pool(name));
  if (kind == "host-volume") return list(rights.on_host_volume(name));
  if (kind == "variable") return list(rights.on_variable(name, path));
  if (kind == "kept") return list(rights.on_variable(name, path, Workload{"default", "web", "g", "t"}));
  if (kind == "agent") return list(rights.on_agents());
  if (kind == "node") return list(rights.on_nodes());
  if (kind == "quota") return list(rights.on_quotas());
  if (kind == "plugin") return list(rights.on_plugins());
  return list(rights.as_operator());
}

// Returns the capability names in sorted order. Omits "list" for agent, node and quota queries, and "write" for plugin
// queries.
std::vector<std::string> sorted(const std::string& names, const std::string& question) {
  std::istringstream words(names);
  std::vector<std::string> all;
  const bool levels = question == "agent" || question == "node" || question == "quota";
  for (std::string name; words >> name;)
    if (!(levels && name == "list") && !(question == "plugin" && name == "write")) all.push_back(name);
  std::ranges::sort(all);
  return all;
}

// Nomad shows an explicitly empty list as [], while we show null.
void drop_empty_lists(boost::json::value& value) {
  if (auto* object = value.if_object())
    for (auto& member : *object) drop_empty_lists(member.value());
  auto* list = value.if_array();
  if (!list) return;
  for (auto& item : *list) drop_empty_lists(item);
  if (list->empty()) value = nullptr;
}

TEST(AclPolicy, MeansWhatItMeansToNomad) {
  const char* other = std::getenv("NOMAD_ACL_ANSWERS");
  std::ifstream file(other ? other : tests::source_dir() + "/tests/core/acl/nomad.jsonl");
  int cases = 0;
  for (std::string line; std::getline(file, line) && !HasFailure(); ++cases) {
    auto one = boost::json::parse(line);
    std::vector<Policy> policies;
    for (std::size_t i = 0; i < one.at("rules").as_array().size(); ++i) {
      const std::string rules(one.at("rules").at(i).as_string());
      auto& shown = one.at("shown").at(i);
      auto policy = parse(rules);
      ASSERT_EQ(policy.has_value(), shown.is_object())
          << rules << (policy ? boost::json::serialize(shown) : policy.error());
      if (!policy) continue;
      auto ours = core::describe::to_json(*policy);
      ours.as_object().erase("Raw");
      drop_empty_lists(shown);
      EXPECT_EQ(ours, shown) << rules << "\n" << ours << "\n" << shown;
      policies.push_back(std::move(*policy));
    }
    const Rights rights = Rights::of(policies);
    for (const auto& [question, allowed] : one.at("allowed").as_object())
      EXPECT_EQ(sorted(answer(rights, question), question), sorted(std::string(allowed.as_string()), question))
          << question << "\n"
          << line;
  }
  EXPECT_GE(cases, 20);
}

}  // namespace
