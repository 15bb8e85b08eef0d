// Tests the requests and output of `nomad var` and `nomad operator root keyring`.
#include <cstdio>

#include <gtest/gtest.h>

#include "agent/cli/api.hpp"
#include "tests/agent/cli/fake.hpp"

namespace tests::cli {
namespace {

using agent::cli::parse_json;
using agent::cli::text;

constexpr const char* stored = R"({"Namespace": "default", "Path": "app/db", "Items": {"user": "admin", "a.b": "x\ny"},
                                   "CreateIndex": 10, "ModifyIndex": 12, "CreateTime": 1798132704890360535,
                                   "ModifyTime": 1798132704890360535})";

TEST(Var, IsShownInEachForm) {
  Fake fake;
  fake.answer("GET /v1/var/app/db", stored);
  EXPECT_EQ(fake.run({"var", "get", "app/db"}), 0) << fake.err;
  EXPECT_EQ(
      fake.out,
      "{\n  \"Namespace\": \"default\",\n  \"Path\": \"app/db\",\n  \"CreateIndex\": 10,\n  \"ModifyIndex\": 12,\n"
      "  \"CreateTime\": 1798132704890360535,\n  \"ModifyTime\": 1798132704890360535,\n  \"Items\": {\n"
      "    \"a.b\": \"x\\ny\",\n    \"user\": \"admin\"\n  }\n}\n");
  EXPECT_EQ(fake.run({"var", "get", "-out", "table", "app/db"}), 0) << fake.err;
  EXPECT_NE(fake.out.find("Check Index = 12\n\nItems\na.b  = x\ny\nuser = admin\n"), std::string::npos) << fake.out;
  EXPECT_EQ(fake.run({"var", "get", "-out=go-template", "-template={{.Path}}", "app/db"}), 0) << fake.err;
  EXPECT_EQ(fake.out, "app/db\n");
  EXPECT_EQ(fake.run({"var", "get", "-item", "user", "app/db"}), 0) << fake.err;
  EXPECT_EQ(fake.out, "admin");
  EXPECT_EQ(fake.run({"var", "get", "-item", "none", "app/db"}), 1);
  EXPECT_EQ(fake.err, "Variable does not contain \"none\" item\n");
  fake.answer("GET /v1/var/app/none", "variable not found", 404);
  EXPECT_EQ(fake.run({"var", "get", "app/none"}), 1);
  EXPECT_EQ(fake.err, "Variable not found\n");
}

TEST(Var, EveryCommandIgnoresSlashesAtTheEndsOfAPath) {
  Fake fake;
  for (const std::string method : {"GET", "PUT", "DELETE"}) fake.answer(method + " /v1/var/app/db", stored);
  for (const std::string path : {"/app/db", "app/db/", " //app/db/ "})
    for (const std::vector<std::string>& words :
         {std::vector<std::string>{"var", "put", path, "a=b"}, {"var", "get", path}, {"var", "purge", path}})
      EXPECT_EQ(fake.run(words), 0) << fake.asked.back();
  fake.answer("GET /v1/vars", "[]");
  EXPECT_EQ(fake.run({"var", "list", "/app"}), 0) << fake.err;
  EXPECT_TRUE(fake.asked.back().ends_with("prefix=app")) << fake.asked.back();
}

TEST(Var, WhatIsShownAsHclCanBeWrittenBack) {
  Fake fake;
  fake.answer("GET /v1/var/app/db", stored);
  ASSERT_EQ(fake.run({"var", "get", "-out", "hcl", "app/db"}), 0) << fake.err;
  fake.io.read_all = [written = fake.out] { return written; };
  fake.answer("PUT /v1/var/app/db", stored);
  EXPECT_EQ(fake.run({"var", "put", "-in", "hcl", "-out", "none", "-", "user=", "more=1"}), 0) << fake.err;
  EXPECT_EQ(fake.out, "Created variable \"app/db\" with modify index 12\n");
  EXPECT_NE(fake.asked.back().find("cas=12"), std::string::npos) << fake.asked.back();
  const auto sent = parse_json(fake.bodies.back());
  ASSERT_TRUE(sent);
  EXPECT_EQ(agent::cli::at(*sent, "Items"), *parse_json(R"({"a.b": "x\ny", "more": "1"})"));
}

TEST(Var, AConflictSaysHowToGoOn) {
  Fake fake;
  fake.answer("PUT /v1/var/app/db", stored, 409);
  EXPECT_EQ(fake.run({"var", "put", "app/db", "user=root"}), 1);
  EXPECT_NE(fake.err.find("Check-and-Set conflict"), std::string::npos) << fake.err;
  EXPECT_NE(fake.err.find("-check-index=12"), std::string::npos) << fake.err;
  EXPECT_EQ(fake.err.find("admin"), std::string::npos) << "what is in it is not shown";
}

TEST(Var, MistakesAreToldBeforeAnythingIsAsked) {
  Fake fake;
  EXPECT_EQ(fake.run({"var", "put", "app/db"}), 1);
  EXPECT_EQ(fake.run({"var", "put", "app/db", "word"}), 1);
  EXPECT_NE(fake.err.find("format must be key=value"), std::string::npos) << fake.err;
  EXPECT_EQ(fake.run({"var", "get", "-out", "xml", "app/db"}), 1);
  EXPECT_EQ(fake.run({"var", "get", "-namespace", "*", "app/db"}), 1);
  EXPECT_EQ(fake.run({"var", "list", "-template", "x"}), 1);
  EXPECT_EQ(fake.run({"var", "lock", "app/db", "true"}), 1);
  EXPECT_EQ(fake.err, "Running external programs is disabled\n");
  EXPECT_EQ(fake.run({"operator", "root", "keyring", "rotate"}), 1);
  EXPECT_TRUE(fake.asked.empty());
}

TEST(Var, AnExampleIsWrittenOnce) {
  Fake fake;
  const std::string path = testing::TempDir() + "/spec.nv.hcl";
  std::remove(path.c_str());
  EXPECT_EQ(fake.run({"var", "init", path}), 0) << fake.err;
  EXPECT_EQ(fake.run({"var", "init", path}), 1);
  fake.answer("PUT /v1/var/app/db", stored);
  EXPECT_EQ(fake.run({"var", "put", "app/db", "@" + path}), 0) << fake.err;
  EXPECT_EQ(text(agent::cli::at(*parse_json(fake.bodies.back()), {"Items", "key1"})), "value 1");
}

TEST(RootKeyring, AKeyIsRemovedByTheStartOfItsId) {
  Fake fake;
  fake.answer("GET /v1/operator/keyring/keys",
              R"([{"KeyID": "0d03d3a7-448b", "State": "inactive", "CreateTime": 1798132704890360535, "PublishTime": 0},
                  {"KeyID": "0e03d3a7-448b", "State": "active", "CreateTime": 1798132704890360535, "PublishTime": 0}])");
  fake.answer("DELETE /v1/operator/keyring/key/0d03d3a7-448b", R"({"Index": 7})");
  EXPECT_EQ(fake.run({"operator", "root", "keyring", "remove", "0d"}), 0) << fake.err;
  EXPECT_EQ(fake.out, "Removed encryption key 0d03d3a7-448b\n");
  EXPECT_EQ(fake.run({"operator", "root", "keyring", "remove", "0"}), 1);
  EXPECT_NE(fake.err.find("Prefix matched multiple keys"), std::string::npos);
}

}  // namespace
}  // namespace tests::cli
