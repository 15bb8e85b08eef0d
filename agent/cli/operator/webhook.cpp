// Implements the `nomad operator webhook test` command.
#include <fmt/format.h>

#include "agent/cli/call.hpp"

namespace agent::cli {

int operator_webhook_test(Call& call) {
  std::string server;
  call.flags.add("server", server, "Name or ID of the server that sends the test. Default: the leader.", "server");
  call.formats();
  if (!call.parse_flags_only()) return call.exit();
  const auto result = call.api().put("/v1/operator/webhook/test", Query{{"server_id", server}});
  if (!result)
    return call.fail("Error testing the webhook: " +
                     (result.error().status == 404 ? "the servers do not have this feature" : result.error().text));
  std::string shown =
      fmt::format("Sent by server \"{}\" in the format \"{}\"", text(*result, "Server"), text(*result, "Format"));
  bool has_failed = false;
  for (const char* const name : {"Webhook", "Heartbeat"}) {
    const Json& one = at(*result, name);
    const std::string error = text(one, "Error");
    has_failed = has_failed || !error.empty();
    shown += fmt::format("\n{}: {}", name,
                         !one.is_object() ? "not configured"
                         : error.empty()  ? fmt::format("accepted with status {}", number(one, "Status"))
                                          : "failed: " + error);
  }
  if (const int code = call.print(*result, shown); code != 0) return code;
  return has_failed ? 2 : 0;
}

}  // namespace agent::cli
