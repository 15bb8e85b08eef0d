// Tests RPC authorization: sends each message as each kind of caller and compares the results with rpc_rights.txt.
// UPDATE_SCRIPTS=1 regenerates that file; review the diff.
#include <cstdlib>
#include <fstream>
#include <map>
#include <sstream>
#include <string>
#include <tuple>
#include <vector>

#include <fmt/format.h>

#include "core/wire/rpc/framing.hpp"
#include "tests/core/agent/servers.hpp"
#include "tests/support/paths.hpp"

namespace core::agent {
namespace {

namespace rpc = wire::rpc;

const std::string table_path = tests::source_dir() + "/tests/core/agent/rpc_rights.txt";
constexpr const char* own_id = "00000000-0000-4000-8000-000000000001";
constexpr const char* node_secret = "00000000-0000-4000-8000-000000000002";

struct Speaker {
  std::string name;
  std::vector<std::string> certificate;  // names in the certificate; empty without TLS
  std::string region = "global";
};
const std::vector<Speaker> speakers{
    {"a server", {"server.global.nomad"}},
    {"a client", {"client.global.nomad"}},
    {"a server of region west", {"server.west.nomad"}, "west"},
    {"a client of region west", {"client.west.nomad"}, "west"},
    {"an operator's command", {"cli.global.nomad"}},
    {"somebody without TLS", {}},
};

/// Records the names of the messages that an agent sends to the caller, and how the connection ends.
class Answers final : public io_sim::Watcher {
 public:
  void handled(io_sim::NodeId /*node*/, io_sim::TrueTime /*at*/, const world::Event& event,
               const world::Effects& effects) override {
    if (const auto* accepted = core::base::get_if<world::StreamAccepted>(&event)) stream_ = accepted->stream;
    for (const world::Effect& effect : effects) {
      if (const auto* sent = core::base::get_if<world::SendStream>(&effect); sent != nullptr && sent->stream == stream_)
        std::ignore = reader_.read(sent->bytes, said_);
      if (const auto* closed = core::base::get_if<world::CloseStream>(&effect);
          closed != nullptr && closed->stream == stream_)
        is_closed_ = true;
    }
  }
  std::string text() const {
    std::string out;
    for (const rpc::Envelope& one : said_) {
      if (!out.empty()) out += ", ";
      if (const auto* failure = core::base::get_if<rpc::Failure>(&one.body))
        out += failure->message;
      else
        out += describe::type_of<rpc::Body>().alternatives[one.body.index()]().name;
    }
    if (is_closed_) return "refused: " + out;
    return out.empty() ? "heard, and not answered" : out;
  }

 private:
  world::StreamId stream_;
  rpc::FrameReader reader_{false};
  std::vector<rpc::Envelope> said_;
  bool is_closed_ = false;
};

class RpcRights : public Servers {
 protected:
  static rpc::NodeRegister registration(const std::string& secret) {
    model::Node node;
    node.id = own_id;
    node.secret_id = secret;
    node.name = "node";
    node.datacenter = "dc1";
    node.attributes = {{"kernel.name", "linux"}};
    return {std::make_shared<const model::Node>(std::move(node)), 1};
  }
  /// Returns the message of type `number`, with the node ID and secret filled in if it has those fields.
  static rpc::Body message(std::size_t number, const std::string& secret) {
    rpc::Body out;
    const describe::Type& body = describe::type_of<rpc::Body>();
    void* const made = body.emplace_alternative(&out, number);
    const auto set = [&](const char* field, const std::string& value) {
      if (const describe::Field* found = body.alternatives[number]().field(field))
        *static_cast<std::string*>(found->in(made)) = value;
    };
    set("node_id", own_id);
    set("secret_id", secret);
    if (core::base::holds_alternative<rpc::NodeRegister>(out)) out = registration(secret);
    if (core::base::holds_alternative<rpc::TokenWanted>(out)) out = rpc::TokenWanted{};
    if (core::base::holds_alternative<rpc::ApiForward>(out)) out = rpc::ApiForward{"GET", "/v1/jobs", {}, "", ""};
    return out;
  }
  void say(const Speaker& speaker, const rpc::Body& what) {
    rpc::Hello hello;
    hello.region = speaker.region;
    hello.name = "stranger";
    world().intrude(0, speaker.certificate,
                    rpc::protocol_byte + rpc::encode_frame({{}, false, hello}) + rpc::encode_frame({{1}, false, what}));
    run(1s);
  }
  /// Starts a new server, registers one node, sends `what` as `speaker`, and returns the server's response.
  std::string answer_to(const Speaker& speaker, const rpc::Body& what) {
    start(1);
    world::Reloaded tls;
    tls.rpc_tls = {.enabled = true, .upgrade = false, .verify_names = true};
    world().reload(0, tls);
    say(speakers[1], registration(node_secret));
    EXPECT_NE(server(0).state().node(own_id), nullptr);
    Answers answers;
    world().watch(&answers);
    say(speaker, what);
    return answers.text();
  }
  std::string table();
};

std::string RpcRights::table() {
  std::string out =
      "# Who may say what on a server's RPC port, where TLS is on and certificates name roles: each message, and what\n"
      "# callers of every kind hear. Whoever is refused by the first message, Hello, is refused with every other one\n"
      "# too, and left out there. Compared and written by tests/core/agent/rpc_rights_test.cpp: UPDATE_SCRIPTS=1\n"
      "# writes it anew.\n";
  std::map<std::string, std::string> rejected_at_hello;  // callers rejected at Hello
  const describe::Type& body = describe::type_of<rpc::Body>();
  for (std::size_t number = 0; number < body.alternatives.size(); ++number) {
    const describe::Type& type = body.alternatives[number]();
    const bool shows_secret = type.name == "NodeRegister" || (type.field("secret_id") && type.field("node_id"));
    for (const std::string& secret : {std::string(node_secret), std::string("another")}) {
      if (!shows_secret && secret != node_secret) continue;
      out += fmt::format("\n{}{}\n", type.name,
                         !shows_secret           ? ""
                         : secret == node_secret ? " with the node's secret"
                                                 : " with another secret");
      std::vector<std::pair<std::string, std::string>> by_answer;  // in order of first occurrence
      for (const Speaker& speaker : speakers) {
        const std::string heard = answer_to(speaker, message(number, secret));
        if (type.name == "Hello" && heard.starts_with("refused")) rejected_at_hello[speaker.name] = heard;
        if (type.name != "Hello" && rejected_at_hello.contains(speaker.name) &&
            rejected_at_hello[speaker.name] == heard)
          continue;
        const auto same = std::ranges::find(by_answer, heard, &std::pair<std::string, std::string>::first);
        if (same == by_answer.end())
          by_answer.emplace_back(heard, speaker.name);
        else
          same->second += ", " + speaker.name;
      }
      for (const auto& [heard, who] : by_answer) out += fmt::format("  {}: {}\n", who, heard);
    }
  }
  return out;
}

TEST_F(RpcRights, AreThoseOfTheTable) {
  const std::string found = table();
  if (std::getenv("UPDATE_SCRIPTS") != nullptr) {
    std::ofstream(table_path) << found;
    return;
  }
  std::ifstream file(table_path);
  std::stringstream expected;
  expected << file.rdbuf();
  EXPECT_EQ(expected.str(), found) << "(UPDATE_SCRIPTS=1 writes " << table_path << " anew; review the difference)";
}

// A client-only agent relies on its servers to check the token, and a server does not check a request that names a
// node.
TEST_F(RpcRights, OnlyServersOfTheRegionCanAddressANodeWithoutAToken) {
  const auto with_acls = [](Config& config) { config.acl.enabled = true; };
  start(0);
  start_server(1, "", with_acls);
  const NodeId client = start_client("10.0.0.1", "global", with_acls);
  ASSERT_TRUE(wait_for([&] { return leader() && server(0).state().node(node_id(client)) != nullptr; }));
  // The upgrade mode keeps the client's plain connection open.
  world::Reloaded tls;
  tls.rpc_tls = {.enabled = true, .upgrade = true, .verify_names = true};
  world().reload(0, tls);

  const auto can_set_metadata = [&](const Speaker& speaker, const std::string& key, const std::string& secret = "") {
    rpc::ApiForward request{"PUT", "/v1/client/metadata?node_id=" + node_id(client)};
    if (!secret.empty()) request.headers["x-nomad-token"] = secret;
    request.body = fmt::format(R"({{"Meta":{{"{}":"set"}}}})", key);
    request.node_id = node_id(client);
    say(speaker, request);
    return wait_for([&] { return server(0).state().node(node_id(client))->meta.contains(key); });
  };
  EXPECT_TRUE(can_set_metadata(speakers[0], "by_server"));
  EXPECT_FALSE(can_set_metadata(speakers[1], "by_client"));
  EXPECT_FALSE(can_set_metadata(speakers[2], "by_other_region"));

  // A client of release 0.1 names the node itself, so such a request is checked, and not refused.
  const auto management = boost::json::parse(answer(0, "PUT", "/v1/acl/bootstrap").body);
  EXPECT_TRUE(can_set_metadata(speakers[1], "with_token", std::string(management.at("SecretID").as_string())));
}

}  // namespace
}  // namespace core::agent
